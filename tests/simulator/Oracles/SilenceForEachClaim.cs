using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H4: where a machine is switched off behind its reboot or panic, that claim is told of the silence too, if a handler waits for it. Else that handler is never due.</summary>
/// <remarks>Judged at the evidence, which a master appends last.</remarks>
internal sealed class SilenceForEachClaim : IOracle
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
                && Untold(silent, log) is { } other
            )
            {
                return $"H4: incident {silent.Id} is told that {silent.Opened.Victim} is silent, and {other.Id}, whose handler waits for that, is not";
            }
        }

        return null;
    }

    private IncidentStory? Untold(IncidentStory silent, CommittedLog log) =>
        log.Incidents.FirstOrDefault(story =>
            story is { Closed: null, IsDrill: false, Opened.Words: not null }
            && story.Id.CompareTo(silent.Id) < 0
            && story.Opened.Kind.IsFatal()
            && story.Opened.Life.Boot != default
            && (story.Opened.Victim, story.Opened.Life) == (silent.Opened.Victim, silent.Opened.Life)
            && silent.Opened.Kind == EventKind.PowerOff
            && story.Opened.Handlers.Any(static handler => handler.NeedsSilence)
            && !fallen.Contains(story.Id)
        );
}
