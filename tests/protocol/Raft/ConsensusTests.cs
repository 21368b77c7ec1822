using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a voter says of its own log, and takes of others: frames that come in an order of their own (protocol.md 5).</summary>
public class ConsensusTests
{
    private static MiniCluster Joined()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        cluster.Run(0.5);
        return cluster;
    }

    private static void Arrives(MiniCluster cluster, int from, int to, Message message) =>
        cluster.Give(
            to,
            new Input.Arrived(new LinkId(new NodeId(from), new Die(0), TransportKind.Grpc), new Frame(0, 0, 0, message))
        );

    // A snapshot is large, and entries that were sent behind it may overtake it. Who then told less than it has would look as if its
    // disk had gone back, and would lose its seat.
    // What an older log had there, and was replaced since, must not commit what stands there now.
    [Fact]
    public void LeaderAgain_WhatWasAnsweredInAnEarlierTerm_CommitsNothing()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(3, fixture.Term));
        fixture.IsElected();
        fixture.Comes(
            fixture.Other,
            new Message.AppendEntriesReply(fixture.Later(), fixture.DiskOf(fixture.Other), true, fixture.Beyond(3), 1)
        );
        fixture.Now.CommitIndex.ShouldBe(fixture.Last.Index, "of an older term nothing is committed by counting");

        fixture.Leads(fixture.Master, fixture.Later(2), fixture.Last.Index, fixture.More(1, fixture.Later(2)));
        fixture.Disk.Entries[^1].Index.ShouldBe(fixture.Beyond(1));
        fixture.Cluster.RunUntil(() => fixture.Now.Role == RaftRole.PreCandidate, 2).ShouldBeTrue();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(3), fixture.DiskOf(fixture.Other), true));
        fixture.Comes(
            fixture.Other,
            new Message.RequestVoteReply(fixture.Later(3), fixture.DiskOf(fixture.Other), true)
        );
        fixture.Now.Role.ShouldBe(RaftRole.Leader);
        fixture.Disk.Entries[^1].Index.ShouldBe(fixture.Beyond(2));
        fixture.Now.CommitIndex.ShouldBe(fixture.Last.Index);

        fixture.Comes(
            fixture.Other,
            new Message.AppendEntriesReply(fixture.Later(3), fixture.DiskOf(fixture.Other), true, fixture.Beyond(2), 2)
        );
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(2));
    }

    [Fact]
    public void Snapshot_ThatEntriesHaveOvertaken_TakesNothingBackOfWhatIsOnTheDisk()
    {
        var cluster = Joined();
        var (master, follower) = (cluster.Master, (cluster.Master + 1) % 3);
        var (term, disk) = (cluster.Status(master).Term, cluster.Disks[master].State.Disk);
        var log = cluster.Disks[follower].Entries;
        var last = log[^1];
        Entry[] more =
        [
            .. Enumerable
                .Range(1, 3)
                .Select(step => new Entry(new LogIndex(last.Index.Value + step), term, new EntryPayload.NoOp())),
        ];
        foreach (var other in cluster.Running.Where(node => node != follower))
        {
            cluster.Cut(other, follower);
        }

        cluster.Effects.Clear();
        Arrives(
            cluster,
            master,
            follower,
            new Message.AppendEntries(term, disk, last.Index, last.Term, last.Index, 1_000_001, [.. more])
        );
        var snapshot = new Snapshot(more[0].Index, term, [.. log, more[0]]);
        Arrives(cluster, master, follower, new Message.InstallSnapshot(term, disk, snapshot, 1_000_002));
        cluster.Run(0.05);
        var reported = cluster
            .Of<Effect.Send>(follower)
            .Select(send => send.Frame.Message)
            .OfType<Message.AppendEntriesReply>()
            .Select(reply => reply.Matched)
            .ToArray();
        reported.ShouldContain(more[^1].Index);
        reported[^1].ShouldBe(more[^1].Index);
    }

    // S1: it cannot be, and if it is, nothing that this process believes may be built upon.
    [Fact]
    public void Leader_ThatMeetsAnotherOneOfItsTerm_EndsItsProcess()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        var last = cluster.Disks[master].Entries[^1];
        Arrives(
            cluster,
            other,
            master,
            new Message.AppendEntries(
                cluster.Status(master).Term,
                cluster.Disks[other].State.Disk,
                last.Index,
                last.Term,
                last.Index,
                1,
                []
            )
        );
        Should.Throw<InvalidOperationException>(() => cluster.Run(0.1)).Message.ShouldContain("two leaders");
    }

    // In a group of two the other one cannot be elected alone, and has only missed it.
    [Fact]
    public void Master_OfAGroupOfTwoThatStoodStill_LeadsOnInItsTerm()
    {
        var cluster = new MiniCluster(2, 1);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 2))
            .ShouldBeTrue();
        cluster.Run(1);
        var (master, term) = (cluster.Master, cluster.Status(cluster.Master).Term);
        cluster.Status(master).Voters.Count.ShouldBe(2);
        cluster.Freeze(master);
        cluster.Run(2);
        cluster.Thaw(master);
        cluster.Run(2);
        cluster.Running.ShouldAllBe(node => cluster.Status(node).Master == new NodeId(master));
        cluster.Status(master).Term.ShouldBe(term);
    }
}
