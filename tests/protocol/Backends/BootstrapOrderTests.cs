using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>B3: an operator has the cluster founded although control nodes are missing.</summary>
public sealed class BootstrapOrderTests
{
    private const ulong Nonce = 77;
    private static readonly AuditDetails Anna = new("anna", "n02 has no power supply", 0);

    [Fact]
    public void Order_OneControlNodeMissing_BootstrapsWithoutItAndPromotesAnotherNode()
    {
        var cluster = Waiting(5, 3, 2);
        Order(cluster, 0, 2);
        cluster.RunUntil(() => Answer(cluster) == "", 2).ShouldBeTrue();
        cluster.RunUntil(() => Voters(cluster) is [0, 1, 3 or 4], 5).ShouldBeTrue();
        cluster.Give(1, new Input.Raised(cluster.Panic(2, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(1).Any(), 2).ShouldBeTrue();
        cluster
            .Status(4)
            .State.Audit.Entries[0]
            .Payload.ShouldBeOfType<EntryPayload.Bootstrapped>()
            .Audit.ShouldBe(Anna);
        cluster.Status(0).FirstStartWaits.ShouldBeNull();
        cluster.Of<Effect.Granted>().ShouldHaveSingleItem();
    }

    [Fact]
    public void Order_TheMissingNodeComesLater_ItFollowsAndIsGivenAVote()
    {
        var cluster = Waiting(3, 3, 2);
        Order(cluster, 0, 2);
        cluster.RunUntil(() => Answer(cluster) == "" && Voters(cluster) is [0, 1], 5).ShouldBeTrue();
        cluster.Start(2);
        cluster.RunUntil(() => Voters(cluster) is [0, 1, 2], 10).ShouldBeTrue();
        cluster.Status(2).Cluster.ShouldBe(cluster.Status(0).Cluster);
    }

    [Fact]
    public void Order_TheFirstControlNodeIsMissing_TheNextOneBootstraps()
    {
        var cluster = Waiting(3, 3, 0);
        Order(cluster, 2, 0);
        cluster.RunUntil(() => Answer(cluster) is not null).ShouldBeTrue();
        Answer(cluster)!.ShouldContain("n01 can bootstrap the cluster");
        Order(cluster, 1, 0);
        cluster.RunUntil(() => Answer(cluster) == "", 2).ShouldBeTrue();
    }

    [Theory]
    [InlineData(5, 0, new[] { 2 }, new[] { 1, 2 }, "these nodes are reachable or are not control nodes: n01")]
    [InlineData(5, 0, new[] { 2 }, new[] { 2, 4 }, "these nodes are reachable or are not control nodes: n04")]
    [InlineData(5, 0, new[] { 2 }, new int[0], "more control nodes are unreachable: n02")]
    [InlineData(
        7,
        0,
        new[] { 1, 2 },
        new[] { 1, 2 },
        "1 of 3 control nodes are reachable, and more than half are needed"
    )]
    [InlineData(7, 0, new[] { 2, 3, 4, 5 }, new[] { 2 }, "only 3 of 7 nodes are reachable; more than half are needed")]
    [InlineData(5, 3, new[] { 2 }, new[] { 2 }, "n00 can bootstrap the cluster")]
    public void Order_ThatDoesNotFit_IsRefusedAndNothingIsBootstrapped(
        int nodes,
        int at,
        int[] off,
        int[] without,
        string reason
    )
    {
        var cluster = Waiting(nodes, 3, off);
        Order(cluster, at, without);
        cluster.RunUntil(() => Answer(cluster) is not null, 1).ShouldBeTrue();
        Answer(cluster)!.ShouldContain(reason);
        cluster.Run(5);
        cluster.Running.ShouldAllBe(node => cluster.Status(node).Cluster.IsNone);
    }

    [Fact]
    public void Order_WhereThereIsACluster_IsRefused()
    {
        var cluster = new MiniCluster(3);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        Order(cluster, 0, 2);
        cluster.RunUntil(() => Answer(cluster) is not null, 1).ShouldBeTrue();
        Answer(cluster)!.ShouldContain("already");
    }

    [Fact]
    public void Order_WhileTheMissingOneStartsAndBootstrapsToo_OneClusterOnlyEverCommits()
    {
        var bootstrappedTwice = 0;
        for (var wait = 0; wait < 12; wait++)
        {
            // 4 is missing, and 1 does not hear 0 either. Then 4 starts, of which 0 hears and 1 does not.
            var cluster = Waiting(5, 5, 4);
            cluster.CutOneWay(0, 1);
            cluster.CutOneWay(4, 1);
            cluster.Run(3);
            cluster.Start(4);
            cluster.Run(wait / 2000.0);
            Order(cluster, 1, 0, 4);
            cluster.Run(8);
            if (cluster.Of<Effect.Note>().Count(note => note.Diagnostic is DiagnosticEvent.ClusterBootstrapped) == 2)
            {
                bootstrappedTwice++;
                cluster.Status(0).Links.ShouldContain(link => link.Refusal.Contains("cluster"), "and people are told");
            }

            cluster
                .Running.Where(node => cluster.Status(node).State.BootstrapEntry is not null)
                .Select(node => cluster.Status(node).Cluster)
                .Distinct()
                .Count()
                .ShouldBe(1, $"after {wait} half milliseconds");
        }

        bootstrappedTwice.ShouldBeGreaterThan(0, "or this shows nothing");
    }

    private static MiniCluster Waiting(int nodes, int control, params int[] off)
    {
        var cluster = new MiniCluster(nodes, control);
        Array.ForEach(off, node => cluster.Stop(node));
        cluster.Run(6);
        cluster.Status(cluster.Running.First()).FirstStartWaits.ShouldNotBeNull();
        return cluster;
    }

    private static void Order(MiniCluster cluster, int at, params int[] without) =>
        cluster.Give(at, new Input.BootstrapOrdered(Nonce, [.. without.Select(static node => new NodeId(node))], Anna));

    /// <summary>Null: none yet; empty: it is done.</summary>
    private static string? Answer(MiniCluster cluster) =>
        cluster.Of<Effect.Granted>().LastOrDefault(granted => granted.Nonce == Nonce)?.Refusal;

    private static int[] Voters(MiniCluster cluster) =>
        cluster.Running.Select(cluster.Status).FirstOrDefault(status => status.IsReady) is { } master
            ? [.. master.Voters.Select(voter => voter.Node.Value).Order()]
            : [];
}
