using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Schedulers;

/// <summary><c>rasctl scheduler status</c>.</summary>
internal sealed class SchedulerCommands(AskingOptions asking, Surroundings surroundings)
{
    private const int DoneShown = 20;

    public Command Create() =>
        new("scheduler", "Inspect the controller for Slurm and Kubernetes.")
        {
            CreateStatus(),
            CleanCommand.Create(surroundings),
        };

    private static void Write(Page page, SchedulerStatus status)
    {
        var master = Printable.Of(status.NodeName);
        if (status.Scheduler.Length == 0)
        {
            page.Line($"The controller is off on the master {master}. To turn it on, set \"scheduler\" in rasd.json.");
            return;
        }

        var title = $"{Printable.Of(status.Scheduler)}{(status.DryRun ? " (dry run)" : "")}, run by {master}";
        page.Line(
            status.HasPlannedUnixMs
                ? $"{title}: {status.KnownCount} nodes, drain cap {status.DrainCap}, last read at {Spans.Time(status.PlannedUnixMs)}"
                : $"{title}: not read yet"
        );
        if (status.UnknownHosts.Length > 0)
        {
            page.Line($"Not in the scheduler: {Printable.Of(status.UnknownHosts)}");
        }

        foreach (var problem in status.Problems)
        {
            page.Line($"WARNING: {Printable.Of(problem)}", Tone.Uneasy);
        }

        var sheet = new Sheet("STATE", "NODE", "ACTION", "INCIDENT", "AT", "DETAIL");
        Add("blocked", status.Blocked);
        Add("planned", status.Planned);
        Add("done", status.Done.Take(DoneShown));
        if (sheet.Rows.Count > 0)
        {
            page.Line();
            page.Table(sheet);
        }

        if (status.OmittedCount > 0)
        {
            page.Line($"{status.OmittedCount} more are blocked or planned.");
        }

        void Add(string state, IEnumerable<SchedulerStep> steps)
        {
            foreach (var step in steps)
            {
                sheet.Add(
                    state,
                    Printable.Of(step.NodeName),
                    Printable.Of(step.Action).Replace('_', ' '),
                    step.HasIncident ? $"{step.Incident}" : "",
                    step.HasUnixMs ? Spans.Time(step.UnixMs) : "",
                    Printable.Of(step.Detail)
                );
            }
        }
    }

    private Command CreateStatus()
    {
        var command = new Command("status", "Show what the controller has done, what it plans and what it cannot do.");
        command.SetAction(
            async (parsed, stop) =>
            {
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var status = await asked.ReadAsync(
                    asked.Scheduler.GetSchedulerAsync,
                    new GetSchedulerRequest(),
                    ReachedNode.CheckCluster,
                    stop
                );
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(SchedulerJson.Of(status).ToJson(), CancellationToken.None);
                }
                else
                {
                    Write(Page.On(surroundings), status);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }
}
