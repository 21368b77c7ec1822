using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A word that the master dies lets others stand at once, if it is the life in which it leads (protocol.md 5).</summary>
public class FailureReportTests
{
    private const int Leads = 1;
    private const int Witness = 2;

    [Theory]
    [InlineData(2, true)]
    [InlineData(1, false)]
    [InlineData(500, true)]
    public void Report_OnTheBootInWhichItLeads_LetsOthersCampaignAtOnce(int bootCounter, bool isFollowed) =>
        IsFollowedAtOnce(cluster => cluster.Panic(Leads, Witness, bootCounter: bootCounter)).ShouldBe(isFollowed);

    // By the time that its own words come true, somebody else had better be master.
    [Fact]
    public void Master_ThatIsReportedFailing_HandsOverWithTheVeryReport()
    {
        var cluster = Joined(3, 3);
        var master = cluster.Master;
        var witness = (master + 1) % 3;
        cluster.Give(witness, new Input.Raised(cluster.Panic(master, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Alarm>(master).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Send>(master).ShouldContain(send => send.Frame.Message is Message.TimeoutNow);
    }

    // Both votes are fsynced one after the other, and that may take longer than the first wait for a next try.
    [Theory]
    [InlineData(1, 0.6)]
    [InlineData(100, 1)]
    [InlineData(130, 1.5)]
    [InlineData(250, 4)]
    [InlineData(500, 10)]
    public void Master_ThatDiesWithAReport_IsFollowedHoweverSlowTheDisksAre(int fsyncMs, double withinSeconds)
    {
        for (var master = 0; master < 3; master++)
        {
            var cluster = Joined(3, 3);
            HandOver(cluster, to: master);
            cluster.SlowFsync = TimeSpan.FromMilliseconds(fsyncMs);
            cluster.Run(2);
            foreach (var witness in cluster.Running.Where(node => node != master))
            {
                cluster.Give(witness, new Input.Raised(cluster.Panic(master, witness), new DeviceRef(0, 1)));
            }

            cluster.Stop(master);
            cluster
                .RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), withinSeconds)
                .ShouldBeTrue($"{master} was the master");
        }
    }

    private static void HandOver(MiniCluster cluster, int to)
    {
        if (cluster.Master != to)
        {
            var ask = new EntryPayload.HandoverAsked(new NodeId(to), new AuditDetails("anna", "", 0));
            cluster.Give(cluster.Master, new Input.Asked(1, ask));
        }

        cluster.RunUntil(() => cluster.Status(to).IsReady, 5).ShouldBeTrue();
    }

    /// <summary>The master stands still for less than it takes to be missed without a word.</summary>
    private static bool IsFollowedAtOnce(Func<MiniCluster, Report> report)
    {
        var cluster = Joined(3, 3);
        cluster.Run(10);
        cluster.Stop(Leads);
        cluster.Boot[Leads]++;
        cluster.Start(Leads);
        cluster.Run(3);
        cluster.Give(
            Leads,
            new Input.Asked(1, new EntryPayload.HandoverAsked(new NodeId(Leads), new AuditDetails("anna", "", 0)))
        );
        cluster.RunUntil(() => cluster.Status(Leads).IsReady, 5).ShouldBeTrue();
        cluster.Run(1);
        cluster.Freeze(Leads);
        cluster.Effects.Clear();
        cluster.Give(Witness, new Input.Raised(report(cluster), new DeviceRef(0, 1)));
        cluster.Run(0.35);
        return cluster.Of<Effect.Send>().Any(send => send.Frame.Message is Message.PreVote);
    }
}
