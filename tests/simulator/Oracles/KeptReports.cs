using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, F3: a word without a tag that its witness has kept through a reboot opens no incident of an earlier life, where a claim
/// stands on the life in which it was said.</summary>
internal sealed class KeptReports : IOracle
{
    // A word's age is counted by the clock of its witness.
    private static readonly TimeSpan Drift = TimeSpan.FromSeconds(1);

    // A process dates a registration by when it has read it.
    private readonly ProcessTable<Dictionary<NodeId, (BootIdentity Boot, TimeSpan ReadAt)>> registered = new(static _ =>
        []
    );

    public string Name => "S6";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (registered.See(sighting) is not { } boots || sighting is not Sighting.Decided decided)
        {
            return null;
        }

        if (decided.Effect is not Effect.Committed committed)
        {
            // A snapshot has all of them read anew.
            boots.Clear();
            return null;
        }

        foreach (var entry in committed.Entries)
        {
            if (entry.Payload is EntryPayload.Joined joined)
            {
                boots[joined.Node] = (joined.Boot, sighting.At);
            }
            else if (
                entry.Payload is EntryPayload.Opened opened
                && chronicle.IsMaster(sighting.Node)
                && entry.Term == chronicle.MasterTerm
                && boots.TryGetValue(opened.Victim, out var present)
                && present.Boot == chronicle.LastBoot(opened.Victim)?.Boot
                && present.Boot != opened.Boot
                && KeptSince(opened.Report, chronicle) > present.ReadAt + Drift
                && FatalIncidentOn(present.Boot, entry.Index, chronicle.Log) is { } incident
            )
            {
                return $"incident {entry.Index} puts a kept word to an earlier life of {opened.Victim}, while claim {incident.Id} stands on its own";
            }
        }

        return null;
    }

    // Null: it is no such word.
    private static TimeSpan? KeptSince(EventReport? report, Chronicle chronicle) =>
        report is { BootCounter: 0, IsDrill: false }
        && report.VictimBoot == default
        && report.Kind.IsFatal()
        && chronicle.Reports.TryGetValue(report.Id, out var caught)
        && chronicle.LatestReportedAt(caught) > caught.ReportedAt
            ? caught.ReportedAt
            : null;

    private static LoggedIncident? FatalIncidentOn(BootIdentity boot, LogIndex before, CommittedLog log) =>
        log.Incidents.FirstOrDefault(incident =>
            incident is { Closed: null, IsDrill: false, IsOutlived: false }
            && incident.Opened.Kind.IsFatal()
            && incident.Opened.Boot == boot
            && incident.Entry.Index.CompareTo(before) < 0
        );
}
