using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The words of an entry, and how old it says they were when it was appended.</summary>
internal readonly record struct AgedReports(EventReport Report, TimeSpan Age)
{
    /// <summary>Null: the entry has none.</summary>
    public static AgedReports? Of(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Opened { Report: { } report } opened => new(report, TimeSpan.FromMilliseconds(opened.AgeMs)),
            EntryPayload.Reported reported => new(reported.Report, TimeSpan.FromMilliseconds(reported.AgeMs)),
            _ => null,
        };
}
