using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The newest wishes that this node has refused as master. A wish comes in copies, and the reason may have passed by the next (S10).</summary>
internal sealed class RefusedProposals
{
    private const int RefusalsMax = 1024;

    private readonly Dictionary<(Term, NodeId, ulong), MasterReply> reasons = [];
    private readonly Queue<(Term, NodeId, ulong)> oldestFirst = new();

    /// <summary>Judges a wish, unless a copy of it was refused in this term.</summary>
    public MasterReply Judge(Term term, NodeId asker, ulong nonce, Func<MasterReply> judge)
    {
        var name = (term, asker, nonce);
        if (reasons.TryGetValue(name, out var earlier))
        {
            return earlier;
        }

        var reason = judge();
        if (reason.IsRefused)
        {
            reasons.Add(name, reason);
            oldestFirst.Enqueue(name);
            if (oldestFirst.Count > RefusalsMax)
            {
                reasons.Remove(oldestFirst.Dequeue());
            }
        }

        return reason;
    }
}
