using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>How one change of the control group goes (G1, G2), whom it seats (G4), and stops that are planned (G5).</summary>
public class GroupChangeTests
{
    private static readonly ClusterId Cluster = new(7);

    private static Voter Voter(int node) => new(new NodeId(node), new DiskId((UInt128)(1000 + node)));

    private static void AskToStop(MiniCluster cluster, int node, bool isOff = false, ulong nonce = 11) =>
        cluster.Give(
            cluster.Running.Last(),
            new Input.Asked(
                nonce,
                new EntryPayload.StopPlanned(
                    new NodeId(node),
                    cluster.BootOf(node),
                    isOff,
                    new AuditDetails("anna", "", 0)
                )
            )
        );

    private static string? Answer(MiniCluster cluster, ulong nonce = 11) =>
        cluster.Of<Effect.Granted>().FirstOrDefault(granted => granted.Nonce == nonce)?.Refusal;

    private static bool Has(Frame frame, Func<EntryPayload.GroupChanged, bool> what) =>
        frame.Message is Message.AppendEntries append
        && append.Entries.Any(entry => entry.Payload is EntryPayload.GroupChanged change && what(change));

    [Fact]
    public void G1_SwapOfTwoVoters_CannotStandInOneEntry()
    {
        var swap = new EntryPayload.GroupChanged([Voter(0), Voter(1), Voter(3)], Voter(3), GroupCause.Seated, null);
        swap.IsOneStepFrom([Voter(0), Voter(1), Voter(2)]).ShouldBeFalse();
        var disk = new MiniDisk(Voter(0).Disk);
        disk.Write(
            DiskWrite.Nothing with
            {
                HardState = new HardState(Cluster, new Term(1), null),
                Append =
                [
                    new Entry(
                        new LogIndex(1),
                        new Term(1),
                        new EntryPayload.Bootstrapped(Cluster, [Voter(0), Voter(1), Voter(2)])
                    ),
                    new Entry(new LogIndex(2), new Term(1), swap),
                ],
            }
        );
        var topology = new MiniCluster(4);
        var self = new NodeIdentity(new NodeId(0), topology.BootOf(0), 1);
        Should.Throw<InvalidOperationException>(() =>
            new NodeMachine(self, topology.Topology, topology.Options, disk.State, topology.Now)
        );
    }

    [Fact]
    public void G1_Removal_IsNotSentToWhomItRemovesBeforeItIsCommitted()
    {
        var cluster = Joined();
        var master = cluster.Master;
        var leaves = (master + 1) % 5;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Changes(cluster, master).Length == 1).ShouldBeTrue();
        var others = cluster.Running.Where(node => node != master && node != leaves).ToArray();
        Array.ForEach(others, cluster.Stall);
        cluster.Run(0.3);
        Sent(cluster, others[0]).ShouldBeTrue();
        Sent(cluster, leaves).ShouldBeFalse();
        Array.ForEach(others, cluster.Unstall);
        cluster.Run(0.3);
        Sent(cluster, leaves).ShouldBeTrue();

