using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl report KIND</c>: a real event of the local node, for scripts.</summary>
internal static class ReportCommand
{
    private const int NotAcked = 3;
    private const int HandlerRefused = 4;

    private const string KeptByServer =
        "rasd keeps the report and delivers it later.\n  is there a master? rasctl status";
    private const string KeptByAgent =
        "the agent keeps the report and delivers it later.\n  has it joined, and does it reach the servers? rasctl health";

    private static readonly Dictionary<string, EventKind> Kinds = Enum.GetValues<EventKind>()
        .Where(kind => Protocol.EventKindRules.IsReportable((Protocol.EventKind)kind))
        .ToDictionary(kind => EnumNames.Word(kind));

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var kind = new Argument<string>("KIND") { HelpName = "KIND", Description = string.Join(", ", Kinds.Keys) };
        kind.AcceptOnlyFromAmong([.. Kinds.Keys]);
        var message = new Option<string?>("--message")
        {
            HelpName = "TEXT",
            Description = $"The cause; cut to {FreeText.LengthMax} characters",
        };
        var window = SpanArgument.Option(
            "--window",
            TimeSpan.FromMilliseconds(1),
            TimeSpan.FromMilliseconds(Limits.WindowMsMax)
        );
        window.Description =
            $"How long to wait for the ack, such as 10s or 2m. Default: {BlockingTimeouts.MsDefault / 1000}s";
        var command = new Command("report", "Report an event of this machine and wait for the cluster's ack.")
        {
            kind,
            message,
            window,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var wait = parsed.GetResult(window) is null
                    ? TimeSpan.FromMilliseconds(BlockingTimeouts.MsDefault)
                    : parsed.GetValue(window);
                var request = new ReportRequest
                {
                    Kind = Kinds[parsed.GetRequiredValue(kind)],
                    Text = FreeText.Clip(parsed.GetValue(message) ?? ""),
                    WindowMs = (ulong)wait.TotalMilliseconds,
                };
                if (asking.LocalAgent(parsed, surroundings) is { } agent)
                {
                    var answer = await agent.AskAsync(new() { Report = request }, wait + asking.Within(parsed), stop);
                    return Write(
                        asking.IsJson(parsed),
                        surroundings,
                        answer.Name,
                        request.Kind,
                        answer.Report,
                        KeptByAgent
                    );
                }

                var plan = await LocalNode.SelectAsync(asking.Plan(parsed, surroundings), surroundings.HostName, stop);
                plan = plan with { Advice = "nothing was reported; is rasd running on this machine?" };
                using var node = await Reach.AnyAsync(plan, surroundings, stop);
                var advice = "rasctl events list shows whether the event was recorded";
                var reply = await node.ReadAsync(node.Events.ReportAsync, request, advice, stop, wait);
                return Write(asking.IsJson(parsed), surroundings, node.Name, request.Kind, reply, KeptByServer);
            }
        );
        return command;
    }

    /// <param name="kept">What becomes of a report without an ack.</param>
    private static int Write(
        bool isJson,
        Surroundings surroundings,
        string node,
        EventKind kind,
        ReportReply reply,
        string kept
    )
    {
        var acked = reply.Ending == ReportEnding.Acked && reply.HasIncident;
        if (isJson)
        {
            surroundings.Out.WriteLine(ReportedJson.Of(node, acked, reply).ToJson());
        }
        else if (reply.HasIncident)
        {
            Page.On(surroundings)
                .Line(
                    $"incident {reply.Incident}: {IncidentAccount.TitleOf(kind, node, isDrill: false)}, {IncidentAccount.AnswerOf(reply.Verdict, reply.Result)}"
                );
        }

        return reply switch
        {
            { Verdict: Verdict.UnknownVictim } => throw RefusedException.No($"{node} is not in the cluster's topology"),
            { Ending: ReportEnding.RecordedLate } => throw new RefusedException(
                NotAcked,
                "recorded after the window ended"
            ),
            _ when !acked => throw new RefusedException(NotAcked, $"no ack within the window; {kept}"),
            { Result: > 0 } when kind == EventKind.PowerOff => throw new RefusedException(
                HandlerRefused,
                "the power-off was vetoed"
            ),
            { Verdict: Verdict.Failed } => throw new RefusedException(HandlerRefused, "a required handler failed"),
            _ => ExitCode.Done,
        };
    }
}
