using ClusterRas.Wire.V1;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;

namespace ClusterRas.Ctl.Text;

/// <summary>An incident's attachments, for people.</summary>
internal static class EvidenceText
{
    private const int MaxTraceLines = 40;

    public static string Title(Attachment attachment) =>
        Printable.Of(
            $"{attachment.Type}{(attachment.Name.Length > 0 ? $" \"{attachment.Name}\"" : "")} from {attachment.Source}"
        );

    /// <summary>The lines of a text, with control characters other than tab escaped.</summary>
    public static List<string> Lines(string text) =>
        [
            .. text.TrimEnd('\n')
                .Split('\n')
                .Select(line => string.Join('\t', line.TrimEnd('\r').Split('\t').Select(Printable.Of))),
        ];

    /// <summary>The stack trace that gave the cause, else any; null: there is none.</summary>
    public static Attachment? BestTrace(Incident incident) =>
        incident
            .Attachments.Where(one => one.Type == AttachmentTypes.StackTrace && one.Sha256.Length > 0)
            .MaxBy(one => one.Source == incident.CauseSource);

    public static void WriteTrace(Page page, Attachment trace, string text)
    {
        var lines = Lines(text);
        page.Line();
        page.Line(
            $"{Title(trace)}{(lines.Count > MaxTraceLines ? $", first {MaxTraceLines} of {lines.Count} lines" : "")}:"
        );
        foreach (var line in lines.Take(MaxTraceLines))
        {
            page.Line($"  {line}");
        }
    }
}
