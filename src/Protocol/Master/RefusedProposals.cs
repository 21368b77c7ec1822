using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Remembers the requests that this master has recently refused, so that it also refuses their copies (S10).</summary>
/// <remarks>
/// A request is sent several times. If the obstacle went away between two copies, a change would be made after the operator had seen it
/// refused.
/// </remarks>
internal sealed class RefusedProposals
{
    private const int RefusalsMax = 1024;

    private readonly Dictionary<(Term, NodeId, ulong), MasterReply> reasons = [];
    private readonly Queue<(Term, NodeId, ulong)> oldestFirst = new();

    /// <summary>Judges a request, unless a copy of it was refused in this term.</summary>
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
