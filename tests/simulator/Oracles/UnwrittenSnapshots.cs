using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: a node whose disk takes nothing takes few snapshots of its master. Each is held whole until it is written.</summary>
internal sealed class UnwrittenSnapshots : IOracle
{
    private const int WaitingMax = 8;

    private readonly ProcessTable<Queue<LogIndex>> waiting = new(static _ => new());

    public string Name => "S12";

    public Topic Sees => Topic.Commit | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (waiting.See(sighting), sighting)
        {
            case ({ } here, Sighting.Stored { Write.Snapshot.LastIndex: var written }):
                while (here.TryPeek(out var oldest) && oldest.CompareTo(written) <= 0)
                {
                    here.Dequeue();
                }

                return null;
            case ({ } here, Sighting.Decided { Effect: Effect.Restored restored }):
                here.Enqueue(restored.Snapshot.LastIndex);
                return here.Count > WaitingMax
                    ? $"{sighting.Node} holds {here.Count} snapshots that wait for its disk"
                    : null;
            default:
                return null;
        }
    }
}
