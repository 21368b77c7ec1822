using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>M4, M7: who starts names the newest map of its log in its hello, committed or not; and runs with it, if a seat stands on it.</summary>
/// <remarks>Else voters whose disks have all forgotten what is committed refuse each other, or have no links, and so never find out.</remarks>
internal sealed class TopologiesOnDisk : IOracle
{
    private readonly ProcessTable<Starter> starters = new(static started => Read(started.State));

    public string Name => "S10";

    public Topic Sees => Topic.HelloDecided | Topic.Woke;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (starters.See(sighting) is not { Newest: { } newest } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Hello hello } } when !here.HasGreeted:
                here.HasGreeted = true;
                return hello.RelatedDigests.Append(hello.TopologyDigest).Contains(newest.Digest.ToString())
                    ? null
                    : $"M4: {sighting.Node} does not name the newest map of its log in its hello";
            // It takes that map when it wakes first.
            case Sighting.Took { Input: Input.Woke } when ++here.WakeCount == 2:
                return chronicle.Topologies.VersionAt(sighting.Node) < here.ProvenVersion
                    ? $"M7: {sighting.Node} starts without map version {here.ProvenVersion}, on which a seat of its log stands"
                    : null;
            default:
                return null;
        }
    }

    private static Starter Read(StoredState state)
    {
        var (before, newest, version, proven) = (default(Topology), default(Topology), 0L, 0L);
        foreach (var entry in (state.Snapshot?.Entries ?? []).Concat(state.Entries))
        {
            if (entry.Payload is EntryPayload.TopologyChanged change)
            {
                (before, newest, version) = (newest, TopologyHistory.Read(change.Text), change.Version);
            }
            else if (
                entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Seated, Changed.Node: var node }
                && before is not null
                && before.FindNode(node) is null
            )
            {
                proven = version;
            }
        }

        return new Starter(newest, proven);
    }

    /// <param name="Newest">Null: its log has no map.</param>
    private sealed record Starter(Topology? Newest, long ProvenVersion)
    {
        public bool HasGreeted { get; set; }

        public int WakeCount { get; set; }
    }
}
