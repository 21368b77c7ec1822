using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When a master takes a wish for another map, and what it says where it does not (M2).</summary>
public class MapDeskTests
{
    private static readonly MiniCluster Nodes = new(5, 1, dies: 1);

    private readonly RaftBed bed = new();
    private readonly MapDesk desk;

    public MapDeskTests()
    {
        var map = new MapInForce(new NodeId(0), Nodes.Topology);
        desk = new MapDesk(map, bed.Raft, new ClusterState(), new VoterTopologyRules(map, bed.Raft, bed.Links));
        bed.IsElected();
        bed.Has(1, 6);
        bed.Has(2, 6);
    }

    private string Wishes(params string[] ancestors) => Wishes(0, ancestors);

    private string Wishes(int length, params string[] ancestors)
    {
        var next = TopologyFile.Write(Nodes.MapOf(Enumerable.Range(0, 4))).PadRight(length);
        var wish = new EntryPayload.MapChanged(0, [.. ancestors], next, [], new Warrant("anna", "", 0));
        var answer = "";
        bed.Does(0, () => answer = desk.OnWish(wish).Refusal);
        return answer;
    }

    [Fact]
    public void Map_ThatWasMadeForAnother_IsRefused_AndThatOneNamed()
    {
        Wishes().ShouldStartWith("the change is based on topology (none)");
        Wishes("0123456789abcdef").ShouldStartWith("the change is based on topology 0123456789ab,");
        Wishes(Nodes.Topology.Digest.ToString()).ShouldBeEmpty();
    }

    [Fact]
    public void Map_OfMoreThanSoManyCharacters_IsRefused()
    {
        var parent = Nodes.Topology.Digest.ToString();
        Wishes(MapRecord.TextLengthMax + 1, parent).ShouldStartWith("the topology has 131073 characters");
        Wishes(MapRecord.TextLengthMax, parent).ShouldBeEmpty();
    }

    [Fact]
    public void Map_WishedWhileTheGroupChanges_IsToWait()
    {
        var seat = RaftBed.Seat(3);
        bed.Does(0, () => bed.Raft.ChangeGroup([.. bed.Voters, seat], seat, GroupCause.Seated).ShouldBeTrue());
        Wishes(Nodes.Topology.Digest.ToString()).ShouldStartWith("a voter change is in progress");
    }
}
