using System.Globalization;
using ClusterRas.Wire.V1;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;

namespace ClusterRas.Ctl.Text;

/// <summary>An incident's cause and attachments, for people. All results are safe to print.</summary>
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

    public static void WriteCause(Page page, Incident incident)
    {
        if (incident.Cause.Length > 0 && incident.CauseSource != "report")
        {
            page.Line(
                Printable.Of(
                    $"  cause     {incident.Cause} ({Origin(incident.CauseSource, incident.CauseUnauthenticated)})"
                )
            );
        }

        if (incident.KnownIssue.Length > 0)
        {
            page.Line($"  known     {Printable.Of(incident.KnownIssue)}");
        }

        if (incident.Signature.Length > 0)
        {
            page.Line(Printable.Of($"  signature {incident.Signature}{Recurrence(incident)}"));
        }

        if (incident.Dumping)
        {
            page.Line("  dumping   yes; a reset now would lose the dump");
        }
    }

    /// <summary>What the node was running, and for how long.</summary>
    public static void WriteBoot(Page page, BootDetails? boot)
    {
        if (boot is null)
        {
            return;
        }

        var flags = TaintFlags(boot);
        Row(
            "kernel",
            boot.Kernel,
            flags.Length > 0 ? $"tainted {flags}" : "",
            boot.HasUptimeMs ? $"up {Spans.OfMs(boot.UptimeMs)}" : ""
        );
        Row("machine", boot.Model, boot.Firmware.Length > 0 ? $"firmware {boot.Firmware}" : "");

        void Row(string name, params string[] parts)
        {
            if (string.Join(", ", parts.Where(part => part.Length > 0)) is { Length: > 0 } text)
            {
                page.Line(Printable.Of($"  {name, -10}{text}"));
            }
        }
    }

    public static string TaintFlags(BootDetails boot) => new Protocol.BootDetails("", boot.Taint, "", "").TaintFlags;

    /// <summary>The timeline rows of one attachment.</summary>
    public static IEnumerable<(string What, string Text)> Steps(Attachment attachment, NodeNames names)
    {
        var what = attachment.Type switch
        {
            AttachmentTypes.StackTrace => "trace",
            AttachmentTypes.KernelLog => "log",
            AttachmentTypes.CrashKernel => "kdump",
            AttachmentTypes.Hypervisor => "vm",
            AttachmentTypes.Boot => "reboot",
            _ => Printable.Of(attachment.Type),
        };
        var state = attachment.Summary.Contains(attachment.State, StringComparison.OrdinalIgnoreCase)
            ? ""
            : $"{attachment.State}: ";
        yield return (
            what,
            Printable.Of(
                $"{state}{attachment.Summary} ({Origin(attachment.Source, attachment.Unauthenticated)}), {Spans.Time(attachment.UnixMs)}"
            )
        );
        if (attachment.Type == AttachmentTypes.Dump)
        {
            yield return (
                "",
                Printable.Of(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{names.Of(attachment.Collector, "")}:{attachment.Location}, {attachment.Size:N0} bytes"
                    )
                )
            );
        }
    }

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

    private static string Origin(string source, bool isUnauthenticated) =>
        isUnauthenticated ? $"{source}, unauthenticated" : source;

    private static string Recurrence(Incident incident)
    {
        if (incident.SameCrash is not { Count: > 1 } group)
        {
            return incident.SameCrash is null ? "" : ", no other incident has it";
        }

        var where =
            group.NodeNames.Count > 1
                ? $"on {group.NodeNames.Count} nodes ({NodeNames.Join(", ", group.NodeNames)})"
                : $"{group.Count} times on this node";
        return $", same crash {where}: incidents {string.Join(", ", group.Incidents)}{(group.Count > group.Incidents.Count ? ", ..." : "")}";
    }
}
