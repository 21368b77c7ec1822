using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What stands behind the word "silent" of an incident.</summary>
/// <param name="Index">Its entry.</param>
/// <param name="Asked">Peers through whom the node was asked in vain whether it lives.</param>
/// <param name="Contacts">Who had heard it last, over which rail.</param>
public sealed record SilenceRecord(LogIndex Index, EquatableArray<NodeId> Asked, EquatableArray<LastContact> Contacts)
{
    /// <summary>The latest of them all; null: nobody had heard it in this process.</summary>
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
