using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>What a silence was found by, as people read it afterwards: it is written down, what the master has heard itself is among it, and
/// what others had heard is as long ago as it was when they were asked for it.</summary>
internal sealed class TrueSights(Hearing hearing) : IOracle
{
    private static readonly TimeSpan Lately = TimeSpan.FromSeconds(10);

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Settled settled && chronicle.Groups.CanLead(settled.Running, chronicle))
        {
            return Unfounded(chronicle.Log, settled.At);
        }

        if (
            sighting is Sighting.Decided { Effect: Effect.Persist persist }
            && chronicle.IsMaster(sighting.Node)
            && hearing.Of(sighting.Node) is { } here
        )
        {
            foreach (var entry in persist.Write.Append)
            {
                if (
                    entry.Payload is EntryPayload.SilenceSeen seen
                    && VictimOf(seen.Incident, persist.Write.Append, chronicle) is { } victim
                    // To whom is out of the map there may be no link any more.
                    && !chronicle.Maps.WasOut(victim)
                    && WhatIsWrong(sighting.Node, victim, seen.Sights, here) is { } wrong
                )
                {
                    return $"entry {entry.Index} says of the silence of {victim} {wrong}";
                }
            }
        }

        return null;
    }

    // At the end: a log that is full may take the word and not yet what it stands on.
    private static string? Unfounded(CommittedLog log, TimeSpan end) =>
        log.Incidents.FirstOrDefault(story =>
            story is { Opened.Kind: EventKind.Silent, Closed: null }
            && story.Id.Index.CompareTo(log.LastAt(end - Lately)) <= 0
            && !log.From(story.Id.Index).Any(entry => (entry.Payload as EntryPayload.SilenceSeen)?.Incident == story.Id)
        )
            is { } bare
            ? $"incident {bare.Id} calls {bare.Opened.Victim} silent, and nothing says who had heard it last"
            : null;

    private static string? WhatIsWrong(
        NodeId master,
        NodeId victim,
        EquatableArray<LastSight> sights,
        Hearing.Ears here
    )
    {
        if (!sights.Any(sight => sight.By == master))
        {
            return $"nothing of what {master}, its master, has heard";
        }

        // A simulated link has one wire.
        if (sights.DistinctBy(static sight => (sight.By, sight.Die)).Count() < sights.Count)
        {
            return "twice what one node has heard on one rail";
        }

        foreach (var sight in sights)
        {
            if (
                sight.By != master
                && AgoOf(victim, sight, here) is { } ago
                && sight.AgoMs < (ago - Hearing.Blur).TotalMilliseconds
            )
            {
                return FormattableString.Invariant(
                    $"that {sight.By} heard it {sight.AgoMs} ms before, and that was {ago.TotalMilliseconds:0} ms"
                );
            }
        }

        return null;
    }

    // It may be opened in the same write.
    private static NodeId? VictimOf(IncidentId incident, EquatableArray<Entry> appended, Chronicle chronicle) =>
        (
            chronicle.Log.Find(incident)?.Opened
            ?? appended.FirstOrDefault(entry => entry.Index == incident.Index)?.Payload as EntryPayload.Opened
        )?.Victim;

    private static TimeSpan? AgoOf(NodeId victim, LastSight sight, Hearing.Ears here)
    {
        if (here.Told.TryGetValue(sight.By, out var told))
        {
            foreach (var said in told.Vector)
            {
                if (said.Node == victim && said.Die == sight.Die && said.AgoMs >= 0)
                {
                    return here.Ran - told.At + TimeSpan.FromMilliseconds(said.AgoMs);
                }
            }
        }

        return null;
    }
}
