using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>One attachment; see <see cref="Attachment"/>.</summary>
public sealed record AttachmentView(
    long Index,
    string Type,
    string Source,
    string Name,
    string Summary,
    string State,
    long Size,
    string Sha256,
    string Location,
    bool Unauthenticated,
    string Collector
)
{
    /// <summary>When it happened, by the collector's clock.</summary>
    public long UnixMs { get; init; }

    /// <summary>Why the node failed according to it; empty: it does not say.</summary>
    public string Cause { get; init; } = "";
}

/// <summary>The incidents with one crash signature; see <see cref="CrashGroup"/>.</summary>
public sealed record SameCrashView(int Count, IReadOnlyList<string> Nodes, IReadOnlyList<long> Incidents)
{
    /// <summary>For display: the kernel or model that all of them have; empty: none.</summary>
    public string Shared { get; init; } = "";
}

/// <summary>What the attachments add to an incident's page.</summary>
public sealed record FindingsView(
    Diagnosis Diagnosis,
    SameCrashView? SameCrash,
    IReadOnlyList<AttachmentView> Attachments,
    IReadOnlyList<MissingEvidence> Missing
)
{
    /// <summary>Null: the boot was not described.</summary>
    public BootView? Boot { get; init; }

    /// <summary>What to do about it.</summary>
    public NextStep? NextStep { get; init; }

    /// <summary>The conditions that preceded a failure, oldest first, or the one that the incident records.</summary>
    public IReadOnlyList<ConditionRow> Conditions { get; init; } = [];

    /// <summary>What was running and what was lost, by label: running, killed, repeat and lost.</summary>
    public IReadOnlyDictionary<string, string> Workloads { get; init; } = new Dictionary<string, string>();
}

/// <summary>What the victim was running; see <see cref="BootDetails"/>.</summary>
public sealed record BootView(string Kernel, string Taint, string Model, string Firmware, long? UptimeMs);

/// <summary>Builds the parts of an incident's page that come from attachments.</summary>
internal static class EvidencePicture
{
    public static FindingsView Findings(NodeStatus status, IncidentContext context)
    {
        var (incident, group) = (context.Incident, context.Group);
        var conditions = incident.Condition is { } own ? [own] : context.Preceding;
        return new(
            Diagnosis.Of(incident),
            group is not null
                ? new(
                    group.Count,
                    [.. group.Nodes.Select(node => status.Of(node))],
                    [.. group.Newest.Select(id => id.Index.Value)]
                )
                {
                    Shared = EvidenceView.Shared(group.Kernel, group.Model),
                }
                : null,
            [
                .. incident
                    .Attachments.OrderBy(record => record.Attachment.Key)
                    .Select(record => View(status, record.Index, record.Attachment)),
            ],
            [.. MissingEvidence.Of(incident)]
        )
        {
            Boot = context.Boot is { Details: var details } boot
                ? new(details.Kernel, details.TaintFlags, details.Model, details.Firmware, boot.UptimeMsAt(incident))
                : null,
            NextStep = NextStep.Of(status.Book, incident, status.Of(incident.Victim), group),
            Workloads = WorkloadView
                .Lines(WorkloadView.Of(incident, context.Repeat), incident.Kind == EventKind.OutOfMemory)
                .ToDictionary(),
            Conditions = [.. conditions.Select(ConditionRow.Of)],
        };
    }

    /// <summary>A slot that any attachment of these types fills.</summary>
    public static EvidenceSlot Slot(Incident incident, string name, params string[] types)
    {
        var found = incident
            .Attachments.Select(record => record.Attachment)
            .Where(one => types.Contains(one.Type))
            .Select(one => one.State.Length > 0 ? one.State : $"from {one.Source}")
            .Distinct()
            .ToList();
        return new(name, found.Count > 0, string.Join(", ", found));
    }

    private static AttachmentView View(NodeStatus status, LogIndex index, Attachment one) =>
        new(
            index.Value,
            one.Type,
            one.Source,
            one.Name,
            one.Summary,
            one.State,
            one.Size,
            one.Sha256,
            one.Location,
            one.IsUnauthenticated,
            status.Of(one.Collector)
        )
        {
            UnixMs = one.UnixMs,
            Cause = one.Cause,
        };
}
