using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A map takes nodes away: they read it, give up their seats one by one, and are let go (protocol.md 15).</summary>
public class NodeRemovalTests : TopologyChangeFixture
{
    [Fact]
    public void RemovedFollower_ReadsThatItIsRemoved_AndIsNotLinkedAnyMore()
    {
        var cluster = Joined(7);
        var gone = 6;
        var next = cluster.TopologyOf(Enumerable.Range(0, 6));
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, next, 1, Enumerable.Range(0, 7)), 2).ShouldBeTrue();
        cluster.Run(5);
        cluster.Status(gone).Out.ShouldNotBeNull().ShouldContain("not in topology version 1");
        cluster.Status(gone).Links.ShouldBeEmpty();
        cluster.Status(0).Links.ShouldNotContain(link => link.Link.Peer == new NodeId(gone));
        cluster.Status(0).TopologyStatus.Former.ShouldBe([new FormerNode(new NodeId(gone), "n06")]);
    }

    // Life 81000000001766 of 3: the master went on suspecting whom the map had no more.
    [Fact]
    public void RemovedNode_ThatIsSwitchedOff_IsNotCalledSilent()
    {
        var cluster = Joined(7);
        var gone = 6;
        Apply(cluster, 0, cluster.Topology, cluster.TopologyOf(Enumerable.Range(0, 6))).ShouldBeEmpty();
        cluster.Stop(gone);
        cluster.Run(6);
        cluster.Of<Effect.Alarm>().ShouldNotContain(alarm => alarm.Victim == new NodeId(gone));
    }

    // The map comes first, and whoever is to start its machine may take days.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RemovedNode_ThatIsAddedAgain_IsMissedOnlyOnceItHasBeenThere(bool hasBootedSince)
    {
        var cluster = Joined(7);
        var gone = 6;
        var without = cluster.TopologyOf(Enumerable.Range(0, 6));
        var with = cluster.TopologyOf(Enumerable.Range(0, 7));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Stop(gone);
        cluster.Run(3);
        Apply(cluster, 0, without, with).ShouldBeEmpty();
        cluster.Run(20);
        cluster.Of<Effect.Alarm>().ShouldBeEmpty();

        cluster.Boot[gone] += hasBootedSince ? 1 : 0;
        cluster.Files[gone] = with;
        cluster.Start(gone);
        cluster.Run(3);

        // Also a master that has never heard it knows that it was there.
        foreach (var node in cluster.Running.ToArray())
        {
            cluster.Stop(node);
        }

        foreach (var node in Enumerable.Range(0, 6))
        {
            cluster.Start(node);
        }

        cluster
            .RunUntil(() => cluster.Of<Effect.Alarm>().Any(alarm => alarm.Victim == new NodeId(gone)), 5)
            .ShouldBeTrue();
    }

    [Fact]
    public void RemovedNode_ThatKeepsTalking_IsNotHeard()
    {
        var cluster = Joined(7);
        var gone = 6;
        var next = cluster.TopologyOf(Enumerable.Range(0, 6));
        cluster.Stop(gone);
        cluster.Run(5);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Boot[gone]++;
        cluster.Start(gone);
        var term = cluster.Status(cluster.Master).Term;
        cluster.Run(10);
        cluster.Status(gone).Links.ShouldAllBe(link => link.State != LinkState.Up);
        cluster.Status(0).State.NodeBoots[new NodeId(gone)].Current.Counter.ShouldBe(1);
        cluster.Status(cluster.Master).Term.ShouldBe(term);
    }

    [Fact]
    public void RemovedNode_ThatIsStartedAgain_HidesNoSilenceOfWhomItHasNeverMet()
    {
        var cluster = Joined(6);
        var gone = 5;
        var next = cluster.TopologyOf([0, 1, 2, 3, 4, 6]);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        var added = cluster.Add(next);
        cluster.Run(5);
        cluster.Stop(gone);
        cluster.Boot[gone]++;
        cluster.Start(gone);
        cluster.Run(3);

        cluster.Stop(added);
        cluster.Run(5);

        cluster.Of<Effect.Alarm>().ShouldContain(alarm => alarm.Victim == new NodeId(added));
    }

    [Fact]
    public void Node_ThatCannotReadTheNewestTopology_HidesNoSilenceOfWhomItHasNeverMet()
    {
        var cluster = new MiniCluster(6, 5, options: new ProtocolOptions { UnpersistedMax = 4 });
        cluster.RunUntil(() => cluster.Status(0).State.NodeBoots.Count == 6).ShouldBeTrue();
        cluster.Run(1);
        var deaf = 5;
        cluster.Stall(deaf);
        for (var channel = 0; channel < 8; channel++)
        {
            var declared = new EntryPayload.ChannelDeclared($"people-{channel}");
            cluster.Give(cluster.Master, new Input.Asked((ulong)channel, declared));
            cluster.Run(0.2);
        }

        var next = cluster.TopologyOf(Enumerable.Range(0, 7));
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        var added = cluster.Add(next);
        cluster.Run(6);
        cluster.Status(deaf).TopologyStatus.Version.ShouldBe(0);

        cluster.Stop(added);
        cluster.Run(5);

        cluster.Of<Effect.Alarm>().ShouldContain(alarm => alarm.Victim == new NodeId(added));
    }

    [Fact]
    public void RemovedNode_ThatIsStartedAgain_IsGivenNoHandlerToStart_ThatAnotherHas()
    {
        var cluster = Joined(7);
        var gone = 5;
        var master = cluster.Master;
        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromSeconds(5), true, true, false);
        cluster.Give(master, new Input.Asked(1, new EntryPayload.HandlerDeclared(fence)));
        Apply(cluster, 0, cluster.Topology, cluster.TopologyOf([0, 1, 2, 3, 4, 6])).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Stop(gone);
        cluster.Boot[gone]++;
        cluster.Start(gone);
        cluster.Give(gone, new Input.HandlersPresent(["fence"]));
        cluster.Give(6, new Input.HandlersPresent(["fence"]));
        cluster.Run(3);

        Dies(cluster, master == 4 ? 3 : 4);

        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(6).Any(), 5).ShouldBeTrue();
        cluster.Of<Effect.StartHandler>(gone).ShouldBeEmpty();
    }

    [Fact]
    public void RemovedVoter_GivesUpItsVoteInOneStep_AfterAnotherWasPromoted()
    {
        var cluster = Joined(7);
        VotersOf(cluster, 0).ShouldBe([0, 1, 2, 3, 4]);
        var gone = cluster.Master == 3 ? 2 : 3;
        var stay = Enumerable.Range(0, 7).Where(node => node != gone).ToArray();
        var next = cluster.TopologyOf(stay, stay.Take(5));
        Apply(cluster, 6, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => VotersOf(cluster, 0).SequenceEqual(stay.Take(5)), 5).ShouldBeTrue();
        cluster.Run(3);
        cluster.Status(gone).Out.ShouldNotBeNull();
        VotersOf(cluster, gone).ShouldNotContain(gone);
        cluster
            .Disks[0]
            .Entries.Select(entry => entry.Payload)
            .OfType<EntryPayload.GroupChanged>()
            .TakeLast(2)
            .Select(change => (change.Changed.Node.Value, change.IsAddition))
            .ShouldBe([(stay[4], true), (gone, false)]);
    }

    [Fact]
    public void RemovedMaster_HandsOver_AndLeaves()
    {
        var cluster = Joined(6);
        var gone = cluster.Master;
        var stay = Enumerable.Range(0, 6).Where(node => node != gone).ToArray();
        Apply(cluster, gone, cluster.Topology, cluster.TopologyOf(stay)).ShouldBeEmpty();
        cluster.RunUntil(() => stay.All(node => !VotersOf(cluster, node).Contains(gone)), 8).ShouldBeTrue();
        cluster.Run(3);
        cluster.Stop(gone);
        cluster.Run(3);
        stay.ShouldContain(cluster.Master);
        stay.Count(node => cluster.Status(node).Master == new NodeId(cluster.Master)).ShouldBe(5);
    }

    [Fact]
    public void TwoOfThreeVoters_RemovedAtOnce_LeaveOneByOne()
    {
        var cluster = Joined(3, 3);
        var stays = cluster.Master;
        var next = cluster.TopologyOf([stays]);
        Apply(cluster, stays, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => VotersOf(cluster, stays).SequenceEqual([stays]), 10).ShouldBeTrue();
        cluster.Run(3);
        cluster.Master.ShouldBe(stays);
    }

    [Fact]
    public void MasterOnItsWayOut_WhenTheOnlyNodeOfTheTopologyHasDied_AddsAnother_AndLeaves()
    {
        var cluster = Joined(3, 3);
        var master = cluster.Master;
        var (stays, back) = ((master + 1) % 3, (master + 2) % 3);
        var two = cluster.TopologyOf([stays, master]);
        Apply(cluster, master, cluster.Topology, two).ShouldBeEmpty();
        cluster.RunUntil(() => !VotersOf(cluster, master).Contains(back), 10).ShouldBeTrue();
        cluster.Stop(back);
        cluster.Run(1);
        var small = cluster.TopologyOf([stays]);
        Apply(cluster, master, two, small).ShouldBeEmpty();
        cluster.Status(master).IsReady.ShouldBeTrue();
        Dies(cluster, stays);
        cluster.RunUntil(() => VotersOf(cluster, master).SequenceEqual([master]), 10).ShouldBeTrue();

        var next = cluster.TopologyOf([stays, back]);
        Apply(cluster, master, small, next).ShouldBeEmpty();

        cluster.Boot[back]++;
        cluster.Files[back] = next;
        cluster.Start(back);
        cluster.RunUntil(() => VotersOf(cluster, back).SequenceEqual([back]), 20).ShouldBeTrue();
        cluster.Master.ShouldBe(back);
    }

    // Its disk may have what was committed last, and nobody would have fenced it.
    [Fact]
    public void Voter_ThatHasItsVoteYet_MustBeNamedInARecovery_AndIsNotLostWhileItIsHeard()
    {
        var cluster = Joined(5);
        var master = cluster.Master;
        var (leaver, survivor) = ((master + 1) % 5, (master + 2) % 5);
        int[] lost = [master, (master + 3) % 5, (master + 4) % 5];
        var without = cluster.TopologyOf(Enumerable.Range(0, 5).Where(node => node != leaver));
        cluster.Freeze(leaver);
        Apply(cluster, survivor, cluster.Topology, without).ShouldBeEmpty();
        cluster.Thaw(leaver);
        RecoveryScenario.Lose(cluster, lost);
        VotersOf(cluster, survivor).ShouldContain(leaver);

        Refusal(lost, nonce: 901).ShouldContain($"n{leaver:00} was removed from the topology but is still a voter");
        Refusal([.. lost, leaver], nonce: 902)
            .ShouldContain($"is still connected to n{leaver:00}: remove it from --lost");
        RecoveryScenario.Recover(cluster, [survivor, leaver], lost, nonce: 903).ShouldBe(leaver);
        cluster.RunUntil(() => VotersOf(cluster, survivor).SequenceEqual([survivor]), 20).ShouldBeTrue();

        string Refusal(int[] named, ulong nonce)
        {
            RecoveryScenario.Order(cluster, survivor, RecoveryScenario.Reported(cluster, survivor), named, "", nonce);
            cluster.RunUntil(() => RecoveryScenario.Answer(cluster, nonce) is not null, 1).ShouldBeTrue();
            return RecoveryScenario.Answer(cluster, nonce)!;
        }
    }

    [Fact]
    public void SecondVoter_IsNotRemoved_WhileTheFirstIsOnItsWay()
    {
        var cluster = Joined(5);
        var master = cluster.Master;
        var (first, second) = ((master + 1) % 5, (master + 2) % 5);
        var without = cluster.TopologyOf(Enumerable.Range(0, 5).Where(node => node != first));
        // Neither live nor silent: its seat is not taken yet.
        cluster.Freeze(first);
        Apply(cluster, master, cluster.Topology, without).ShouldBeEmpty();
        VotersOf(cluster, master).ShouldContain(first);

        var both = cluster.TopologyOf(Enumerable.Range(0, 5).Where(node => node != first && node != second));
        Apply(cluster, master, without, both)
            .ShouldStartWith($"n{first:00} was removed by the last topology change but is still a voter");

        cluster.RunUntil(() => !VotersOf(cluster, master).Contains(first), 10).ShouldBeTrue();
        cluster.Run(1);
        Apply(cluster, master, without, both).ShouldBeEmpty();
    }
}