        static bool Sent(MiniCluster cluster, int to) =>
            cluster
                .Of<Effect.Send>()
                .Any(send => send.Link.Peer.Value == to && Has(send.Frame, change => !change.IsAddition));
    }

    [Fact]
    public void G1_Change_IsOnTheMastersDiskBeforeItIsSent()
    {
        var cluster = Joined();
        var master = cluster.Master;
        var victim = (master + 1) % 5;
        DiesAndStalls(cluster, victim, master);
        cluster.Run(1.2);
        cluster.Of<Effect.Send>(master).ShouldNotContain(send => Has(send.Frame, _ => true));
        cluster.Unstall(master);
        Becomes(cluster, [.. Enumerable.Range(0, 5).Where(node => node != victim)]).ShouldBeTrue();
    }

    // Found by a simulated life (5 nodes, seed 1077598581471): the change could not leave, and every word behind it waited with it.
    [Fact]
    public void G1_MasterWhoseDiskKeepsAChangeFromLeaving_HandsOver()
    {
        var cluster = Joined();
        var master = cluster.Master;
        var victim = (master + 1) % 5;
        var witness = (master + 2) % 5;
        DiesAndStalls(cluster, victim, master);
        cluster.RunUntil(() => cluster.Status(master).Voters.Count == 4, 3).ShouldBeTrue();

        var reported = cluster.Panic((master + 3) % 5, witness, 77);
        cluster.Give(witness, new Input.Raised(reported, new DeviceRef(0, 1)));

        cluster
            .RunUntil(() => cluster.Of<Effect.Release>(witness).Any(release => release.Report == reported.Id), 3.5)
            .ShouldBeTrue();
        cluster.Unstall(master);
        Becomes(cluster, [.. Enumerable.Range(0, 5).Where(node => node != victim)]).ShouldBeTrue();
    }

    [Fact]
    public void G1_MasterWhoseDiskSaysThatItIsFull_ChangesNoGroup()
    {
        var cluster = Joined();
        var master = cluster.Master;
        var victim = (master + 1) % 5;
        DiesAndStalls(cluster, victim, master);
        cluster.Give(master, new Input.StorageStalled("full"));
        cluster.Run(2);
        cluster.Of<Effect.Note>(master).ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.GroupChanging);
        cluster.Unstall(master);
        Becomes(cluster, [.. Enumerable.Range(0, 5).Where(node => node != victim)]).ShouldBeTrue();
    }

    [Fact]
    public void G1_ChangeOfAnIsolatedMaster_IsUndoneByTruncation()
    {
        var cluster = Joined(6);
        var master = cluster.Master;
        var leaves = (master + 1) % 5;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Changes(cluster, master).Length == 1).ShouldBeTrue();
        foreach (var other in cluster.Running.Where(node => node != master))
        {
            cluster.Cut(master, other);
        }

        cluster.Status(master).Voters.Count.ShouldBe(6);
        cluster
            .RunUntil(() => cluster.Running.Any(node => node != master && cluster.Status(node).IsReady), 5)
            .ShouldBeTrue();
        cluster.Heal();
        cluster.Run(4);
        var groups = cluster.Running.Select(node => cluster.Status(node).Voters).Distinct().ToArray();
        groups.Length.ShouldBe(1);
        groups[0].Select(voter => voter.Node.Value).ShouldNotContain(leaves);
    }

    [Fact]
    public void G2_AddThatCannotBeCommitted_IsUndoneAfterTheLeastElectionTimeout()
    {
        var cluster = new MiniCluster(2, 1);
        cluster.RunUntil(() => Changes(cluster, 0).Length == 1).ShouldBeTrue();
        cluster.Stop(1);
        var stopped = cluster.Now;
        cluster.RunUntil(() => Changes(cluster, 0).Length == 2, 2).ShouldBeTrue();
        (cluster.Now - stopped).ShouldBeGreaterThanOrEqualTo(TimeSpan.FromMilliseconds(490));
        Changes(cluster, 0)
            .Select(change => (change.Cause, change.Voters.Count))
            .ShouldBe([(GroupCause.Seated, 2), (GroupCause.Undone, 1)]);

        // And the group works as before.
        cluster.Give(0, new Input.Raised(cluster.Panic(1, 0), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(0).Any(), 2).ShouldBeTrue();
    }

    [Fact]
    public void G2_NewMaster_ChangesNothingBeforeItsNoOpIsCommitted()
    {
        var cluster = Joined(6);
        Dies(cluster, cluster.Master);
        cluster.RunUntil(() => HasMaster(cluster) && Changes(cluster, cluster.Master).Length > 0, 5).ShouldBeTrue();
        var master = cluster.Master;
        var effects = cluster.Of<Effect>(master).ToList();
        var ready = effects.FindIndex(effect =>
            effect is Effect.Committed committed
            && committed.Entries.Any(entry =>
                entry.Payload is EntryPayload.NoOp && entry.Term == cluster.Status(master).Term
            )
        );
        var changed = effects.FindIndex(effect =>
            effect is Effect.Persist persist
            && persist.Write.Append.Any(entry => entry.Payload is EntryPayload.GroupChanged)
        );
        ready.ShouldBeInRange(0, changed - 1);
    }

    [Fact]
    public void G2_TwoDeathsAtOnce_AreTwoChangesOneAfterTheOther()
    {
        var cluster = Joined();
        var master = cluster.Master;
        var victims = cluster.Running.Where(node => node != master).Take(2).ToArray();
        foreach (var victim in victims)
        {
            Dies(cluster, victim);
        }

        Becomes(cluster, [.. Enumerable.Range(0, 5).Except(victims)]).ShouldBeTrue();
        var open = 0;
        foreach (var effect in cluster.Of<Effect>(master))
        {
            open += effect switch
            {
                Effect.Persist persist => persist.Write.Append.Count(IsChange),
                Effect.Committed committed => -committed.Entries.Count(IsChange),
                _ => 0,
            };
            open.ShouldBeInRange(0, 1);
        }

        static bool IsChange(Entry entry) => entry.Payload is EntryPayload.GroupChanged;
    }

    [Fact]
    public void G4_FollowerThatHasTheLogButNotOnItsDisk_IsNotPromoted()
    {
        var cluster = Joined(6);
        cluster.Stall(5);
        var victim = cluster.Running.First(node => node < 5 && node != cluster.Master);
        Dies(cluster, victim);
        int[] four = [.. Enumerable.Range(0, 5).Where(node => node != victim)];
        Becomes(cluster, four).ShouldBeTrue();
        cluster.Run(3);
        Group(cluster).ShouldBe(four);
        cluster.Unstall(5);
        Becomes(cluster, [.. four, 5]).ShouldBeTrue();
    }

    [Fact]
    public void G4_FollowerWithAnOpenIncident_IsPassedOver()
    {
        var cluster = Joined(7);
        var master = cluster.Master;
        cluster.Give(master, new Input.Raised(cluster.Panic(5, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>().Any()).ShouldBeTrue();
        var victim = cluster.Running.First(node => node < 5 && node != master);
        Dies(cluster, victim);
        Becomes(cluster, [.. Enumerable.Range(0, 5).Where(node => node != victim), 6]).ShouldBeTrue();
    }

    [Fact]
    public void G5_PlannedStopOfAVoter_AddsAndThenRemoves()
    {
        var cluster = Joined(6);
        var leaves = (cluster.Master + 1) % 5;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Answer(cluster) == "", 5).ShouldBeTrue();
        Changes(cluster, cluster.Master)
            .Select(change => change.Cause)
            .ShouldBe([GroupCause.Seated, GroupCause.Stopped]);
        cluster.Run(3);
        Group(cluster).ShouldBe([.. Enumerable.Range(0, 6).Where(node => node != leaves)]);
    }

    [Fact]
    public void G5_PlannedStopOfTheMaster_TransfersFirst()
    {
        var cluster = Joined();
        var leaves = cluster.Master;
        var term = cluster.Status(leaves).Term;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Answer(cluster) == "", 5).ShouldBeTrue();
        cluster.Master.ShouldNotBe(leaves);
        cluster.Status(cluster.Master).Term.ShouldBe(new Term(term.Value + 1));
        Group(cluster).ShouldBe([.. Enumerable.Range(0, 5).Where(node => node != leaves)]);
    }

    [Fact]
    public void G5_PlannedStopOfTheMaster_TheNextOneAddsAndThenRemovesToo()
    {
        // It has only just begun, and no follower has answered it yet.
        var cluster = Joined(6);
        var leaves = cluster.Master;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Answer(cluster) == "", 5).ShouldBeTrue();
        Changes(cluster, cluster.Master)
            .Select(change => change.Cause)
            .ShouldBe([GroupCause.Seated, GroupCause.Stopped]);
    }

    [Fact]
    public void G5_PlannedStopOfANodeThatIsAboutToBePromoted_IsNotGrantedWhileAVoteIsOnItsWay()
    {
        // Which moment matters is not known here, so all are tried; the wish is on its way to the disk for a while.
        var granted = 0;
        for (var ms = 0; ms < 300; ms += 5)
        {
            var cluster = new MiniCluster(2, 1);
            cluster.RunUntil(() => cluster.Status(0).IsReady && cluster.Status(1).Master is not null).ShouldBeTrue();
            cluster.Run(ms / 1000.0);
            AskToStop(cluster, 1);
            cluster.Stall(0);
            cluster.Run(0.03);
            cluster.Unstall(0);
            cluster.RunUntil(() => Answer(cluster) is not null).ShouldBeTrue();
            if (Answer(cluster)!.Length > 0)
            {
                continue;
            }

            granted++;
            Group(cluster).ShouldBe([0], $"after {ms} ms");
            cluster.Run(0.5);
            Group(cluster).ShouldBe([0], $"after {ms} ms");
        }

        granted.ShouldBeGreaterThan(0);
    }

    [Fact]
    public void G5_PlannedStopThatWouldLeaveNoMajority_IsRefused()
    {
        var cluster = Joined(3, 3);
        var master = cluster.Master;
        var others = cluster.Running.Where(node => node != master).ToArray();
        cluster.Stop(others[0]);
        cluster.Run(2);
        AskToStop(cluster, others[1]);
        cluster.RunUntil(() => Answer(cluster) is not null, 2).ShouldBeTrue();
        Answer(cluster)!.ShouldContain("would lose quorum");
        Group(cluster).ShouldBe([0, 1, 2]);
    }

    [Fact]
    public void G5_PlannedStopWhoseOnlySuccessorIsToStopToo_IsRefused()
    {
        var cluster = Joined(4, 3);
        var master = cluster.Master;
        var others = Group(cluster).Where(node => node != master).ToArray();
        AskToStop(cluster, 3);
        cluster.RunUntil(() => Answer(cluster) == "", 2).ShouldBeTrue();
        cluster.Stop(others[0]);
        cluster.Run(2);
        AskToStop(cluster, others[1], nonce: 12);
        cluster.RunUntil(() => Answer(cluster, 12) is not null, 2).ShouldBeTrue();
        Answer(cluster, 12)!.ShouldContain("would lose quorum");
    }

    [Fact]
    public void G5_PlannedStopWhoseOnlySuccessorIsAskedToStopAtTheSameMoment_IsRefused()
    {
        var cluster = Joined(4, 3);
        var others = Group(cluster).Where(node => node != cluster.Master).ToArray();
        cluster.Stop(others[0]);
        cluster.Run(2);
        AskToStop(cluster, 3);
        AskToStop(cluster, others[1], nonce: 12);
        cluster.RunUntil(() => Answer(cluster) is not null && Answer(cluster, 12) is not null, 2).ShouldBeTrue();
        Answer(cluster).ShouldBe("");
        Answer(cluster, 12)!.ShouldContain("would lose quorum");
    }

    [Fact]
    public void G5_PlannedStopOfTheOnlyVoter_IsRefused()
    {
        var cluster = Joined(1, 1);
        AskToStop(cluster, 0);
        cluster.RunUntil(() => Answer(cluster) is not null, 2).ShouldBeTrue();
        Answer(cluster)!.ShouldContain("would lose quorum");
    }

    [Fact]
    public void G5_PlannedStopThatIsTakenBack_GivesTheVoteBack()
    {
        var cluster = Joined();
        var leaves = (cluster.Master + 1) % 5;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Answer(cluster) == "", 5).ShouldBeTrue();
        AskToStop(cluster, leaves, isOff: true, nonce: 12);
        cluster.RunUntil(() => Answer(cluster, 12) == "", 5).ShouldBeTrue();
        Becomes(cluster, 0, 1, 2, 3, 4).ShouldBeTrue();
    }

    [Fact]
    public void G5_StoppedNodeThatRestarts_IsPromotedAgain()
    {
        var cluster = Joined();
        var leaves = (cluster.Master + 1) % 5;
        AskToStop(cluster, leaves);
        cluster.RunUntil(() => Answer(cluster) == "", 5).ShouldBeTrue();
        cluster.Stop(leaves);
        cluster.Run(3);
        Group(cluster).ShouldNotContain(leaves);
        cluster.Boot[leaves]++;
        cluster.Start(leaves);
        Becomes(cluster, 0, 1, 2, 3, 4).ShouldBeTrue();
    }

    /// <summary>A death is acked, and before the group changes the master's disk takes nothing more.</summary>
    private static void DiesAndStalls(MiniCluster cluster, int victim, int master)
    {
        Dies(cluster, victim);
        cluster
            .RunUntil(() => cluster.Status(master).State.Incidents.Values.Any(incident => incident.IsAcked))
            .ShouldBeTrue();
        cluster.Run(0.5);
        cluster.Stall(master);
    }

    // Its copy is as old as its answers, and the log goes on meanwhile.
    [Theory]
    [InlineData(350, true)]
    [InlineData(450, false)]
    public void G4_FollowerWhoseDiskLagsBehind_IsPromotedOnlyWithinTheLeastElectionTimeout(int lagsMs, bool isVoter)
    {
        var cluster = Joined(6);
        var (master, slow) = (cluster.Master, cluster.Disks[5].State.Disk);
        cluster.MoreDelay = message =>
            message is Message.AppendEntriesReply reply && reply.Disk == slow
                ? TimeSpan.FromMilliseconds(lagsMs)
                : TimeSpan.Zero;
        Dies(cluster, cluster.Running.First(node => node < 5 && node != master));
        for (ulong word = 1; word <= 250; word++)
        {
            var report = cluster.Panic(master, master, word).Event with { Waiter = Waiter.Nobody, WindowMs = null };
            report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
            cluster.Give(master, new Input.Raised(new Report(report, cluster.Now, null), null));
            cluster.Run(0.02);
        }

        Changes(cluster, master).Any(change => change.Cause == GroupCause.Seated).ShouldBe(isVoter);
    }

    // G6: of four that live and one that is told to die, three have seats.
    [Fact]
    public void G6_FollowerThatIsReportedFailing_CountsNotAsLive()
    {
        const int dying = 4;
        var cluster = new MiniCluster(5, 3);
        cluster.Stop(dying);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 4))
            .ShouldBeTrue();
        cluster.Give(3, new Input.Raised(cluster.Panic(dying, 3), new DeviceRef(0, 1)));
        cluster.Run(1);
        cluster.Start(dying);
        cluster.Run(5);
        cluster.Status(cluster.Master).State.OpenFatal(new NodeId(dying)).ShouldNotBeNull();
        cluster.Status(cluster.Master).Health[dying].ShouldBe(NodeHealth.Up);
        Group(cluster).ShouldBe([0, 1, 2]);
    }
}
