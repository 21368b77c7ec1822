using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One handler of one incident, as this master runs it.</summary>
internal sealed class HandlerRun(HandlerDeclaration declaration)
{
    public HandlerDeclaration Declaration => declaration;

    /// <summary>Since when it is called for, and waits for silence where it needs that. Null: its kind has not come yet.</summary>
    public Instant? CalledAt { get; set; }

    /// <summary>By when the silence of its victim can be known. It only grows: a slow witness is waited for until the moment at which it is missed.</summary>
    public Instant SilenceKnownBy { get; set; }

    /// <summary>Since when a node is sought where it may start; it must be connected within a second of this. Null: it is not yet.</summary>
    public Instant? SoughtAt { get; set; }

    /// <summary>The queue in which it waits for a slot; null: none. Its deadline has not begun.</summary>
    public HandlerQueue? Queue { get; set; }

    /// <summary>It has waited for a slot, so it keeps its whole deadline when the ack is due.</summary>
    public bool WasQueued { get; set; }

    /// <summary>Where it was started; null: not yet.</summary>
    public NodeId? StartedAt { get; set; }

    /// <summary>What its node was told; null: it was started here, or not yet.</summary>
    public Message.HandlerStart? SentStart { get; set; }

    /// <summary>When that is said again; never: it need not be.</summary>
    public Instant SayAt { get; set; } = Instant.Never;

    /// <summary>When to look at it again: its deadline once it is started, else the end of waiting for its start.</summary>
    public Instant Due { get; set; } = Instant.Never;

    /// <summary>Nodes that had it, and where it had left before its start.</summary>
    public List<NodeId> LeftFrom { get; } = [];

    /// <summary>What it answered; null: nothing yet.</summary>
    public HandlerResult? Result { get; set; }
}
