using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Asks through the store (etcd) whether nodes that are silent on the links are alive, and answers such questions from others.
/// Both a question and an answer are a <see cref="StoreSignal"/>, which a node writes to the store and all nodes watch.</summary>
/// <remarks>The wait for an answer starts when the question is committed, and ends with a read of the store. An unavailable store, a broken
/// watch or a pause of this process therefore cannot make another node look absent.</remarks>
internal sealed class RollCall(NodeId self, ProtocolOptions options, StepContext step, StoreSession session)
{
    /// <summary>The nodes to ask in the next round.</summary>
    private readonly SortedSet<NodeId> wanted = [];
    private readonly Dictionary<NodeId, Instant> signalledAt = [];

    /// <summary>When each node was last asked a question that it did not answer.</summary>
    private readonly Dictionary<NodeId, Instant> askedInVainAt = [];
    private Round? round;

    /// <summary>Another node has asked for a signal from this one.</summary>
    private bool owesAnswer;

    /// <summary>A read that is sent at or after this instant ends the current round.</summary>
    public Instant ReadAt => round?.EndsAt ?? Instant.Never;

    /// <summary>True if the node left a question unanswered that was asked after <c>heardAt</c>. Otherwise queues a question if one is
    /// needed.</summary>
    /// <param name="answerLasts">After an answer, the node is not asked again for this long.</param>
    public bool IsAbsent(NodeId node, Instant heardAt, TimeSpan answerLasts)
    {
        Instant? answeredAt = signalledAt.TryGetValue(node, out var at) ? at : null;
        if (askedInVainAt.TryGetValue(node, out var askedAt) && askedAt > heardAt && !(answeredAt >= askedAt))
        {
            return true;
        }

        if (!(step.Now - answeredAt < answerLasts) && round?.Asks.Contains(node) != true)
        {
            wanted.Add(node);
        }

        return false;
    }

    /// <summary>Drops this node's questions and their results.</summary>
    public void Cancel()
    {
        wanted.Clear();
        askedInVainAt.Clear();
        round = null;
    }

    /// <summary>Writes one signal, which both asks our queued questions and answers those of other nodes.</summary>
    public void Flush(bool maySignal, StoreCandidates candidates)
    {
        owesAnswer &= maySignal;
        var asks = maySignal && round is null && wanted.Count > 0;
        if (!session.ShouldSend(StoreOperation.Signal, asks || owesAnswer))
        {
            return;
        }

        EquatableArray<NodeId> nodes = asks ? [.. wanted] : [];
        session.Send(new StoreRequest.Signal(new StoreSignal(self, nodes, candidates.Reach)));
        owesAnswer = false;
        if (asks)
        {
            round = new Round(nodes, step.Now);
            wanted.Clear();
        }
    }

    public void OnSignal(StoreSignal signal)
    {
        if (signal.Node != self)
        {
            signalledAt[signal.Node] = step.Now;
            wanted.Remove(signal.Node);
            owesAnswer |= signal.Asks.Contains(self);
        }
        else if (round is { EndsAt: null } && round.Asks == signal.Asks)
        {
            // Our question is committed, so start the wait. Extend it if the write was slow, because the answer will be slow too.
            var took = Instant.Min(step.Now, round.AskedAt + StoreSession.BackOffMax) - round.AskedAt;
            round = round with
            {
                Revision = signal.Revision,
                EndsAt = step.Now + (options.ElectionTimeoutMin / 2) + (took * 2),
            };
        }
    }

    /// <summary>Repeats a question that is not known to be committed. Any other failed signal may have been an answer, so that is owed
    /// again.</summary>
    public void OnSignalFailed()
    {
        if (round is { EndsAt: null })
        {
            wanted.UnionWith(round.Asks);
            round = null;
        }
        else
        {
            owesAnswer = true;
        }
    }

    public void OnRead(Instant sentAt, EquatableArray<StoreSignal> signals)
    {
        if (round is not { } ended || sentAt < ReadAt)
        {
            return;
        }

        round = null;
        foreach (var node in ended.Asks)
        {
            var hasAnswered = signals.Any(signal => signal.Node == node && signal.Revision > ended.Revision);
            (hasAnswered ? signalledAt : askedInVainAt)[node] = ended.AskedAt;
        }
    }

    /// <summary>One question to several nodes. Once it is committed, it has a revision and an end, and signals of a later revision answer
    /// it.</summary>
    private sealed record Round(
        EquatableArray<NodeId> Asks,
        Instant AskedAt,
        long Revision = 0,
        Instant? EndsAt = null
    );
}
