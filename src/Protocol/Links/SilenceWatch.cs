using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Detects missing heartbeats, and probes a node before it can be declared unresponsive (protocol.md 10).</summary>
/// <remarks>A "suspect" is a peer that the master has not heard for <c>SuspectAfter</c>. The master probes it on every rail and through
/// peers. Any other node sends the master its vector (see <c>LinkTable</c>) as soon as it misses a peer, so that the master need not wait
/// for that node's next heartbeat.</remarks>
/// <param name="process">A number unique to this process. Probe numbers start there, so a late reply to the previous process matches
/// none.</param>
internal sealed class SilenceWatch(
    LinkTable links,
    SelfLink echo,
    ProtocolOptions options,
    StepContext step,
    ulong process
)
{
    private readonly Instant startedAt = step.Now;
    private readonly SortedList<NodeId, Suspicion> suspicions = [];
    private readonly Dictionary<NodeId, Answer> answers = [];

    // The silent peers that we have already reported to the current master.
    private readonly HashSet<NodeId> missed = [];
    private ulong number = process;
    private bool wasMaster;

    /// <summary>This node is master and has committed an entry in its term.</summary>
    public required Func<bool> IsMaster { get; init; }

    /// <summary>The log already records that node's silence, in an open incident or in one that an operator has closed.</summary>
    public required Func<NodeId, bool> IsKnown { get; init; }

    /// <inheritdoc cref="BackendContext.ProbeGrace"/>
    public required Func<NodeId, TimeSpan> ProbeGrace { get; init; }

    /// <summary>Sends the master our vector at once.</summary>
    public required Action SendVector { get; init; }

    /// <summary>Sends a heartbeat through our own receive queue. See <c>SelfLink</c>.</summary>
    public required Action BeatToSelf { get; init; }

    public Instant NextWake { get; private set; } = step.Now;

    /// <summary>When we last got a direct frame or a probe reply from the node. Without either, when we began to listen for it.</summary>
    public Instant SignOf(NodeId node)
    {
        var heard = links.HeardAt(node) ?? Instant.Max(startedAt, links.AddedAt(node));
        return answers.TryGetValue(node, out var answer) ? Instant.Max(heard, answer.At) : heard;
    }

    /// <summary>We have heard from the node within its silence timeout.</summary>
    public bool HasSignOf(NodeId node) => step.Now - SignOf(node) <= links.TimingOf(node).SilentAfter;

    /// <summary>When we sent the last probe that this boot answered, or null if it answered none. The boot was alive after that
    /// instant.</summary>
    public Instant? AnswerOf(NodeId node, BootIdentity boot) =>
        answers.TryGetValue(node, out var answer) && answer.Boot == boot ? answer.ProbedAt : null;

    /// <summary>The peers that relayed the probe to this node. Empty if none could, or if the node is not suspected.</summary>
    public EquatableArray<NodeId> AskedFor(NodeId node) =>
        suspicions.TryGetValue(node, out var suspicion) ? suspicion.Through : default;

    /// <summary>The probe has timed out, and we have processed everything that arrived before the timeout, so no reply is still
    /// queued.</summary>
    public bool WasAskedInVain(NodeId node) =>
        suspicions.TryGetValue(node, out var suspicion)
        && suspicion.TimesOutAt <= step.Now
        && echo.TakenUpTo >= suspicion.TimesOutAt;

    /// <summary>Suspects whose probe has timed out and whose silence is not in the log yet. Only the other observers' agreement is
    /// missing.</summary>
    public NodeId[] Overdue()
    {
        // This runs on every heartbeat, and a dead node stays a suspect. Avoid allocating when every silence is already in the log.
        NodeId[] overdue = [];
        for (var at = 0; at < suspicions.Count; at++)
        {
            var node = suspicions.GetKeyAtIndex(at);
            if (!IsKnown(node) && WasAskedInVain(node))
            {
                overdue = [.. overdue, node];
            }
        }

        return overdue;
    }

    /// <summary>Checks all peers for missing heartbeats, if a check is due or this node's role has changed.</summary>
    public void Wake()
    {
        // A new master becomes ready only with its first commit. It must then probe the missing nodes at once, without waiting for
        // NextWake.
        var isMaster = IsMaster();
        if (step.Now < NextWake && isMaster == wasMaster)
        {
            return;
        }

        wasMaster = isMaster;
        if (!isMaster)
        {
            suspicions.Clear();
        }

        var next = step.Now + options.SuspectAfter;
        foreach (var peer in links.Peers)
        {
            next = Instant.Min(next, isMaster ? Suspect(peer) : Miss(peer));
        }

        NextWake = Instant.Max(next, step.Now + TimeSpan.FromMilliseconds(1));
    }

    /// <summary>Drops the suspects to which we no longer have a link. We are not listening for them, so their silence means
    /// nothing.</summary>
    public void Follow()
    {
        foreach (var node in suspicions.Keys.Except(links.Peers).ToArray())
        {
            suspicions.Remove(node);
        }
    }

    /// <summary>The new master has only our last regular heartbeat, so report the missing peers again.</summary>
    public void OnMasterChanged()
    {
        missed.Clear();
        NextWake = step.Now;
    }

    /// <param name="via">The peer that delivered the reply. It differs from <c>from</c> if the reply was relayed.</param>
    public void OnReply(NodeId from, Message.LivenessReply reply, NodeId via)
    {
        if (!suspicions.TryGetValue(from, out var suspicion) || suspicion.Number != reply.Number)
        {
            return;
        }

        answers[from] = new Answer(step.Now, reply.Boot, suspicion.ProbedAt);
        suspicions.Remove(from);
        step.Note(new DiagnosticEvent.SuspicionRefuted(from, via == from ? null : via));
    }

    /// <summary>Extends the timeouts by the time for which this process was paused or behind with its receive queue.</summary>
    /// <param name="takenUpTo">Input up to this instant has been processed, so probes that timed out before it are not extended.</param>
    public void OnPaused(TimeSpan pause, Instant takenUpTo = default)
    {
        foreach (var suspicion in suspicions.Values)
        {
            if (suspicion.TimesOutAt > takenUpTo)
            {
                suspicion.AskedAt = Instant.Min(suspicion.AskedAt + pause, step.Now);
            }
        }

        foreach (var (node, answer) in answers.ToArray())
        {
            answers[node] = answer with { At = Instant.Min(answer.At + pause, step.Now) };
        }
    }

    /// <summary>On the master: starts, repeats or ends the probing of one peer.</summary>
    /// <returns>When to check it again.</returns>
    private Instant Suspect(NodeId peer)
    {
        var (sign, timing) = (SignOf(peer), links.TimingOf(peer));
        if (step.Now - sign <= timing.SuspectAfter)
        {
            if (suspicions.Remove(peer))
            {
                step.Note(new DiagnosticEvent.SuspicionRefuted(peer, null));
            }

            return sign + timing.SuspectAfter + TimeSpan.FromMicroseconds(1);
        }

        if (!suspicions.TryGetValue(peer, out var suspicion))
        {
            suspicion = suspicions[peer] = new Suspicion(timing.ProbeWithin + ProbeGrace(peer));
            Ask(peer, suspicion);
            step.Note(new DiagnosticEvent.NodeSuspected(peer, step.Now - sign, suspicion.Through));
        }
        else if (step.Now - suspicion.AskedAt > timing.SilentAfter && links.IsHeardBySomebody(step.Now, peer))
        {
            // Another peer hears the suspect, so probe again: it may reply through that peer. The old probe also must not count as evidence
            // later, when that peer stops hearing it.
            Ask(peer, suspicion);
        }

        if (step.Now < suspicion.TimesOutAt)
        {
            return suspicion.TimesOutAt;
        }

        // A reply may still be in our receive queue. The return of this heartbeat will show that the queue has been drained.
        if (echo.TakenUpTo < suspicion.TimesOutAt && !echo.IsUnderway(suspicion.TimesOutAt))
        {
            BeatToSelf();
        }

        return step.Now + options.HeartbeatEvery;
    }

    private void Ask(NodeId peer, Suspicion suspicion)
    {
        suspicion.Number = ++number;
        suspicion.AskedAt = suspicion.ProbedAt = step.Now;
        suspicion.Through = links.Ask(step.Now, peer, new Message.LivenessProbe(suspicion.Number), step);
    }

    /// <summary>On other nodes: notifies the master, once, when a peer's silence timeout expires.</summary>
    /// <returns>When to check it again.</returns>
    private Instant Miss(NodeId peer)
    {
        if (links.HeardAt(peer) is not { } heard)
        {
            return Instant.Never;
        }

        // Vectors hold whole milliseconds. Wait one more, so that the reported age is above the timeout.
        var missedAt = heard + links.TimingOf(peer).SilentAfter + TimeSpan.FromMilliseconds(1);
        if (step.Now < missedAt)
        {
            missed.Remove(peer);
            return missedAt;
        }

        if (missed.Add(peer))
        {
            SendVector();
        }

        return Instant.Never;
    }

    /// <param name="At">When the reply arrived, moved forward by our pauses since then.</param>
    /// <param name="ProbedAt">When the probe was really sent.</param>
    private readonly record struct Answer(Instant At, BootIdentity Boot, Instant ProbedAt);

    private sealed class Suspicion(TimeSpan probeWithin)
    {
        /// <summary>When the probe times out.</summary>
        public Instant TimesOutAt => AskedAt + probeWithin;

        public ulong Number { get; set; }

        /// <summary>When the last probe was sent, moved forward by our pauses so that they do not shorten the timeout.</summary>
        public Instant AskedAt { get; set; }

        /// <summary>When the last probe was really sent. A reply proves that the node was alive after this.</summary>
        public Instant ProbedAt { get; set; }

        public EquatableArray<NodeId> Through { get; set; }
    }
}
