using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>What a silence was found by, as people read it afterwards: it is written down, what the master has heard itself is among it, and
/// what others had heard is as long ago as it was when they were asked for it.</summary>
internal sealed class TrueContacts(Hearing hearing) : IOracle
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
                    && !chronicle.Topologies.WasOut(victim)
                    && WhatIsWrong(sighting.Node, victim, seen.Contacts, here) is { } wrong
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
        log.Incidents.FirstOrDefault(incident =>
            incident is { Opened.Kind: EventKind.Silent, Closed: null }
            && incident.Id.Index.CompareTo(log.LastAt(end - Lately)) <= 0
            && !log.From(incident.Id.Index)
                .Any(entry => (entry.Payload as EntryPayload.SilenceSeen)?.Incident == incident.Id)
        )
            is { } bare
            ? $"incident {bare.Id} calls {bare.Opened.Victim} silent, and nothing says who had heard it last"
            : null;

    private static string? WhatIsWrong(
        NodeId master,
        NodeId victim,
        EquatableArray<LastContact> contacts,
        Hearing.Ears here
    )
    {
        if (!contacts.Any(contact => contact.By == master))
        {
            return $"nothing of what {master}, its master, has heard";
        }

        // A simulated link has one wire.
        if (contacts.DistinctBy(static contact => (contact.By, contact.Die)).Count() < contacts.Count)
        {
            return "twice what one node has heard on one rail";
        }

        foreach (var contact in contacts)
        {
            if (
                contact.By != master
                && AgoOf(victim, contact, here) is { } ago
                && contact.AgoMs < (ago - Hearing.Blur).TotalMilliseconds
            )
            {
                return FormattableString.Invariant(
                    $"that {contact.By} heard it {contact.AgoMs} ms before, and that was {ago.TotalMilliseconds:0} ms"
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

    private static TimeSpan? AgoOf(NodeId victim, LastContact contact, Hearing.Ears here)
    {
        if (here.Vectors.TryGetValue(contact.By, out var reported))
        {
            foreach (var heard in reported.Vector)
            {
                if (heard.Node == victim && heard.Die == contact.Die && heard.AgoMs >= 0)
                {
                    return here.Ran - reported.At + TimeSpan.FromMilliseconds(heard.AgoMs);
                }
            }
        }

        return null;
    }
}
