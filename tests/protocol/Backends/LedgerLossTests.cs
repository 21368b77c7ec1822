using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>B8: a lost ledger is never a first start.</summary>
public sealed class LedgerLossTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void AllLedgersDamaged_ServersWaitUntilOrderedToStartEmpty(int nodes)
    {
        int[] all = [.. Enumerable.Range(0, nodes)];
        var cluster = Stopped(nodes, damaged: all);
        Run(cluster, all);
        ShouldWait(cluster, lost: all, unreachable: []);
        cluster.Of<Effect.Note>(0).ShouldContain(note => note.Diagnostic is DiagnosticEvent.FirstStartWaits);

        Order(cluster, startsEmpty: false).ShouldContain("not a new cluster");
        Order(cluster, startsEmpty: true).ShouldBe("");
        cluster.RunUntil(() => all.All(node => cluster.Status(node).Master is not null)).ShouldBeTrue();
        cluster.Status(0).LedgerLoss.ShouldBeNull();
        var state = cluster.Status(0).State;
        (state.LostHistory.IsLost(1_000_000), state.LostHistory.IsUnconfirmed).ShouldBe((true, false));
        state.Audit.Entries.ShouldHaveSingleItem().ShouldBe(state.BootstrapEntry);
        Order(cluster, startsEmpty: true).ShouldContain("already belongs");
    }

    [Fact]
    public void FirstControlNodeIsNew_APeersLossHoldsItBack()
    {
        var cluster = Stopped(3, damaged: [2]);
        cluster.Wipe(0);
        cluster.Wipe(1);
        Run(cluster, [0, 1, 2]);
        ShouldWait(cluster, lost: [2], unreachable: []);

        cluster.Stop(2);
        cluster.Run(5);
        Order(cluster, startsEmpty: false, 2).ShouldContain("not a new cluster");
    }

    [Fact]
    public void ControlNodesDamaged_TheyWaitForTheServerThatHasTheLedger()
    {
        var cluster = Stopped(4, damaged: [0, 1, 2]);
        Run(cluster, [0, 1, 2]);
        ShouldWait(cluster, lost: [0, 1, 2], unreachable: [3]);
        Order(cluster, startsEmpty: true).ShouldContain("may still have the ledger: n03");
        Order(cluster, startsEmpty: true, 2, 3).ShouldContain("reachable: n02");

        Run(cluster, [3]);
        cluster.Status(0).Cluster.ShouldBe(cluster.Disks[3].State.HardState.Cluster);
        cluster.Status(0).LedgerLoss.ShouldBeNull();
        cluster.Running.ShouldAllBe(node => cluster.Status(node).Master == null);
    }

    [Fact]
    public void StartEmpty_WithoutAServerThatIsGone_Bootstraps()
    {
        var cluster = Stopped(4, damaged: [0, 1, 2]);
        Run(cluster, [0, 1, 2]);
        Order(cluster, startsEmpty: true, 3).ShouldBe("");
    }

    [Fact]
    public void OneLedgerDamaged_ItIsCopiedFromThePeers()
    {
        var cluster = Stopped(3, damaged: [0]);
        Run(cluster, [0, 1, 2]);
        cluster.Status(cluster.Master).Voters.ShouldContain(new Voter(new NodeId(0), cluster.Disks[0].Id));
    }

    private static MiniCluster Stopped(int nodes, int[] damaged)
    {
        var cluster = new MiniCluster(nodes, Math.Min(nodes, 3));
        cluster.Run(3);
        cluster.Status(nodes - 1).Master.ShouldNotBeNull();
        Array.ForEach([.. cluster.Running], node => cluster.Stop(node));
        Array.ForEach(damaged, cluster.Damage);
        cluster.Run(1);
        cluster.Effects.Clear();
        return cluster;
    }

    private static void Run(MiniCluster cluster, int[] nodes)
    {
        Array.ForEach(nodes, cluster.Start);
        cluster.Run(10);
    }

    private static void ShouldWait(MiniCluster cluster, int[] lost, int[] unreachable)
    {
        foreach (var status in cluster.Running.Select(cluster.Status))
        {
            status.Cluster.IsNone.ShouldBeTrue();
            status.LedgerLoss.ShouldBe(new(Ids(lost), Ids(unreachable)));
        }
    }

    private static string Order(MiniCluster cluster, bool startsEmpty, params int[] without)
    {
        cluster.Effects.Clear();
        var audit = new AuditDetails("anna", "no backup", 0);
        cluster.Give(0, new Input.BootstrapOrdered(7, Ids(without), audit) { StartsEmpty = startsEmpty });
        cluster.RunUntil(() => cluster.Of<Effect.Granted>().Any()).ShouldBeTrue();
        return cluster.Of<Effect.Granted>().Single().Refusal;
    }

    private static EquatableArray<NodeId> Ids(int[] nodes) => [.. nodes.Select(static node => new NodeId(node))];
}
