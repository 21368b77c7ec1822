using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The evidence on which the master declared a node unresponsive.</summary>
/// <param name="Asked">The peers through which the master probed the node without getting an answer.</param>
/// <param name="Contacts">When each observer last heard the node, on each rail.</param>
public sealed record SilenceRecord(LogIndex Index, EquatableArray<NodeId> Asked, EquatableArray<LastContact> Contacts)
{
    /// <summary>The most recent contact; null if no observer had heard the node since its own rasd started.</summary>
    public LastContact? Last
    {
        get
        {
            LastContact? last = null;
            foreach (var contact in Contacts.AsSpan())
            {
                if (contact.AgoMs is { } ago && !(last?.AgoMs <= ago))
                {
                    last = contact;
                }
            }

            return last;
        }
    }
}
