using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Asks through the store whether nodes that are missed on the links are alive, and answers such questions.</summary>
/// <remarks>The wait starts when the question is committed and ends with a read. So neither an unavailable store, nor this
/// node's broken watch, nor its own pause makes another node look absent.</remarks>
internal sealed class RollCall(NodeId self, ProtocolOptions options, StepContext step, StoreSession session)
{
    private readonly SortedSet<NodeId> wanted = [];
    private readonly Dictionary<NodeId, Instant> signalledAt = [];
    private readonly Dictionary<NodeId, Instant> askedInVainAt = [];
    private Round? round;
    private bool owesAnswer;

    /// <summary>From when a read would end the current round.</summary>
    public Instant ReadAt => round?.EndsAt ?? Instant.Never;

    /// <summary>True if the node did not answer a question asked after its last sign of life. Otherwise it is asked.</summary>
    /// <param name="answerLasts">It is not asked again for so long after an answer.</param>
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
            // A store that was slow for the question is slow for the answer.
            var took = Instant.Min(step.Now, round.AskedAt + StoreSession.BackOffMax) - round.AskedAt;
            round = round with
            {
                Revision = signal.Revision,
                EndsAt = step.Now + (options.ElectionTimeoutMin / 2) + (took * 2),
            };
        }
    }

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

    private sealed record Round(
        EquatableArray<NodeId> Asks,
        Instant AskedAt,
        long Revision = 0,
        Instant? EndsAt = null
    );
}
