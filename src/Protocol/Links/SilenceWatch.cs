using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Whom this node misses, and what it does about it before anybody is called silent (protocol.md 10).</summary>
/// <remarks>The master suspects, and asks the suspect through peers and over every rail whether it lives. Everybody else tells the
/// master at once whom it misses, instead of with its next beat.</remarks>
/// <param name="process">A number that no other process has: what the one before has asked may be answered yet.</param>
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
    private readonly HashSet<NodeId> missed = [];
    private ulong number = process;
    private bool wasMaster;

    /// <summary>This node is master, and what it says stands.</summary>
    public required Func<bool> IsMaster { get; init; }

    /// <summary>The log has an open claim that this node is silent.</summary>
    public required Func<NodeId, bool> IsKnown { get; init; }

    /// <inheritdoc cref="BackendContext.ProbeGrace"/>
    public required Func<NodeId, TimeSpan> ProbeGrace { get; init; }

    /// <summary>Tells the master now whom this node hears.</summary>
    public required Action SendVector { get; init; }

    /// <summary>Sends a heartbeat to this node itself.</summary>
    public required Action BeatToSelf { get; init; }

    public Instant NextWake { get; private set; } = step.Now;

    /// <summary>The last frame of a node, or its answer to a probe, whatever way that came; its link's or this process's beginning if there is none.</summary>
    public Instant SignOf(NodeId node)
    {
        var heard = links.HeardAt(node) ?? Instant.Max(startedAt, links.AddedAt(node));
        return answers.TryGetValue(node, out var answer) ? Instant.Max(heard, answer.At) : heard;
    }

    /// <summary>A node has given a sign within its silence time.</summary>
    public bool HasSignOf(NodeId node) => step.Now - SignOf(node) <= links.TimingOf(node).SilentAfter;

    /// <summary>When the last probe that a node has answered in this life left: it lived after that; null: none.</summary>
    public Instant? AnswerOf(NodeId node, BootIdentity boot) =>
        answers.TryGetValue(node, out var answer) && answer.Boot == boot ? answer.ProbedAt : null;

    /// <summary>Who was asked for this node; empty: nobody could be, or it is not suspected.</summary>
    public EquatableArray<NodeId> AskedFor(NodeId node) =>
        suspicions.TryGetValue(node, out var suspicion) ? suspicion.Through : default;

    /// <summary>It was asked, had its time to answer, and what had come here by then has been taken.</summary>
    public bool WasAskedInVain(NodeId node) =>
        suspicions.TryGetValue(node, out var suspicion)
        && suspicion.TimesOutAt <= step.Now
        && echo.TakenUpTo >= suspicion.TimesOutAt;

    /// <summary>Suspects on whom the log has nothing yet and of whom only the others' word is missing.</summary>
    public NodeId[] Overdue()
    {
        // Asked for with each heartbeat, and a dead node is a suspect for as long as it is dead: nothing is allocated for that one.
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

    /// <summary>Looks who is missed; does nothing before it is time.</summary>
    public void Wake()
    {
        // A new master is ready only when its first entry is committed, and has whom it misses to ask then.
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

    /// <summary>There are other links now. Whoever has none is not listened for, and so not silent, whatever he was asked.</summary>
    public void Follow()
    {
        foreach (var node in suspicions.Keys.Except(links.Peers).ToArray())
        {
            suspicions.Remove(node);
        }
    }

    /// <summary>Another master: what it knows of us is as old as our last beat.</summary>
    public void OnMasterChanged()
    {
        missed.Clear();
        NextWake = step.Now;
    }

    /// <summary>A suspect has answered.</summary>
    /// <param name="via">From whom the frame came.</param>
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

    /// <summary>Time in which this process did not run, or did not take what had come, is charged to nobody.</summary>
    /// <param name="takenUpTo">What had come before this has been taken all the same: who was given up by then had its time.</param>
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

    /// <returns>When to look again.</returns>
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
            // Somebody hears it. It may answer through that one, and else the old question is no proof once nobody does.
            Ask(peer, suspicion);
        }

        if (step.Now < suspicion.TimesOutAt)
        {
            return suspicion.TimesOutAt;
        }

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

    /// <returns>When to look again.</returns>
    private Instant Miss(NodeId peer)
    {
        if (links.HeardAt(peer) is not { } heard)
        {
            return Instant.Never;
        }

        // Vectors count whole milliseconds.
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

    /// <summary>A probe was answered.</summary>
    /// <param name="At">When the answer came; what this process slept since is not counted.</param>
    /// <param name="ProbedAt">When the probe left, by the clock.</param>
    private readonly record struct Answer(Instant At, BootIdentity Boot, Instant ProbedAt);

    private sealed class Suspicion(TimeSpan probeWithin)
    {
        /// <summary>When it has had its time to answer.</summary>
        public Instant TimesOutAt => AskedAt + probeWithin;

        public ulong Number { get; set; }

        /// <summary>When it was asked last; moved by what this process has slept since, which is not charged to it.</summary>
        public Instant AskedAt { get; set; }

        /// <summary>The same by the clock: whoever answers lived after that.</summary>
        public Instant ProbedAt { get; set; }

        public EquatableArray<NodeId> Through { get; set; }
    }
}
