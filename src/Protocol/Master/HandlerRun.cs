using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One handler of one incident, as this master runs it.</summary>
internal sealed class HandlerRun(HandlerDeclaration declaration)
{
    public HandlerDeclaration Declaration => declaration;

    /// <summary>
    /// When this master first saw that the log allows it to start; null before that. A wait for silence counts from here.
    /// </summary>
    public Instant? CalledAt { get; set; }

    /// <summary>By when the victim's silence can be detected. It only grows, so a peer with slow heartbeats is given its full timeout.</summary>
    public Instant SilenceKnownBy { get; set; }

    /// <summary>When the search for a node with this handler began; null before that. The handler has about a second to connect (H1).</summary>
    public Instant? SoughtAt { get; set; }

    /// <summary>The queue in which it waits for a slot, or null. Its deadline does not run while it waits.</summary>
    public HandlerQueue? Queue { get; set; }

    /// <summary>It was queued because too many calls of this handler were running. Its deadline is then not shortened to the time at which
    /// the ack is due (H5).</summary>
    public bool WasQueued { get; set; }

    /// <summary>Where it was started; null: not yet.</summary>
    public NodeId? StartedAt { get; set; }

    /// <summary>The start message sent to its node; null if it runs on the master or has not started.</summary>
    public Message.HandlerStart? SentStart { get; set; }

    /// <summary>When to resend <see cref="SentStart"/>; never if there is none.</summary>
    public Instant SayAt { get; set; } = Instant.Never;

    /// <summary>When to look at it again: its deadline once it is started, else the end of waiting for its start.</summary>
    public Instant Due { get; set; } = Instant.Never;

    /// <summary>The nodes that answered that the handler had disconnected before it could start.</summary>
    public List<NodeId> LeftFrom { get; } = [];

    public HandlerResult? Result { get; set; }
}
