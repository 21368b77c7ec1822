using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H4: where a machine is switched off behind its reboot or panic, that claim is told of the silence too, if a handler waits for it. Else that handler is never due.</summary>
/// <remarks>Judged at the evidence, which a master appends last.</remarks>
internal sealed class SilenceForEachIncident : IOracle
{
    private readonly HashSet<IncidentId> fallen = [];

    public string Name => "H";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Committed } ? Judge(chronicle.Log) : null;

    private string? Judge(CommittedLog log)
    {
        foreach (var entry in log.Fresh)
        {
            if (entry.Payload is EntryPayload.FellSilent fell)
            {
                fallen.Add(fell.Incident);
            }
            else if (
                entry.Payload is EntryPayload.SilenceSeen seen
                && log.Find(seen.Incident) is { } silent
                && Unreported(silent, log) is { } other
            )
            {
                return $"H4: incident {silent.Id} is told that {silent.Opened.Victim} is silent, and {other.Id}, whose handler waits for that, is not";
            }
        }

        return null;
    }

    private LoggedIncident? Unreported(LoggedIncident silent, CommittedLog log) =>
        log.Incidents.FirstOrDefault(incident =>
            incident is { Closed: null, IsDrill: false, Opened.Report: not null }
            && incident.Id.CompareTo(silent.Id) < 0
            && incident.Opened.Kind.IsFatal()
            && incident.Opened.Boot.Id != default
            && (incident.Opened.Victim, incident.Opened.Boot) == (silent.Opened.Victim, silent.Opened.Boot)
            && silent.Opened.Kind == EventKind.PowerOff
            && incident.Opened.Handlers.Any(static handler => handler.NeedsSilence)
            && !fallen.Contains(incident.Id)
        );
}
