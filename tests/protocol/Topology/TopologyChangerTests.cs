using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When a master takes a wish for another map, and what it says where it does not (M2).</summary>
public class TopologyChangerTests
{
    private static readonly MiniCluster Nodes = new(5, 1, dies: 1);

    private readonly RaftFixture fixture = new();
    private readonly TopologyChanger changer;

    public TopologyChangerTests()
    {
        var activeTopology = new ActiveTopology(new NodeId(0), Nodes.Topology);
        changer = new TopologyChanger(
            activeTopology,
            fixture.Raft,
            new StateVersions(),
            new VoterTopologyRules(activeTopology, fixture.Raft, fixture.Links)
        );
        fixture.IsElected();
        fixture.Has(1, 6);
        fixture.Has(2, 6);
    }

    private string Proposals(params string[] ancestors) => Proposals(0, ancestors);

    private string Proposals(int length, params string[] ancestors)
    {
        var next = TopologyFile.Write(Nodes.TopologyOf(Enumerable.Range(0, 4))).PadRight(length);
        var proposal = new EntryPayload.TopologyChanged(0, [.. ancestors], next, [], new AuditDetails("anna", "", 0));
        var answer = "";
        fixture.Does(0, () => answer = changer.OnProposal(proposal).Refusal);
        return answer;
    }

    [Fact]
    public void Topology_ThatWasMadeForAnother_IsRefused_AndThatOneNamed()
    {
        Proposals().ShouldStartWith("the change is based on topology (none)");
        Proposals("0123456789abcdef").ShouldStartWith("the change is based on topology 0123456789ab,");
        Proposals(Nodes.Topology.Digest.ToString()).ShouldBeEmpty();
    }

    [Fact]
    public void Topology_OfMoreThanSoManyCharacters_IsRefused()
    {
        var parent = Nodes.Topology.Digest.ToString();
        Proposals(TopologyRecord.TextLengthMax + 1, parent).ShouldStartWith("the topology has 131073 characters");
        Proposals(TopologyRecord.TextLengthMax, parent).ShouldBeEmpty();
    }

    [Fact]
    public void Topology_RequestedWhileTheGroupChanges_IsToWait()
    {
        var voter = RaftFixture.Voter(3);
        fixture.Does(0, () =>
            fixture.Raft.ChangeGroup([.. fixture.Voters, voter], voter, GroupCause.Seated).ShouldBeTrue()
        );
        Proposals(Nodes.Topology.Digest.ToString()).ShouldStartWith("a voter change is in progress");
    }
}
