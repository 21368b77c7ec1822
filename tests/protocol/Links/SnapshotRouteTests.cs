namespace ClusterRas.Protocol.Tests;

/// <summary>A snapshot comes through when the road to its taker does not (protocol.md 4).</summary>
public class SnapshotRouteTests
{
    [Fact]
    public void Majority_ThatNeedsAVoterWhoseLogEndsBeforeTheMasters_CommitsThroughTheOneThatReachesBoth()
    {
        var cluster = Bootstrapped(5);
        var master = cluster.Master;
        var (behind, far, dying, between) = (At(1), At(2), At(3), At(4));
        foreach (var near in new[] { master, dying })
        {
            cluster.Cut(near, behind);
            cluster.Cut(near, far);
        }

        Say(cluster, far, master, words: 8, apart: 0.008);
        cluster.Stop(dying);
        cluster.Stop(far);
        var report = cluster.Panic(dying, between, 99);
        cluster.Give(between, new Input.Raised(report, null));

        cluster.RunUntil(() => cluster.Status(between).State.ByReport.ContainsKey(report.Id), 3.5).ShouldBeTrue();

        int At(int places) => (master + places) % 5;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void VoterThatWasAwayForLongerThanTheLog_IsFilledAsSoonAsItIsBack(bool isCutFromMaster)
    {
        var cluster = Bootstrapped(3);
        var master = cluster.Master;
        var (away, between) = ((master + 1) % 3, (master + 2) % 3);
        cluster.Stop(away);
        Say(cluster, between, master, words: 20, apart: 0.1);
        if (isCutFromMaster)
        {
            cluster.Cut(master, away);
        }

        cluster.Start(away);

        cluster
            .RunUntil(() => cluster.Status(away).CommitIndex == cluster.Status(master).CommitIndex, 2)
            .ShouldBeTrue();
    }

    private static MiniCluster Bootstrapped(int nodes)
    {
        var cluster = new MiniCluster(nodes, control: nodes, options: new ProtocolOptions { LogEntriesMax = 4 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == nodes))
            .ShouldBeTrue();
        return cluster;
    }

    private static void Say(MiniCluster cluster, int victim, int witness, ulong words, double apart)
    {
        for (var word = 1ul; word <= words; word++)
        {
            cluster.Give(witness, new Input.Raised(cluster.Panic(victim, witness, word), null));
            cluster.Run(apart);
        }
    }
}
