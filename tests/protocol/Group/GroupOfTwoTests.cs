using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;
using static ClusterRas.Protocol.Tests.RecoveryScenario;

namespace ClusterRas.Protocol.Tests;

/// <summary>The smallest groups (protocol.md 5 and 6), and elections around a change.</summary>
public class GroupOfTwoTests
{
    private const double HealedWithin = 5;

    /// <summary>One seeded voter, who seats the other.</summary>
    private static MiniCluster Two()
    {
        var cluster = Joined(2, 1);
        Becomes(cluster, 0, 1).ShouldBeTrue();
        cluster.Run(0.5);
        return cluster;
    }

    [Fact]
    public void Two_OtherDiesWithReports_MasterStaysRemovesItAndAcks()
    {
        var cluster = Two();
        var master = cluster.Master;
        var term = cluster.Status(master).Term;
        Dies(cluster, 1 - master);
        cluster.Run(0.9);
        cluster.Of<Effect.Release>().ShouldBeEmpty("only the removal can commit it");
        cluster.Status(master).IsReady.ShouldBeTrue();
        Becomes(cluster, master).ShouldBeTrue();
        cluster.RunUntil(() => cluster.Of<Effect.Release>(master).Any(), 1).ShouldBeTrue();
        cluster.Status(master).Term.ShouldBe(term);
    }

