using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl drill KIND VICTIM</c>.</summary>
internal static class DrillCommand
{
    private const int VictimsMax = 1000;

    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("drill", "Inject a test event. Handlers run.")
        {
            OfKind(EventKind.Panic, "Simulate a kernel panic.", asking, surroundings),
            OfKind(EventKind.KernelReboot, "Simulate a reboot.", asking, surroundings),
            OfKind(EventKind.PowerOff, "Simulate a power-off request.", asking, surroundings),
        };

    private static Command OfKind(EventKind kind, string says, AskingOptions asking, Surroundings surroundings)
    {
        var victim = new Argument<string>("VICTIM")
        {
            Description =
                $"The node that the event is about, or a host list of up to {VictimsMax} that are drilled in turn",
        };
        var window = SpanArgument.Option(
            "--window",
            TimeSpan.FromMilliseconds(1),
            TimeSpan.FromMilliseconds(Limits.WindowMsMax),
            ("--window-ms", "ms")
        );
        window.Description = "Time allowed for the ack, such as 35s. Default: no window";
        var text = new Option<string?>("--text") { Description = "Message to store with the event", HelpName = "TEXT" };
        var command = new Command(EnumNames.Word(kind), says) { victim, window, text };
        var signing = new Signing();
        signing.AddTo(command, withReason: false);
        command.SetAction(
            async (parsed, stop) =>
            {
                var hosts = parsed.GetValue(victim) ?? "";
                var victims = hosts.AsSpan().ContainsAny('[', ',') ? HostArgument.Expand(hosts, VictimsMax) : [hosts];
                var request = new DrillRequest
                {
                    Kind = kind,
                    Text = parsed.GetValue(text) ?? "",
                    By = signing.By(parsed),
                };
                if (parsed.GetValue(window) is { Ticks: > 0 } span)
                {
                    request.WindowMs = (ulong)span.TotalMilliseconds;
                }

                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                if (victims.Count > 1)
                {
                    await RequireAllAsync(asked, victims, stop);
                }

                foreach (var node in victims)
                {
                    request.VictimNodeName = node;
                    var advice =
                        "rasctl events list shows whether the drill was recorded; rasctl status lists the nodes";
                    var longer = TimeSpan.FromMilliseconds(request.WindowMs);
                    var reply = await asked.ChangeAsync(asked.Cluster.DrillAsync, request, advice, stop, longer);
                    Write(asking.IsJson(parsed), surroundings, asked, request, reply);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>Handlers run for each drill, so a mistyped range must start none.</summary>
    private static async Task RequireAllAsync(ReachedNode asked, List<string> victims, CancellationToken stop)
    {
        var unknown = victims.Except(asked.Status.Members.Select(static member => member.NodeName)).ToList();
        if (unknown.Count > 0 && asked.Status.Agents is not null)
        {
            var found = await asked.ListNodesAsync(new() { Hosts = HostList.Compress(unknown) }, VictimsMax, stop);
            unknown = [.. unknown.Except(found.Nodes.Select(static node => node.Name))];
        }

        if (unknown.Count > 0)
        {
            throw RefusedException.No(
                $"no node {HostList.Compress(unknown)}; nothing was injected\n  rasctl nodes lists the nodes"
            );
        }
    }

    private static void Write(
        bool isJson,
        Surroundings surroundings,
        ReachedNode asked,
        DrillRequest request,
        DrillReply reply
    )
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(DrillJson.Of(reply, asked.Name).ToJson());
        }

        if (reply.Verdict == Verdict.UnknownVictim)
        {
            throw RefusedException.No(
                $"{asked.Title} says: the topology has no node \"{request.VictimNodeName}\"\n"
                    + "  rasctl status shows the nodes"
            );
        }

        if (!reply.HasIncident)
        {
            throw RefusedException.No(
                $"{asked.Title} says: not committed within the window. rasd keeps the report and delivers it later.\n"
                    + "  check for a master: rasctl status"
            );
        }

        if (!isJson)
        {
            var left = reply.HasWindowLeftMs ? $", {Spans.OfMs(reply.WindowLeftMs)} of the window left" : "";
            var title = IncidentAccount.TitleOf(request.Kind, request.VictimNodeName, isDrill: true);
            var answer = IncidentAccount.AnswerOf(reply.Verdict, reply.Result);
            Page.On(surroundings).Line($"incident {reply.Incident}: {title}, {answer}{left}; injected at {asked.Name}");
        }
    }
}
