using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands;
using ClusterRas.Ctl.Commands.Events;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;
using AttachmentStates = ClusterRas.Protocol.AttachmentStates;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;

namespace ClusterRas.Ctl.DumpAnalysis;

/// <summary><c>rasctl events analyze ID</c>.</summary>
internal static class EventsAnalyzeCommand
{
    private static readonly TimeSpan PollEvery = TimeSpan.FromMilliseconds(500);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        var on = new Option<string?>("--on")
        {
            Description = "Analyze on this node (default: any that can)",
            HelpName = "NODE",
        };
        var command = new Command("analyze", "Analyze an incident's vmcore again, and print the report.") { id, on };
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new AnalyzeDumpRequest
                {
                    Incident = (ulong)parsed.GetValue(id),
                    NodeName = parsed.GetValue(on) ?? "",
                    By = OperatorName.OfThisProcess(),
                };
                using var node = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice =
                    $"check the incident and the cluster: rasctl events show {request.Incident}, rasctl status";
                var longer = TimeSpan.FromSeconds(60);
                var started = await node.ReadAsync(node.DumpAnalysis.AnalyzeDumpAsync, request, advice, stop, longer);
                surroundings.Note(Printable.Of($"analyzing on {started.NodeName}; it continues after Ctrl-C."));
                var (incident, analysis) = await WaitAsync(node, request.Incident, started.Name, stop);
                if (analysis.State != AttachmentStates.Complete)
                {
                    throw RefusedException.No(Printable.Of($"{started.NodeName}: {analysis.Summary}."));
                }

                if (asking.IsJson(parsed))
                {
                    EventsShowCommand.Write(isJson: true, surroundings, node, incident);
                }
                else
                {
                    var text = await node.TextAsync(analysis, stop);
                    EvidenceText
                        .Lines($"{analysis.Summary}\n\n{text.ToStringUtf8()}")
                        .ForEach(surroundings.Out.WriteLine);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>The analysis has a time limit, and the master marks it as stalled if its node is lost.</summary>
    private static async Task<(Incident Incident, Attachment Analysis)> WaitAsync(
        ReachedNode node,
        ulong id,
        string name,
        CancellationToken stop
    )
    {
        while (true)
        {
            var incident = await node.IncidentAsync(id, stop);
            if (
                incident.Attachments.FirstOrDefault(one => one.Type == AttachmentTypes.Analysis && one.Name == name) is
                { State: not AttachmentStates.Running } analysis
            )
            {
                return (incident, analysis);
            }

            await Task.Delay(PollEvery, stop);
        }
    }
}
