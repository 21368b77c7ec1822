using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>What faults wait for, to strike in the middle of it: each is told from what a node decides, before that leaves its process. Nothing is
/// told any more when the time of faults is over.</summary>
internal sealed class NextSightings(Chronicle chronicle)
{
    /// <summary>Whoever is given a seat next.</summary>
    public NextSighting<NodeId> Voter { get; } =
        new(sighting =>
            chronicle.Groups.Fresh is [{ Payload: EntryPayload.GroupChanged { IsAddition: true } change }, ..]
            && change.Changed.Node != sighting.Node
                ? change.Changed.Node
                : null
        );

    /// <summary>Whom a master hands over to next.</summary>
    public NextSighting<NodeId> Heir { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.TimeoutNow } send }
                ? send.Link.Peer
                : null
        );

    /// <summary>Who starts a handler next, for an incident.</summary>
    public NextSighting<NodeId> Start { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.StartHandler { Call.Incident.Index.Value: > 0 } }
                ? sighting.Node
                : null
        );

    /// <summary>Who starts one next for a task of its own that waits for memory.</summary>
    public NextSighting<NodeId> Reclaim { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.StartHandler { Call.Incident.Index.Value: < 0 } }
                ? sighting.Node
                : null
        );

    /// <summary>Who lets a waiter go next, and what is left of its window.</summary>
    public NextSighting<(NodeId Node, TimeSpan Left)> Release { get; } =
        new(sighting =>
            sighting is Sighting.Decided { Effect: Effect.Release release, Now: var now }
            && chronicle.Reports.GetValueOrDefault(release.Report)?.Report.WindowEnds is { } ends
            && ends > now
                ? (sighting.Node, ends - now)
                : null
        );

    /// <summary>The witness of the next word whose ending somebody else appends.</summary>
    public NextSighting<NodeId> Ending { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Persist { Write.Append: [.., var last] } }
            && last.Payload is EntryPayload.Released { Report.Witness: var witness }
            && witness != sighting.Node
                ? witness
                : null
        );

    /// <summary>Who enters a later term next.</summary>
    public NextSighting<NodeId> Term { get; } =
        new(sighting =>
            sighting is Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } }
            && state.Term != chronicle.Disk(sighting.Node)?.HardState.Term
                ? sighting.Node
                : null
        );

    /// <summary>Who lets a peer in next.</summary>
    public NextSighting<NodeId> Admission { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp } }
                ? sighting.Node
                : null
        );

    /// <summary>Who commits next that a disk is lost.</summary>
    public NextSighting<NodeId> Loss { get; } =
        new(sighting =>
            chronicle.Log.Fresh.Any(static entry => entry.Payload is EntryPayload.DiskLost) ? sighting.Node : null
        );

    /// <summary>Who passes another's presence on next.</summary>
    public NextSighting<NodeId> Messenger { get; } =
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
    public NextSighting<NodeId> RelayedPreVote { get; } =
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
    public NextSighting<(NodeId From, LinkId Link)> Snapshot { get; } =
        new(static sighting =>
            sighting is Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.InstallSnapshot } send }
                ? (sighting.Node, send.Link)
                : null
        );

    public void See(Sighting sighting)
    {
        Voter.See(sighting);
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
        Voter.Forget();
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
