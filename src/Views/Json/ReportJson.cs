using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>One witness's report of the event.</summary>
/// <param name="Door">Its source, such as kernel_module.</param>
/// <param name="Copies">How it reached the answering server since its rasd started. Not in lists.</param>
public sealed record ReportJson(
    string Witness,
    string? Kind,
    string? Door,
    ulong AgeMs,
    ulong? LeftMs,
    ulong? WindowMs,
    ulong LogIndex,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<ReportCopiesJson>? Copies,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Text,
    [property: JsonIgnore(Condition = WhenWritingNull)] OutOfMemoryJson? OutOfMemory,
    [property: JsonIgnore(Condition = WhenWritingNull)] MemoryFaultJson? MemoryFault,
    [property: JsonIgnore(Condition = WhenWritingNull)] LinkChangeJson? LinkChange
)
{
    public static ReportJson Of(ReportView report, NodeNames names) =>
        new(
            Witness: names.Of(report.Witness, report.WitnessNodeName),
            Kind: report.Kind.Word(),
            Door: report.Door.Word(),
            AgeMs: report.AgeMs,
            LeftMs: report.HasLeftMs ? report.LeftMs : null,
            WindowMs: report.HasWindowMs ? report.WindowMs : null,
            LogIndex: report.LogIndex,
            Copies: report.Copies.Count > 0
                ? report.Copies.Select(one => new ReportCopiesJson(one.ByNodeName, one.Die, one.Count))
                : null,
            Text: report.HasText ? report.Text : null,
            OutOfMemory: report.OutOfMemory is { } oom ? new(oom.NumaNodes, oom.Sync, oom.TimeoutMs, oom.Reason) : null,
            MemoryFault: report.MemoryFault is { } fault
                ? new(fault.PhysicalAddress, fault.MemoryType, fault.WithKill, fault.RawType)
                : null,
            LinkChange: report.LinkChange is { } link ? new(link.PortId, link.Cna, link.Up) : null
        );
}

/// <summary>The copies of a report that arrived over one link, with resends.</summary>
/// <param name="By">The witness, or a node that relayed them.</param>
/// <param name="Die">The rail.</param>
public sealed record ReportCopiesJson(string By, ulong Die, ulong Count);

/// <summary>The details of an OOM report.</summary>
public sealed record OutOfMemoryJson(IEnumerable<int> NumaNodes, bool Sync, int TimeoutMs, int Reason);

/// <summary>The details of a memory fault.</summary>
public sealed record MemoryFaultJson(ulong PhysicalAddress, int MemoryType, bool WithKill, int RawType);

/// <summary>The details of a link change.</summary>
public sealed record LinkChangeJson(int PortId, ulong Cna, bool Up);

/// <summary>The answer to one report.</summary>
/// <param name="Outcome">Such as acked or late.</param>
public sealed record AckJson(
    string Witness,
    string? Kind,
    string? Verdict,
    string? Outcome,
    ulong? LeftMs,
    ulong LogIndex
)
{
    public static AckJson Of(ReleaseView ack, NodeNames names) =>
        new(
            Witness: names.Of(ack.Witness, ack.WitnessNodeName),
            Kind: ack.Kind.Word(),
            Verdict: ack.Verdict.Word(),
            Outcome: ack.Outcome.Word(),
            LeftMs: ack.HasLeftMs ? ack.LeftMs : null,
            LogIndex: ack.LogIndex
        );
}

/// <summary>Who last heard an unresponsive node.</summary>
public sealed record SilenceJson(IEnumerable<string> Asked, IEnumerable<LastHeardJson> Sights, ulong LogIndex)
{
    public static SilenceJson? Of(SilenceView? silence, NodeNames names) =>
        silence is null
            ? null
            : new(silence.AskedNodeNames, silence.Sights.Select(one => LastHeardJson.Of(one, names)), silence.LogIndex);
}

/// <summary>When one server last heard the node on one rail.</summary>
public sealed record LastHeardJson(string By, ulong Die, ulong? AgoMs, bool Refused)
{
    public static LastHeardJson Of(SightView one, NodeNames names) =>
        new(names.Of(one.By, one.ByNodeName), one.Die, one.HasAgoMs ? one.AgoMs : null, one.Refused);
}
