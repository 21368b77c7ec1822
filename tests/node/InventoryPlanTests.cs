using ClusterRas.Node.Inventory;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class InventoryPlanTests
{
    private static readonly AuditDetails Anna = new("anna", "", 1);

    private readonly KnownSite site = new(3);

    [Fact]
    public void LargestSite_IsDeclaredInEntriesThatFitEtcd()
    {
        var lines = Enumerable.Range(1, 20_000).Select(number => $"cn{number}=10.1.0.1 labels=rack=r{number / 40}");

        var entries = InventoryPlan.Declarations(
            site.Status().Nodes,
            InventoryFile.Read(string.Join('\n', lines)),
            Anna
        );

        entries.Sum(entry => entry.Nodes.Count).ShouldBe(19_997);
        entries.Count.ShouldBeLessThan(20);
        entries.ShouldAllBe(entry => EntrySize.BytesAtMost(entry) < 256 * 1024);
    }

    [Fact]
    public void KnownNodes_GetAnOrderWithOnlyTheListedLabels()
    {
        site.Known.Log(
            new EntryPayload.NodesLabelled(KnownSite.Agents(1, 2), [new("gpu", "a"), new("rack", "r0")], Anna)
        );
        var nodes = InventoryFile.Read("cn1 labels=rack=r1\ncn2 labels=rack=r0\ncn3\ncn4 labels=rack=r1");

        var order = InventoryPlan.Labels(site.Status().Nodes, nodes, Anna).ShouldHaveSingleItem();

        order.ShouldBe(new Order.Label([new("rack", "r1")], [], Anna) { Nodes = KnownSite.Agents(1, 1) });
    }

    [Theory]
    [InlineData("cn20=10.1.0.2:7500", "cn20 and cn2 would both have the address 10.1.0.2")]
    [InlineData("cn20=10.2.0.4", "cn20 and cn4 would both have the address 10.2.0.4")]
    [InlineData("cn20=10.2.0.4 cn4", "cn20 and cn4 would both have the address 10.2.0.4")]
    [InlineData("cn4=10.1.0.1", "cn4 and cn1 would both have the address 10.1.0.1")]
    [InlineData("cn20=10.2.0.9 cn21=10.2.0.9", "cn21 and cn20 would both have the address 10.2.0.9")]
    [InlineData("cn4=10.2.0.5 cn5=10.2.0.4", null)]
    [InlineData("cn1=10.1.0.2 cn4=10.2.0.4 cn20", null)]
    public void AddressOfAnotherNode_IsAConflict(string nodes, string? conflict) =>
        InventoryPlan.Conflict(WithDeclared(), InventoryFile.Read(nodes.Replace(' ', '\n'))).ShouldBe(conflict);

    [Fact]
    public void Addresses_AreCorrectedOnlyBeforeTheJoin()
    {
        var known = WithDeclared();
        var nodes = InventoryFile.Read("cn7=10.3.0.7\ncn1=10.3.0.1\ncn2=10.1.0.2\ncn4=10.3.0.4\ncn5=10.3.0.5\ncn6");

        InventoryPlan
            .Corrections(known, nodes, Anna)
            .Select(entry =>
                string.Join(
                    ' ',
                    entry
                        .Ids()
                        .Select(known.NameOf)
                        .Zip(entry.Nodes, (name, node) => $"{name}={node.Addresses[0].Host}")
                )
            )
            .ShouldBe(["cn4=10.3.0.4 cn5=10.3.0.5", "cn7=10.3.0.7"]);
        InventoryPlan.JoinedElsewhere(known, nodes).ShouldBe(["cn1"]);
    }

    [Fact]
    public void Import_UndoesNoRemoval_AndNoChangeOfLabels()
    {
        site.Known.Log(new EntryPayload.NodesLabelled(KnownSite.Agents(1, 1), [], Anna));
        site.Known.Log(new EntryPayload.AgentsRemoved(KnownSite.Agents(2, 2), Anna));
        var nodes = InventoryFile.Read("cn1 labels=rack=r1\ncn2\ncn3 labels=rack=r1\ncn4");

        InventoryPlan.Untouched(site.Status().Nodes, nodes).Select(node => node.Name).ShouldBe(["cn3", "cn4"]);
    }

    private SiteDirectory WithDeclared()
    {
        var nodes = InventoryFile.Read("cn4=10.2.0.4\ncn5=10.2.0.5\ncn6=10.2.0.6\ncn7");
        site.Known.Log(new EntryPayload.NodesDeclared(KnownSite.Agent(4), [.. nodes], Anna));
        return site.Status().Nodes;
    }
}
