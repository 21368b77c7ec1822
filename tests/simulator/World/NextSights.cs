using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>What faults wait for, to strike in the middle of it: each is told from what a node decides, before that leaves its process. Nothing is
/// told any more when the time of faults is over.</summary>
internal sealed class NextSights(Chronicle chronicle)
{
    /// <summary>Whoever is given a seat next.</summary>
    public NextSight<NodeId> Seat { get; } =
        new(sighting =>
            chronicle.Groups.Fresh is [{ Payload: EntryPayload.GroupChanged { IsAddition: true } change }, ..]
            && change.Changed.Node != sighting.Node
                ? change.Changed.Node
                : null
        );

    /// <summary>Whom a master hands over to next.</summary>
    public NextSight<NodeId> Heir { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.TimeoutNow } send }
                ? send.Link.Peer
                : null
        );

    /// <summary>Who starts a handler next, for an incident.</summary>
    public NextSight<NodeId> Start { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.StartHandler { Call.Incident.Index.Value: > 0 } }
                ? sighting.Node
                : null
        );

    /// <summary>Who starts one next for a task of its own that waits for memory.</summary>
    public NextSight<NodeId> Reclaim { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.StartHandler { Call.Incident.Index.Value: < 0 } }
                ? sighting.Node
                : null
        );

    /// <summary>Who lets a waiter go next, and what is left of its window.</summary>
    public NextSight<(NodeId Node, TimeSpan Left)> Release { get; } =
        new(sighting =>
            sighting is Sighting.Decided { Effect: Effect.Release release, Now: var now }
            && chronicle.Words.GetValueOrDefault(release.Report)?.Report.WindowEnds is { } ends
            && ends > now
                ? (sighting.Node, ends - now)
                : null
        );

    /// <summary>The witness of the next word whose ending somebody else appends.</summary>
    public NextSight<NodeId> Ending { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Persist { Write.Append: [.., var last] } }
            && last.Payload is EntryPayload.Released { Report.Witness: var witness }
            && witness != sighting.Node
                ? witness
                : null
        );

    /// <summary>Who enters a later term next.</summary>
    public NextSight<NodeId> Term { get; } =
        new(sighting =>
            sighting is Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } }
            && state.Term != chronicle.Disk(sighting.Node)?.HardState.Term
                ? sighting.Node
                : null
        );

    /// <summary>Who lets a peer in next.</summary>
    public NextSight<NodeId> Admission { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkUp } } ? sighting.Node : null
        );

    /// <summary>Who commits next that a disk is lost.</summary>
    public NextSight<NodeId> Loss { get; } =
        new(sighting =>
            chronicle.Log.Fresh.Any(static entry => entry.Payload is EntryPayload.DiskLost) ? sighting.Node : null
        );

    /// <summary>Who passes another's presence on next.</summary>
    public NextSight<NodeId> Messenger { get; } =
        new(static sighting =>
            sighting
                is Sighting.Decided
                {
                    Effect: Effect.Send { Frame.Message: Message.Relayed { Inner: Message.Presence } passed }
                }
            && passed.Origin != sighting.Node
                ? sighting.Node
                : null
        );

    /// <summary>Who asks for pre-votes through a peer next.</summary>
    public NextSight<NodeId> RelayedPreVote { get; } =
        new(static sighting =>
            sighting
                is Sighting.Decided
                {
                    Effect: Effect.Send { Frame.Message: Message.Relayed { Inner: Message.PreVote } passed }
                }
                ? passed.Origin
                : null
        );

    /// <summary>Who sends a snapshot next, and where.</summary>
    public NextSight<(NodeId From, LinkId Link)> Snapshot { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.InstallSnapshot } send }
                ? (sighting.Node, send.Link)
                : null
        );

    public void See(Sighting sighting)
    {
        Seat.See(sighting);
        Heir.See(sighting);
        Start.See(sighting);
        Reclaim.See(sighting);
        Release.See(sighting);
        Ending.See(sighting);
        Term.See(sighting);
        Admission.See(sighting);
        Loss.See(sighting);
        Messenger.See(sighting);
        RelayedPreVote.See(sighting);
        Snapshot.See(sighting);
    }

    public void Forget()
    {
        Seat.Forget();
        Heir.Forget();
        Start.Forget();
        Reclaim.Forget();
        Release.Forget();
        Ending.Forget();
        Term.Forget();
        Admission.Forget();
        Loss.Forget();
        Messenger.Forget();
        RelayedPreVote.Forget();
        Snapshot.Forget();
    }
}
