using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;
using static ClusterRas.Protocol.Tests.RecoveryScenario;

namespace ClusterRas.Protocol.Tests;

public sealed class FeatureLevelTests : TopologyChangeFixture
{
    private const int Current = FeatureLevels.Supported;
    private const int Next = Current + 1;
    private const int Later = Current + 2;

    [Fact]
    public void NewCluster_WithAMemberAbsent_StartsAtTheNewestLevel()
    {
        var cluster = new MiniCluster(4);
        cluster.Stop(3);

        cluster.RunUntil(() => cluster.Status(0).State.NodeBoots.Count > 0).ShouldBeTrue();

        cluster.Status(0).State.FeatureLevel.ShouldBe(Current);
    }

    [Fact]
    public void NewCluster_WithAMemberOfTheLastRelease_WaitsForItsUpgrade()
    {
        var cluster = new MiniCluster(3);
        Install(cluster, FeatureLevels.LastRelease, 2);
        ShouldBeAt(cluster, FeatureLevels.LastRelease);

        Install(cluster, Current, 2);
        ShouldBeAt(cluster, Current);
    }

    [Fact]
    public void OlderData_WithAMemberAbsent_RisesToTheLastReleasesLevel_UntilTheMemberReturns()
    {
        var cluster = Joined(4, 3);
        for (var node = 0; node < 4; node++)
        {
            cluster.Stop(node);
            cluster.Disks[node].DropLevels();
        }

        Install(cluster, Current, 0, 1, 2);
        ShouldBeAt(cluster, FeatureLevels.LastRelease);

        Install(cluster, FeatureLevels.LastRelease, 3);
        cluster.Status(3).Master.ShouldNotBeNull();
        Install(cluster, Current, 3);
        ShouldBeAt(cluster, Current);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OlderData_LosesTheRemovedSchedulerHandlers_AndKeepsOthers(bool isRestored)
    {
        var cluster = WithHandlers("fence", "kubernetes", "slurm");
        Lose(cluster, [0, 1, 2]);
        cluster.Disks.ForEach(disk => disk.DropLevels());
        if (isRestored)
        {
            cluster.Restore(cluster.Disks[0].State, Anna);
        }

        Install(cluster, Current, 0, 1, 2);

        cluster.Status(2).State.Handlers.Keys.ShouldBe(["fence"]);
    }

    [Fact]
    public void HandlerNamedSlurm_InNewerData_StaysDeclared()
    {
        var cluster = WithHandlers("slurm");

        Install(cluster, Next, 0, 1, 2);

        ShouldBeAt(cluster, Next);
        cluster.Status(2).State.Handlers.Keys.ShouldBe(["slurm"]);
    }

    [Fact]
    public void PeerBeforeTheLastRelease_IsRefused_EvenByANodeWithoutData()
    {
        var cluster = new MiniCluster(3);

        Install(cluster, FeatureLevels.LastRelease - 1, 2);

        cluster.Status(2).Master.ShouldBeNull();
        cluster
            .Status(0)
            .Links.Where(link => link.Link.Peer.Value == 2)
            .ShouldAllBe(link => link.Refusal.Contains("stop all servers and upgrade them together"));
    }

    [Fact]
    public void Level_RisesOnceToTheLowestSupported_NonVotersIncluded()
    {
        var cluster = Joined(4, 3);
        Install(cluster, Later, 0, 1, 2);
        ShouldBeAt(cluster, Current);
        cluster.Status(0).Features.HeldBackBy(Current).ShouldBe([new NodeId(3)]);

        Install(cluster, Next, 3);
        ShouldBeAt(cluster, Next);
        Install(cluster, Later, 3, cluster.Master);
        ShouldBeAt(cluster, Later);

        cluster.Status(0).Features.HeldBackBy(Later).ShouldBeEmpty();
        cluster
            .Disks[0]
            .Entries.Select(entry => entry.Payload)
            .OfType<EntryPayload.FeatureLevelRaised>()
            .Select(raised => raised.Level)
            .ShouldBe([Current, Next, Later]);
    }

    [Fact]
    public void UpgradedNode_ThatIsDown_HoldsTheLevelBackUntilItIsRemoved()
    {
        var cluster = Joined(5, 3);
        Install(cluster, Next, 0, 1, 2, 4);
        cluster.Stop(4);
        Install(cluster, Next, 3);
        ShouldBeAt(cluster, Current);
        cluster.Status(0).Features.HeldBackBy(Current).ShouldBe([new NodeId(4)]);

        Apply(cluster, 0, cluster.Topology, cluster.TopologyOf([0, 1, 2, 3], [0, 1, 2])).ShouldBe("");
        cluster.Run(2);
        ShouldBeAt(cluster, Next);
    }

    [Fact]
    public void OldNode_AfterTheRaise_IsRefusedUntilItIsUpgraded()
    {
        var cluster = Joined(4, 3);
        Install(cluster, Next, 0, 1, 2, 3);
        cluster.Stop(3);
        cluster.Wipe(3);
        Install(cluster, Current, 3);

        cluster.Status(3).Master.ShouldBeNull();
        cluster.Status(3).Links.ShouldAllBe(link => link.Refusal.Contains($"feature level {Next}"));

        Install(cluster, Next, 3);
        ShouldBeAt(cluster, Next);
    }

    [Fact]
    public void Node_RolledBackBeforeTheRaiseCommits_IsRefusedAtTheCommit()
    {
        var cluster = Joined(4, 3);
        Install(cluster, Next, 0, 1, 2);
        var master = cluster.Master;
        var before = cluster.Status(master).LastIndex;
        cluster.SlowFsync = TimeSpan.FromMilliseconds(300);
        Restart(cluster, Next, 3);
        cluster.RunUntil(() => cluster.Status(master).LastIndex != before).ShouldBeTrue();
        Restart(cluster, Current, 3);
        cluster.RunUntil(() => cluster.Status(master).Features.Nodes[3].Level == Current).ShouldBeTrue();
        cluster.Status(master).State.FeatureLevel.ShouldBe(Current);

        cluster.RunUntil(() => cluster.Status(master).State.FeatureLevel == Next).ShouldBeTrue();
        cluster
            .Status(master)
            .Links.Where(link => link.Link.Peer.Value == 3)
            .ShouldAllBe(link => link.Refusal.Contains($"feature level {Next}"));
    }

    [Fact]
    public void Level_SurvivesSnapshotsAndRestarts()
    {
        var cluster = new MiniCluster(5, options: new ProtocolOptions { LogEntriesMax = 8 });
        cluster.Run(4);
        Install(cluster, Next, 0, 1, 2, 3, 4);
        var raisedBy = cluster.Status(0).CommitIndex.Value;

        // With a node down, a lost level could not be raised again.
        cluster.Stop(4);
        cluster.Stop(3);
        cluster.Wipe(3);
        for (var msgid = 1ul; msgid <= 20; msgid++)
        {
            PanicIsAcked(cluster, 4, 0, msgid);
        }

        Install(cluster, Next, 0, 1, 2, 3);
        cluster.Disks[0].State.Snapshot.ShouldNotBeNull().LastIndex.Value.ShouldBeGreaterThan(raisedBy);
        cluster.Of<Effect.Restored>(3).ShouldNotBeEmpty();
        ShouldBeAt(cluster, Next);
    }

    [Fact]
    public void Level_SurvivesRecoveryFromALostMajority()
    {
        var cluster = Joined();
        Install(cluster, Next, 0, 1, 2, 3, 4);
        Lose(cluster, 0, 1, 2);

        Recover(cluster, [3, 4], [0, 1, 2]);
        cluster.Run(3);

        ShouldBeAt(cluster, Next);
    }

    private MiniCluster WithHandlers(params string[] names)
    {
        var cluster = Joined(3, 3);
        foreach (var name in names)
        {
            var handler = new HandlerDeclaration(name, [EventKind.Panic], TimeSpan.FromSeconds(30), true, true, false);
            Ask(cluster, 0, new EntryPayload.HandlerDeclared(handler));
            cluster.Run(1);
        }

        cluster.Status(0).State.Handlers.Keys.ShouldBe(names);
        return cluster;
    }

    private static void Install(MiniCluster cluster, int level, params int[] nodes)
    {
        foreach (var node in nodes)
        {
            Restart(cluster, level, node);
            cluster.Run(4);
        }
    }

    private static void Restart(MiniCluster cluster, int level, int node)
    {
        if (cluster.Running.Contains(node))
        {
            cluster.Stop(node, LinkLoss.Refused);
        }

        cluster.Run(0.01);
        cluster.SupportedLevels[node] = level;
        cluster.Start(node);
    }

    private static void ShouldBeAt(MiniCluster cluster, int level) =>
        cluster.Running.Select(node => cluster.Status(node).State.FeatureLevel).Distinct().ShouldBe([level]);
}
