using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: a master appends the loss of a disk once, however long that waits for its commit.</summary>
internal sealed class LossesToldOnce : IOracle
{
    private readonly Dictionary<(Term Term, NodeId Node, DiskId Disk), LogIndex> told = [];

    public string Name => "S12";

    public Topic Sees => Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is not Sighting.Decided { Effect: Effect.Persist persist })
        {
            return null;
        }

        foreach (var entry in persist.Write.Append)
        {
            if (
                entry.Payload is EntryPayload.DiskLost lost
                && !told.TryAdd((entry.Term, lost.Node, lost.Old), entry.Index)
                && told[(entry.Term, lost.Node, lost.Old)] is var first
                && first != entry.Index
                && chronicle.Log.Find(first)?.Term != entry.Term
            )
            {
                return $"entry {entry.Index} tells that the disk of {lost.Node} is lost, while entry {first} of the same term waits to tell that";
            }
        }

        return null;
    }
}
