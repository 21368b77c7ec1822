using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events show ID</c>.</summary>
internal static class EventsShowCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        var details = new Option<bool>("--details") { Description = "List every report and ack, with log indexes" };
        var command = new Command("show", "Show an incident's cause, next step and timeline.") { id, details };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var incident = await asked.IncidentAsync((ulong)parsed.GetValue(id), stop);
                if (asking.IsJson(parsed))
                {
                    Write(isJson: true, surroundings, asked, incident);
                }
                else
                {
                    await WriteWithTextsAsync(surroundings, asked, incident, parsed.GetValue(details), stop);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>One incident as the answer.</summary>
    public static void Write(
        bool isJson,
        Surroundings surroundings,
        ReachedNode asked,
        Incident incident,
        bool isDetailed = false
    )
    {
        var names = new NodeNames(asked.Status);
        if (isJson)
        {
            surroundings.Out.WriteLine(IncidentJson.Of(incident, names).ToJson());
        }
        else
        {
            new IncidentText(Page.On(surroundings), names) { IsDetailed = isDetailed }.WriteOne(incident);
        }
    }

    private static async Task WriteWithTextsAsync(
        Surroundings surroundings,
        ReachedNode asked,
        Incident incident,
        bool isDetailed,
        CancellationToken stop
    )
    {
        var page = Page.On(surroundings);
        var analysis = incident.Attachments.LastOrDefault(one =>
            one is { Type: Protocol.AttachmentTypes.Analysis, Sha256.Length: > 0 }
        );
        var texts = new List<(Attachment Of, string Text)>();
        foreach (var trace in new[] { EvidenceText.BestTrace(incident), analysis }.OfType<Attachment>())
        {
            try
            {
                var text = await asked.TextAsync(trace, stop);
                texts.Add((trace, text.ToStringUtf8()));
            }
            catch (RefusedException refusal)
            {
                surroundings.Note($"cannot show the {trace.Type.Replace('-', ' ')}: {refusal.Message}");
            }
        }

        var frames = texts.Where(one => one.Of != analysis).SelectMany(one => TopFrames.Of(one.Text));
        new IncidentText(page, new NodeNames(asked.Status)) { IsDetailed = isDetailed }.WriteOne(incident, frames);
        texts.ForEach(one => EvidenceText.WriteTrace(page, one.Of, one.Text));
        var types = incident
            .Attachments.Where(one => one.Sha256.Length > 0 && one.Type != Protocol.AttachmentTypes.CollectorFiles)
            .Select(one => one.Type)
            .Distinct()
            .ToList();
        if (types.Count > 0)
        {
            page.Line();
            page.Line(Printable.Of($"full text: rasctl events cat {incident.Id} TYPE ({string.Join(", ", types)})"));
        }
    }
}
