using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Wire.V1;
using AttachmentStates = ClusterRas.Protocol.AttachmentStates;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;

namespace ClusterRas.Ctl.Serial;

/// <summary><c>rasctl kdump test NODE</c>.</summary>
internal sealed class KdumpTestCommand(AskingOptions asking, Surroundings surroundings)
{
    private const string NoDump = "run rasctl doctor for the node, and check that a node follows its dump directory";

    // A dump on the node's own disk is found only after the reboot.
    private static readonly TimeSpan AfterRejoin = TimeSpan.FromMinutes(2);

    private readonly Argument<string> node = new("NODE") { Description = "The node to crash" };
    private readonly Option<TimeSpan> wait = SpanArgument.Option("--wait", TimeSpan.FromDays(1));
    private readonly Option<string?> ssh = new("--ssh")
    {
        HelpName = "[USER@]HOST",
        Description = "Crash it over SSH, as root or with sudo, instead of a serial console",
    };
    private readonly Option<bool> manual = new("--manual")
    {
        Description = "Print a command that crashes it, and wait for you to run that",
    };
    private readonly SysRqOptions options = new(surroundings);
    private readonly Dictionary<string, TimeSpan> stages = [];
    private readonly Stopwatch clock = new();
    private bool isJson;

    public Command Create()
    {
        wait.Description = "Time allowed for the dump and the reboot. Default: 30m";
        var command = new Command("test", "Crash a node on purpose, and follow it to its dump and its return.")
        {
            node,
            wait,
            ssh,
            manual,
        };
        options.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static string? Objection(Status status, MemberView target)
    {
        var voters = status.Members.Where(member => member.Voter).ToList();
        return status.NodeName == target.NodeName ? "it cannot watch its own crash; ask another node"
            : !IsUp(target) || target.HasOpenIncident || target.Life is null ? "it is not up, or has an open incident"
            : target.Voter && (voters.Count(IsUp) - 1) * 2 <= voters.Count ? "the cluster would lose its quorum"
            : null;

        static bool IsUp(MemberView member) => member.Health is Health.Up or Health.Degraded;
    }

    private static async Task<string?> AskDoctorAsync(ReachedNode asked, string name, CancellationToken stop)
    {
        if (!asked.Status.Members.Any(member => member.NodeName == name))
        {
            // Servers cannot run an agent's checks.
            return null;
        }

        var request = new CheckClusterRequest { Node = name };
        var advice = $"{name} was not crashed";
        var longer = TimeSpan.FromSeconds(20);
        var reply = await asked.ReadAsync(asked.Readiness.CheckClusterAsync, request, advice, stop, longer);
        return reply.Nodes.SelectMany(one => one.Checks).Any(check => check is { Id: "KD05", Status: "fail" })
            ? "it has no crash kernel loaded; run rasctl doctor for the node"
            : null;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var name = parsed.GetRequiredValue(node);
        if (
            new[] { ssh.Name, manual.Name, "--via" }.Count(way =>
                parsed.GetResult(way) is OptionResult { Implicit: false }
            ) > 1
        )
        {
            throw RefusedException.Usage("give only one of --via, --ssh and --manual");
        }

        using var asked = await asking.ConnectAsync(parsed, surroundings, stop, tryLast: name);
        var target = await SerialCalls.FindAsync(asked, name, stop);
        if ((Objection(asked.Status, target) ?? await AskDoctorAsync(asked, name, stop)) is { } objection)
        {
            throw RefusedException.No($"{name} was not crashed: {objection}");
        }

        isJson = asking.IsJson(parsed);
        await CrashAsync(parsed, asked, target, stop);
        var limit = parsed.GetValue(wait) is { Ticks: > 0 } given ? given : TimeSpan.FromMinutes(30);
        while (true)
        {
            if (await FindIncidentAsync(asked, target, stop) is { } incident)
            {
                Observe(incident);
            }

            if (stages.ContainsKey("dump") && stages.ContainsKey("rejoin"))
            {
                return ExitCode.Done;
            }

            if (clock.Elapsed > limit || (stages.TryGetValue("rejoin", out var at) && clock.Elapsed - at > AfterRejoin))
            {
                throw !stages.ContainsKey("incident") ? Failed("incident", "none has opened; see rasctl status")
                : !stages.ContainsKey("dump") ? Failed("dump", $"no complete dump has appeared; {NoDump}")
                : Failed("rejoin", $"the node has not come back; see rasctl console tail {name}");
            }

            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        }
    }

    private async Task CrashAsync(ParseResult parsed, ReachedNode asked, MemberView target, CancellationToken stop)
    {
        var (name, key) = (target.NodeName, SysRqKey.Parse("c")!);
        if (parsed.GetValue(manual))
        {
            clock.Start();
            Report("manual", $"as root on {name}, run: {ShellCrash.Script(target.Life.Boot)}");
            return;
        }

        await options.ConfirmAsync(parsed, name, key, stop);
        clock.Start();
        if (parsed.GetValue(ssh) is { } login)
        {
            if (await ShellCrash.OverSshAsync(login, target.Life.Boot, stop) is { } problem)
            {
                throw Failed("sysrq", problem);
            }

            Report("sysrq", "Trigger a crash via ssh");
            return;
        }

        SysRqReply reply;
        try
        {
            reply = await options.SendAsync(parsed, asked, name, key, stop);
        }
        catch (RefusedException refusal)
        {
            throw new RefusedException(
                refusal.ExitCode,
                $"{refusal.Message}\n  without a serial console, use --ssh root@HOST or --manual"
            );
        }

        if (reply.Status != SysRqStatus.Confirmed)
        {
            throw Failed("sysrq", reply.Summary);
        }

        Report("sysrq", $"{reply.Summary} via {reply.Via}");
    }

    private static async Task<Incident?> FindIncidentAsync(ReachedNode asked, MemberView target, CancellationToken stop)
    {
        var request = new ListIncidentsRequest
        {
            VictimNodeName = target.NodeName,
            Kinds = { EventKind.Panic, EventKind.Silent },
        };
        var advice = "the node has crashed; follow it with rasctl events watch";
        var longer = TimeSpan.FromSeconds(30);
        var list = await asked.ReadAsync(asked.Cluster.ListIncidentsAsync, request, advice, stop, longer);
        return
            list.Incidents.FirstOrDefault(one =>
                one.Id > asked.Status.CommitIndex && !one.Drill && one.Life?.Boot == target.Life.Boot
            )
                is { } found
            ? await asked.IncidentAsync(found.Id, stop)
            : null;
    }

    private void Observe(Incident incident)
    {
        Report("incident", $"rasctl events show {incident.Id}");
        if (
            incident.Reports.Any(report => report.Door == ReportDoor.CrashKernel)
            || incident.Attachments.Any(one => one.Type == AttachmentTypes.CrashKernel)
        )
        {
            Report("crash-kernel", "the crash kernel has booted");
        }

        if (incident.Attachments.LastOrDefault(one => one.Type == AttachmentTypes.Dump) is { } dump)
        {
            Report("dump-started", dump.Location);
            if (dump.State == AttachmentStates.Failed)
            {
                throw Failed("dump", $"{dump.Summary}; run rasctl doctor for the node");
            }

            if (dump.State == AttachmentStates.Complete)
            {
                Report("dump", $"{dump.Location} is complete, {dump.Size} bytes");
            }
        }

        if (incident.CloseReason == CloseReason.Rebooted)
        {
            Report("rejoin", "the node is back");
        }
    }

    private RefusedException Failed(string stage, string detail)
    {
        Report(stage, detail, isOk: false);
        return RefusedException.No($"the test failed at the stage {stage}");
    }

    private void Report(string stage, string detail, bool isOk = true)
    {
        if (!stages.TryAdd(stage, clock.Elapsed))
        {
            return;
        }

        surroundings.Out.WriteLine(
            isJson
                ? new KdumpStageJson(stage, isOk, clock.ElapsedMilliseconds, detail).ToJson()
                : $"{clock.ElapsedMilliseconds / 1000, 4} s  {(isOk ? "ok" : "FAIL"), -4}  {stage, -12}  {Printable.Of(detail)}"
        );
        surroundings.Out.Flush();
    }
}
