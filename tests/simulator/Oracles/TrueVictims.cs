using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6: a word stands in an incident of the machine that it is about. In another's, that death would be acked and told to nobody.</summary>
internal sealed class TrueVictims : IOracle
{
    public string Name => "S6";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Committed } ? JudgeFresh(chronicle) : null;

    private static string? JudgeFresh(Chronicle chronicle) =>
        chronicle
            .Log.Fresh.Select(entry => Judge(entry, chronicle))
            .FirstOrDefault(static reason => reason is not null);

    private static string? Judge(Entry entry, Chronicle chronicle)
    {
        var (report, incident) = entry.Payload switch
        {
            EntryPayload.Opened opened => (opened.Report, opened),
            EntryPayload.Reported reported => (reported.Report, chronicle.Log.Find(reported.Incident)?.Opened),
            _ => default,
        };
        return
            report is not null
            && incident is not null
            && TopologyHistory.VictimOf(report, chronicle.Shape.Topology) is { } victim
            && victim != incident.Victim
            ? $"{report.Id} is about {victim}, and entry {entry.Index} puts it to an incident of {incident.Victim}"
            : null;
    }
}
