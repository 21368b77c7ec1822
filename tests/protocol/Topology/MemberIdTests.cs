using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A new member inherits nothing from a removed one.</summary>
public class MemberIdTests : TopologyChangeFixture
{
    private static readonly NodeId Old = new(4);
    private static readonly AuditDetails Anna = new("anna", "repair", 1000);

    [Fact]
    public void NewName_IsRefusedTheRemovedId_AndHasNothingUnderTheIdThatIsOffered()
    {
        var (cluster, without) = WithoutItsLastMember();

        Apply(cluster, 0, without, With(cluster, Old.Value, "new"))
            .ShouldBe("id 4 belongs to the removed member n04; give new the unused id 5");
        Apply(cluster, 0, without, With(cluster, 5, "new")).ShouldBeEmpty();

        RecordsOf(cluster, new NodeId(5)).ShouldAllBe(has => !has);
        cluster.Status(0).Nodes.NameOf(Old).ShouldBe("n04");
    }

    [Fact]
    public void SameName_ReturnsOnlyUnderItsId_WithAllThatItHad()
    {
        var (cluster, without) = WithoutItsLastMember();

        Apply(cluster, 0, without, With(cluster, 5, "n04"))
            .ShouldBe("n04 cannot change its id from 4 to 5; keep the id 4");
        Apply(cluster, 0, without, With(cluster, Old.Value, "n04")).ShouldBeEmpty();

        var state = cluster.Status(0).State;
        state.FatalIncidentsOf(Old).ShouldNotBeEmpty();
        state.NotificationRules.IsInMaintenance(Old, 2000).ShouldBeTrue();
        state.Conditions.IsQuarantined(Old).ShouldBeTrue();
    }

    [Fact]
    public void RemovedMember_StaysQuarantined_UntilItIsReleased()
    {
        var (cluster, _) = WithoutItsLastMember();
        cluster.Run(3);
        cluster.Status(0).State.Conditions.IsQuarantined(Old).ShouldBeTrue();

        Ask(cluster, 0, new EntryPayload.OrderRequested(new Order.Release(Anna) { Id = 3, Nodes = [Old] }, default));

        cluster.RunUntil(() => !cluster.Status(0).State.Conditions.IsQuarantined(Old), 5).ShouldBeTrue();
    }

    [Fact]
    public void Ids_ThatHaveAllBeenUsed_AreRefusedWithTheWayOut()
    {
        var cluster = new MiniCluster(5, 3);
        var now = cluster.TopologyOf([0, 1, 2, 3], [0, 1, 2]);
        EquatableArray<FormerNode> former =
        [
            .. Enumerable.Range(4, 28).Select(id => new FormerNode(new(id), $"old{id}")),
        ];

        MemberIds
            .WhyNot(now, former, With(cluster, 4, "new"))
            .ShouldBe($"id 4 belongs to the removed member old4; {MemberIds.NoneLeft}");
        MemberIds.WhyNot(now, former, With(cluster, 4, "old4")).ShouldBeNull();
    }

    [Theory]
    [InlineData(new int[0], 0)]
    [InlineData(new[] { 0, 2 }, 3)]
    [InlineData(new[] { 0, 2, 31 }, 1)]
    public void Unused_FillsGapsLast(int[] used, int expected) => MemberIds.Unused(used).ShouldBe(expected);

    private static Topology With(MiniCluster cluster, int id, string name)
    {
        var topology = cluster.TopologyOf([0, 1, 2, 3, id], [0, 1, 2]);
        return Topology.Create(
            "mini",
            [.. topology.Nodes.SkipLast(1), topology.Nodes[^1] with { Name = name }],
            topology.ControlGroup
        );
    }

    private static bool[] RecordsOf(MiniCluster cluster, NodeId node)
    {
        var state = cluster.Status(0).State;
        return
        [
            state.FatalIncidentsOf(node).Any(),
            state.Conditions.LastQuarantineOf(node) is not null,
            state.Agents.LabelsOf(node).Count > 0,
            state.NotificationRules.IsInMaintenance(node, 2000),
            state.Proofs.Find(node, AccessKind.Bmc, "bmc") is not null,
        ];
    }

    private (MiniCluster Cluster, Topology Without) WithoutItsLastMember()
    {
        var cluster = Joined(5, 3);
        EntryPayload[] requests =
        [
            new EntryPayload.OrderRequested(new Order.Quarantine("bad DIMM", Anna) { Id = 1, Nodes = [Old] }, default),
            new EntryPayload.OrderRequested(
                new Order.Label([new("gpu", "a")], [], Anna) { Id = 2, Nodes = [Old] },
                default
            ),
            new EntryPayload.Muted(Old, [], 1_000_000, true, Anna),
            new EntryPayload.AccessChecked(Old, new(AccessKind.Bmc, "bmc", ProofState.Verified, "its GUID"), default),
        ];
        foreach (var request in requests)
        {
            var asked = Ask(cluster, 0, request);
            cluster.RunUntil(() => Answer(cluster, asked) is not null, 5).ShouldBeTrue();
            Answer(cluster, asked).ShouldBe("");
        }

        cluster.Give(3, new Input.Raised(cluster.Panic(Old.Value, 3), null));
        cluster.RunUntil(() => RecordsOf(cluster, Old).All(has => has), 5).ShouldBeTrue();
        var without = cluster.TopologyOf([0, 1, 2, 3], [0, 1, 2]);
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        return (cluster, without);
    }
}
