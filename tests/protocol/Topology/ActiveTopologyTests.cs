using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Which map a node starts with, and whose it takes for one of this cluster (protocol.md 15).</summary>
public class ActiveTopologyTests
{
    private readonly MiniCluster cluster = new(4, 3);

    // The others may run with the map that removed it, and know no other.
    [Fact]
    public void NodeThatTheLedgersTopologyHasNot_GoesByItsFile_AndKnowsTheOther()
    {
        var activeTopology = new ActiveTopology(new NodeId(3), cluster.Topology);
        var without = cluster.TopologyOf([0, 1, 2]);
        var change = new EntryPayload.TopologyChanged(
            1,
            [cluster.Topology.Digest.ToString()],
            TopologyFile.Write(without),
            [],
            new AuditDetails("anna", "", 0)
        );
        var record = TopologyRecord.Empty.Apply(new Entry(new LogIndex(5), new Term(1), change));
        activeTopology.Begin(record, [], hasVote: false).ShouldBe(TopologyFileStatus.Removed);
        activeTopology.Topology.ShouldBe(cluster.Topology);
        activeTopology.Kin.ShouldBe([cluster.Topology.Digest.ToString(), without.Digest.ToString()]);
    }
}
