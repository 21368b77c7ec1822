using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5: when the faults are long over, the log says of nobody who runs that he is dead, whoever may have said so before.</summary>
internal sealed class OutlivedAtTheEnd(ProtocolOptions options) : IOracle
{
    // Long enough to elect a master, and for it to look at all claims.
    private readonly TimeSpan lately = TimeSpan.FromSeconds(5) + (options.ElectionTimeoutMax * 8);
    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];

    // When the last of the nodes has read each word as committed. Some stand still for long, and any of them may lead.
    private readonly Dictionary<LogIndex, TimeSpan> readAt = [];

    public string Name => "L5";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                Read(committed.Entries, sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Restored restored }:
                Read(restored.Snapshot.Entries, sighting.At);
                return null;
            case Sighting.Settled settled when chronicle.Groups.CanLead(settled.Running, chronicle):
                return Judge(settled, chronicle);
            default:
                return null;
        }
    }

    private void Read(EquatableArray<Entry> entries, TimeSpan at)
    {
        foreach (var entry in entries)
        {
            if (entry.Payload is EntryPayload.Opened or EntryPayload.Reported)
            {
                readAt[entry.Index] = at;
            }
        }
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle) =>
        chronicle.Log.Incidents.FirstOrDefault(incident => IsOutlived(incident, settled, chronicle)) is { } outlived
            ? $"{outlived.Opened.Victim} runs, and by incident {outlived.Id} it is still dead"
            : null;

    private bool IsOutlived(LoggedIncident incident, Sighting.Settled settled, Chronicle chronicle)
    {
        var victim = incident.Opened.Victim;
        if (
            incident.Closed is not null
            || !EndsABoot(incident, chronicle)
            || !settled.Running.Contains(victim)
            || chronicle.Running(victim)?.Boot != incident.Opened.Boot
            || !chronicle.Topologies.IsUpToDate(victim)
        )
        {
            return false;
        }

        // Whoever starts anew reckons from then, since it knows no other time; and any of them may lead.
        var started = startedAt.Values.Max();
        return started < settled.At - lately
            && chronicle
                .Log.ReportsOf(incident.Id)
                .All(reported => IsLongOver(reported.Reports, reported.Index, started, settled.At - lately, chronicle));
    }

    // A power-off that was vetoed is over; one that was let go, or that nobody waited for, may happen or not.
    private static bool EndsABoot(LoggedIncident incident, Chronicle chronicle) =>
        incident.Opened.Kind.IsFatal()
        || (
            incident.Opened.Kind == EventKind.PowerOff
            && chronicle
                .Log.From(incident.Id.Index)
                .Select(entry => entry.Payload)
                .OfType<EntryPayload.Released>()
                .FirstOrDefault(released => released.Incident == incident.Id)
                is var first
            && (first is null || EveryReportEnds.LetsGo(first, chronicle))
        );

    // An entry says how old a word was when it was appended, and is counted from when it was read: that may be much later.
    private bool IsLongOver(
        EventReport eventReport,
        LogIndex index,
        TimeSpan started,
        TimeSpan by,
        Chronicle chronicle
    ) =>
        chronicle.Reports.TryGetValue(eventReport.Id, out var report)
        && (report.ReportedAt > started ? report.ReportedAt : started) + RepeatWindow.BelievedFor(eventReport) < by
        && readAt.GetValueOrDefault(index) + RepeatWindow.BelievedFor(eventReport) < by;
}
