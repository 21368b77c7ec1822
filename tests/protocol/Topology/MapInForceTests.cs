using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Which map a node starts with, and whose it takes for one of this cluster (protocol.md 15).</summary>
public class MapInForceTests
{
    private readonly MiniCluster cluster = new(4, 3);

    // The others may run with the map that removed it, and know no other.
    [Fact]
    public void NodeThatTheLedgersMapHasNot_GoesByItsFile_AndKnowsTheOther()
    {
        var map = new MapInForce(new NodeId(3), cluster.Topology);
        var without = cluster.MapOf([0, 1, 2]);
        var change = new EntryPayload.MapChanged(
            1,
            [cluster.Topology.Digest.ToString()],
            TopologyFile.Write(without),
            [],
            new Warrant("anna", "", 0)
        );
        var record = MapRecord.Empty.Apply(new Entry(new LogIndex(5), new Term(1), change));
        map.Begin(record, [], hasSeat: false).ShouldBe(FileStanding.Removed);
        map.Topology.ShouldBe(cluster.Topology);
        map.Kin.ShouldBe([cluster.Topology.Digest.ToString(), without.Digest.ToString()]);
    }
}