    // Nothing could be committed before the removal, not even his closing.
    [Fact]
    public void Two_OperatorClosesTheIncidentOfTheOther_WhoIsRemovedAllTheSame()
    {
        var cluster = Two();
        var master = cluster.Master;
        var other = 1 - master;
        cluster.Give(master, new Input.Raised(cluster.Panic(other, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => Incidents().Length == 1).ShouldBeTrue();
        cluster.Stop(other);
        var closing = new EntryPayload.Closed(Incidents()[0].Id, CloseReason.Operator, "anna");
        cluster.Give(master, new Input.Asked(7, closing));
        Becomes(cluster, master).ShouldBeTrue();
        cluster.RunUntil(() => Incidents()[0].Closed == CloseReason.Operator).ShouldBeTrue();

        Incident[] Incidents() => [.. cluster.Status(master).State.Incidents.Values];
    }

    // The machine is off before its disk has the entry that says so.
    [Fact]
    public void Two_OtherIsLetGoAndOffAtOnce_MasterStaysAndRemovesIt()
    {
        var cluster = Two();
        var master = cluster.Master;
        var (other, term) = (1 - master, cluster.Status(master).Term);
        var id = ReportId.ForDevice(new NodeId(other), cluster.BootOf(other).Id, EventKind.PowerOff, 7, 0);
        var report = new EventReport(id, null, null, new NodeId(other), id.Boot, 0, Waiter.Ours, 5000, null);
        var device = new DeviceRef(0, 1);
        cluster.Give(
            other,
            new Input.Raised(new Report(report, cluster.Now, cluster.Now + TimeSpan.FromSeconds(5)), device)
        );
        cluster.RunUntil(() => cluster.Of<Effect.Release>(other).Any(), 1).ShouldBeTrue();
        cluster.Run(0.01);
        cluster.Stop(other);
        cluster.Run(0.1);
        cluster.Disks[master].Entries[^1].Payload.ShouldBeOfType<EntryPayload.Released>();
        cluster.Status(master).State.Incidents.Values.Single().IsFailureReported.ShouldBeFalse();

        Becomes(cluster, master).ShouldBeTrue();
        cluster.Status(master).Term.ShouldBe(term);
    }

    [Fact]
    public void Two_OtherIsSilentWithoutReports_MasterSteps()
    {
        var cluster = Two();
        var master = cluster.Master;
        cluster.Stop(1 - master);
        cluster.Run(5);
        HasMaster(cluster).ShouldBeFalse();
        cluster.Status(master).Voters.Count.ShouldBe(2);
    }

    [Fact]
    public void Two_MasterDiesWithReports_NothingIsAcked()
    {
        var cluster = Two();
        Dies(cluster, cluster.Master);
        cluster.Run(5);
        HasMaster(cluster).ShouldBeFalse();
        cluster.Of<Effect.Release>().ShouldBeEmpty();
    }

    [Fact]
    public void Two_MasterStopsThroughUserSpace_TheOtherGoesOnAlone()
    {
        var cluster = Two();
        var master = cluster.Master;
        var report = new EventReport(
            ReportId.ForNonce(new NodeId(master), cluster.BootOf(master).Id, ReportOrigin.Said, EventKind.PowerOff, 77),
            null,
            null,
            new NodeId(master),
            cluster.BootOf(master).Id,
            0,
            Waiter.Ours,
            5000,
            null
        );
        cluster.Give(
            master,
            new Input.Raised(new Report(report, cluster.Now, cluster.Now + TimeSpan.FromSeconds(5)), null)
        );
        cluster.RunUntil(() => cluster.Status(1 - master).IsReady, 3).ShouldBeTrue();
        cluster.Stop(master);
        Becomes(cluster, 1 - master).ShouldBeTrue();
    }

    // Seed 713000000000601: a dead voter was removed beside one whose disk was lost, and the master stood still before it could take that seat too.
    [Fact]
    public void Two_DiskOfTheOtherIsLost_IsElectedByItsOwnVoteAndStays()
    {
        var fixture = new RaftFixture(voters: 2);
        fixture.Wakes(fixture.WakesIn);
        fixture.Raft.IsLeader.ShouldBeFalse("the other has a vote");

        fixture = new RaftFixture(voters: 2);
        fixture.Lost.Add(RaftFixture.Voter(1));
        fixture.Wakes(fixture.WakesIn);
        fixture.Raft.IsLeader.ShouldBeTrue();
        fixture.Wakes(800);
        fixture.Wakes(800);
        fixture.Raft.IsLeader.ShouldBeTrue("nobody else could take its place");
        fixture.Raft.IsReady.ShouldBeFalse("what two have is on the disks of both");

        fixture = new RaftFixture(voters: 3);
        fixture.Lost.Add(RaftFixture.Voter(1));
        fixture.Wakes(fixture.WakesIn);
        fixture.Raft.IsLeader.ShouldBeFalse("a third one has a vote");
    }

    // Scenario handed-over-by-a-lost-disk: the last master was the one with the lost disk, and the other never read that the loss is committed.
    [Theory]
    [InlineData(2, true, 5, true)]
    [InlineData(2, false, 5, false)]
    [InlineData(2, true, 6, false)]
    [InlineData(3, true, 5, false)]
    public void Two_LostDisk_VotesOnlyForTheOtherWhoHasItsLogAndDoesNotKnow(
        int voters,
        bool hasAsked,
        long upTo,
        bool isGranted
    )
    {
        var fixture = new RaftFixture(voters, self: 1);
        fixture.Lost.Add(RaftFixture.Voter(1));
        var (term, disk, last) = (new Term(2), RaftFixture.Voter(0).Disk, new LogIndex(upTo));
        if (hasAsked)
        {
            fixture.Comes(0, new Message.PreVote(term, disk, last, new Term(1), null));
        }

        fixture.Comes(0, new Message.RequestVote(term, disk, last, new Term(1), null, false));
        fixture.Sent<Message.RequestVoteReply>(0).ShouldHaveSingleItem().Granted.ShouldBe(isGranted);
    }

    // What its operator is told: it may go on without the other one (protocol.md 14).
    [Fact]
    public void Two_MasterBesideALostDisk_LeadsNobodyWhileThatDiskDoesNotAnswer()
    {
        var fixture = new RaftFixture(voters: 2);
        fixture.Lost.Add(RaftFixture.Voter(1));
        fixture.Wakes(fixture.WakesIn);
        var elected = fixture.Now;
        fixture.Wakes(800);
        fixture.Raft.LeaderFollowedAt.ShouldBe(elected);
        fixture.Has(1, 5);
        fixture.Raft.LeaderFollowedAt.ShouldBe(fixture.Now);
        fixture.Has(1, 0, afterMs: 100, disk: new DiskId(7));
        fixture.Raft.LeaderFollowedAt.ShouldBeNull("another disk has no vote");

        fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Passes(700);
        fixture.Raft.LeaderFollowedAt.ShouldBe(fixture.Now, "it would step down");
    }

    // The one that is seated has a slow disk, and the other voter is gone: with the seat taken back, its copy would not count.
    [Fact]
    public void Two_OtherIsGoneWhileAThirdIsPromoted_GoOnWithTheThird()
    {
        var cluster = TwoOfThree();
        cluster.Boot[2]++;
        cluster.Start(2);
        var master = cluster.Master;
        cluster.RunUntil(() => Changes(cluster, master)[^1].Cause == GroupCause.Seated).ShouldBeTrue();
        cluster.Stall(2);
        cluster.Stop(1 - master);
        cluster.Run(0.8);
        cluster.Unstall(2);
        Becomes(cluster, 0, 1, 2).ShouldBeTrue();
        PanicIsAcked(cluster, 1 - master, master, 9);
        Changes(cluster, master)[^1].Cause.ShouldNotBe(GroupCause.Undone);
    }

    [Fact]
    public void Removed_ThatKeepsCampaigning_DisturbsNobody()
    {
        var cluster = Joined();
        var victim = cluster.Running.First(node => node != cluster.Master);
        var witness = cluster.Running.First(node => node != victim);
        foreach (var other in cluster.Running.Where(node => node != victim))
        {
            cluster.Cut(victim, other);
        }

        cluster.Give(witness, new Input.Raised(cluster.Panic(victim, witness), new DeviceRef(0, 1)));
        int[] left = [.. Enumerable.Range(0, 5).Where(node => node != victim)];
        cluster
            .RunUntil(
                () =>
                    left.Where(node => cluster.Status(node).IsReady)
                        .All(node => cluster.Status(node).Voters.Count == 4),
                HealedWithin
            )
            .ShouldBeTrue();
        cluster.Run(5);
        var master = left.Single(node => cluster.Status(node).IsReady);
        var term = cluster.Status(master).Term;
        cluster.Status(victim).Voters.Count.ShouldBe(5, "it does not know that it was removed");
        cluster.Heal();
        cluster.Run(5);
        cluster.Master.ShouldBe(master);
        cluster.Status(master).Term.ShouldBe(term);
        cluster.Status(victim).Voters.Count.ShouldBe(4);
    }

    [Fact]
    public void Vote_BecauseOfFailureReports_CarriesTheReportsToo()
    {
        var cluster = Joined();
        var old = cluster.Master;
        Dies(cluster, old);
        cluster.RunUntil(() => HasMaster(cluster), 2).ShouldBeTrue();
        var asked = cluster
            .Of<Effect.Send>(cluster.Master)
            .Select(send => send.Frame.Message)
            .OfType<Message.RequestVote>()
            .Where(vote => vote.Term == cluster.Status(cluster.Master).Term)
            .ToArray();
        asked.ShouldNotBeEmpty();
        asked.ShouldAllBe(vote => vote.Because != null && !vote.Transfer);
    }
}
