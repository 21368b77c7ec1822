using ClusterRas.Node.Inventory;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class InventoryPlanTests
{
    private static readonly Warrant Anna = new("anna", "", 1);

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
    public void KnownNodes_GetTheListedLabels_AndKeepTheirOthers()
    {
        site.Known.Log(
            new EntryPayload.NodesLabelled(KnownSite.Agents(1, 2), [new("gpu", "a"), new("rack", "r0")], Anna)
        );
        var nodes = InventoryFile.Read("cn1 labels=rack=r1\ncn2 labels=rack=r0\ncn3\ncn4 labels=rack=r1");

        var entry = InventoryPlan.Labels(site.Status().Nodes, nodes, Anna).ShouldHaveSingleItem();

        entry.ShouldBe(new(KnownSite.Agents(1, 1), [new("gpu", "a"), new("rack", "r1")], Anna));
    }

    [Fact]
    public void Import_UndoesNoRemoval_AndNoChangeOfLabels()
    {
        site.Known.Log(new EntryPayload.NodesLabelled(KnownSite.Agents(1, 1), [], Anna));
        site.Known.Log(new EntryPayload.AgentsRemoved(KnownSite.Agents(2, 2), Anna));
        var nodes = InventoryFile.Read("cn1 labels=rack=r1\ncn2\ncn3 labels=rack=r1\ncn4");

        InventoryPlan.Untouched(site.Status().Nodes, nodes).Select(node => node.Name).ShouldBe(["cn3", "cn4"]);
    }
}
