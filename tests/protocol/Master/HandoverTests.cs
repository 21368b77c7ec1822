using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>An operator, or a master that is being stopped, moves leadership to another node (protocol.md 5).</summary>
public class HandoverTests
{
    private const ulong Nonce = 21;

    private static EntryPayload.HandoverAsked To(int? node, string why = "maintenance") =>
        new(node is { } to ? new NodeId(to) : null, new AuditDetails("anna", why, 1_700_000_000_000));

    private static void Ask(MiniCluster cluster, int at, EntryPayload proposal, ulong nonce = Nonce) =>
        cluster.Give(at, new Input.Asked(nonce, proposal));

    private static string? Answer(MiniCluster cluster, ulong nonce = Nonce) =>
        cluster.Of<Effect.Granted>().FirstOrDefault(granted => granted.Nonce == nonce)?.Refusal;

    private static string AnswerOf(MiniCluster cluster, int at, EntryPayload proposal)
    {
        Ask(cluster, at, proposal);
        cluster.RunUntil(() => Answer(cluster) is not null, 5).ShouldBeTrue();
        return Answer(cluster)!;
    }

    private static void HoldTimeoutNow(MiniCluster cluster) =>
        cluster.MoreDelay = message =>
            TimeSpan.FromSeconds(
                message is Message.TimeoutNow or Message.Relayed { Inner: Message.TimeoutNow } ? 60 : 0
            );

    private static int Other(MiniCluster cluster, int than) => cluster.Running.Last(node => node < 5 && node != than);

    [Fact]
    public void Handover_ToAVoter_MakesItMasterAndIsInTheLogOfAll()
    {
        var cluster = Joined(6);
        var old = cluster.Master;
        var term = cluster.Status(old).Term;
        var successor = Other(cluster, old);
        var proposal = To(successor);
        AnswerOf(cluster, 5, proposal).ShouldBeEmpty();
        cluster.Master.ShouldBe(successor);
        cluster.Status(successor).Term.ShouldBe(new Term(term.Value + 1));
        cluster.Run(1);
        foreach (var node in cluster.Running)
        {
            cluster.Status(node).State.Audit.Entries.Select(entry => entry.Payload).ShouldBe([proposal]);
        }
    }

    [Fact]
    public void Handover_ToNobodyInParticular_TakesLessThanTheLeastElectionTimeout()
    {
        var cluster = Joined();
        var old = cluster.Master;
        Ask(cluster, Other(cluster, old), To(null));
        cluster.RunUntil(() => !cluster.Status(old).IsReady, 2).ShouldBeTrue();
        var left = cluster.Now;
        cluster.RunUntil(() => HasMaster(cluster), 2).ShouldBeTrue();
        (cluster.Now - left).ShouldBeLessThan(cluster.Options.ElectionTimeoutMin);
        cluster.RunUntil(() => Answer(cluster) == "", 2).ShouldBeTrue();
        cluster.Master.ShouldNotBe(old);
    }

    [Fact]
    public void Handover_AskedAgainAfterIt_MovesNothingTwice()
    {
        var cluster = Joined();
        var proposal = To(null);
        AnswerOf(cluster, 4, proposal).ShouldBeEmpty();
        var (master, term) = (cluster.Master, cluster.Status(cluster.Master).Term);
        Ask(cluster, 4, proposal, nonce: 22);
        cluster.Run(3);
        Answer(cluster, 22).ShouldBe("");
        (cluster.Master, cluster.Status(master).Term).ShouldBe((master, term));
    }

    // A master that is being stopped requests its own handover, and may be deposed before the request is read.
    [Fact]
    public void Handover_MeantForAMasterThatIsFollowed_LeavesItsSuccessorAlone()
    {
        var cluster = Joined();
        var old = cluster.Master;
        var led = cluster.Status(old).Term;
        cluster.Give(old, new Input.Asked(Nonce, To(null)) { OnlyIn = led });
        cluster.RunUntil(() => Answer(cluster) == "", 2).ShouldBeTrue();
        var (master, term) = (cluster.Master, cluster.Status(cluster.Master).Term);

        cluster.Give(old, new Input.Asked(22, To(null, "rasd is stopped")) { OnlyIn = led });
        cluster.Run(3);

        (cluster.Master, cluster.Status(master).Term).ShouldBe((master, term));
        Answer(cluster, 22).ShouldBe($"the master of term {led} has stepped down");
    }

    [Fact]
    public void Handover_OfAMasterThatHasHandedOverBefore_MovesItAgain()
    {
        var cluster = Joined();
        var first = cluster.Master;
        var other = Other(cluster, first);
        var nonce = Nonce;
        foreach (var to in new[] { other, first, other })
        {
            Ask(cluster, other, To(to, $"wish {nonce}"), ++nonce);
            cluster.RunUntil(() => Answer(cluster, nonce) is not null, 5).ShouldBeTrue();
            Answer(cluster, nonce).ShouldBe("");
            cluster.Run(1);
            cluster.Master.ShouldBe(to);
        }
    }

    // Both requests arrive before the first commits. The second would otherwise move leadership again.
    [Fact]
    public void Handover_OfTwoAtOnce_IsOne()
    {
        var cluster = Joined();
        var old = cluster.Master;
        var voters = cluster.Running.Where(node => node != old).ToArray();
        Ask(cluster, old, To(voters[0], "first"));
        Ask(cluster, old, To(voters[1], "second"), nonce: 22);
        cluster.RunUntil(() => Answer(cluster) is not null && Answer(cluster, 22) is not null, 5).ShouldBeTrue();
        new[] { Answer(cluster)!, Answer(cluster, 22)! }
            .Order()
            .ShouldBe(["", "another handover is in progress; try again in a second"]);
        cluster.Run(1);
        cluster.Status(cluster.Master).State.Audit.Entries.Count.ShouldBe(1);
    }

    // A master that had just lost its majority appended the request.
    [Fact]
    public void Handover_ThatWasLostWithItsTerm_StandsInTheWayOfNoOther()
    {
        var cluster = Joined();
        var old = cluster.Master;
        var successor = Other(cluster, old);
        var others = cluster.Running.Where(node => node != old).ToArray();
        var lost = To(successor, "lost");
        Array.ForEach(others, node => cluster.Cut(old, node));
        Ask(cluster, old, lost);
        cluster.Run(0.1);
        cluster.Disks[old].Entries.ShouldContain(entry => entry.Payload == lost);
        cluster.Give(old, new Input.Withdrawn(Nonce));
        cluster.RunUntil(() => others.Any(node => cluster.Status(node).IsReady), 5).ShouldBeTrue();
        cluster.Run(1);
        cluster.Heal();
        cluster.Run(2);
        Ask(cluster, successor, To(old), nonce: 22);
        cluster.RunUntil(() => Answer(cluster, 22) == "" && HasMaster(cluster), 5).ShouldBeTrue();
        cluster.Master.ShouldBe(old);
        Ask(cluster, old, To(successor), nonce: 23);
        cluster.RunUntil(() => Answer(cluster, 23) is not null, 5).ShouldBeTrue();
        Answer(cluster, 23).ShouldBe("");
    }

    [Fact]
    public void Handover_PanicMeanwhile_IsAcked()
    {
        var cluster = Joined();
        var old = cluster.Master;
        var victim = cluster.Running.First(node => node != old);
        Ask(cluster, old, To(null));
        cluster.RunUntil(() => !cluster.Status(old).IsReady, 2).ShouldBeTrue();
        var raised = cluster.Now;
        cluster.Give(old, new Input.Raised(cluster.Panic(victim, old), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(old).Any(), 5).ShouldBeTrue();
        (cluster.Now - raised).ShouldBeLessThan(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void Handover_ToTheMasterItself_IsRefused()
    {
        var cluster = Joined();
        AnswerOf(cluster, 1, To(cluster.Master)).ShouldBe($"n{cluster.Master:00} is master already");
    }

    [Fact]
    public void Handover_ToAFollowerWithoutAVote_IsRefusedAndNamesTheVoters()
    {
        var cluster = Joined(6);
        AnswerOf(cluster, 1, To(5)).ShouldBe("n05 is not a voter; voters are n00, n01, n02, n03, n04");
        cluster.Status(0).State.Audit.Entries.ShouldBeEmpty("what is refused changes nothing");
    }

    [Fact]
    public void Handover_ToAVoterThatIsNotCaughtUp_IsRefused()
    {
        var cluster = Joined();
        var (master, behind) = (cluster.Master, Other(cluster, cluster.Master));
        cluster.Stall(behind);
        cluster.Give(master, new Input.Raised(cluster.Panic(behind, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(master).Any()).ShouldBeTrue();
        var closed = cluster.Status(master).State.Incidents.Keys.Single();
        Ask(cluster, master, new EntryPayload.Closed(closed, CloseReason.Operator, "anna"), nonce: 22);
        cluster.RunUntil(() => Answer(cluster, 22) == "").ShouldBeTrue();
        AnswerOf(cluster, master, To(behind)).ShouldContain("it is not caught up: its log ends at entry");
        cluster.Of<Effect.Granted>().Last().Code.ShouldBe(RefusalCode.SuccessorBehind);
        cluster.Status(master).IsReady.ShouldBeTrue();
    }

    // Seed 49000000002632, 5 nodes: the voter had just come back, and the log did not have its new boot yet.
    [Fact]
    public void Handover_ToAVoterThatIsReportedFailingInABootThatIsNotInTheLogYet_IsRefused()
    {
        var cluster = Joined();
        var (master, back) = (cluster.Master, Other(cluster, cluster.Master));
        cluster.Stop(back);
        cluster.Boot[back]++;
        cluster.MoreDelay = message =>
            TimeSpan.FromSeconds(message is Message.Presence or Message.Relayed { Inner: Message.Presence } ? 60 : 0);
        cluster.Start(back);
        cluster.Run(0.5);
        cluster.Give(master, new Input.Raised(cluster.Panic(back, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(master).Any()).ShouldBeTrue();
        cluster.Status(master).State.NodeBoots[new NodeId(back)].Current.ShouldNotBe(cluster.BootOf(back));

        // It is refused at once, without an attempt.
        AnswerOf(cluster, master, To(back)).ShouldBe($"n{back:00} cannot take over: it is reported to be going down");
    }

    [Fact]
    public void Handover_ToAVoterThatIsGone_IsRefused()
    {
        var cluster = Joined();
        var gone = Other(cluster, cluster.Master);
        cluster.Stop(gone);
        cluster.Run(1);
        AnswerOf(cluster, cluster.Master, To(gone)).ShouldContain("it does not answer the master");
    }

    [Fact]
    public void Handover_ThatNobodyTakes_TimesOutAndTheMasterGoesOn()
    {
        var cluster = Joined();
        var master = cluster.Master;
        HoldTimeoutNow(cluster);
        AnswerOf(cluster, Other(cluster, master), To(null))
            .ShouldBe($"no voter took over within 500 ms; n{master:00} is still master");
        cluster.Of<Effect.Granted>().Last().Code.ShouldBe(RefusalCode.Final);
        cluster.Status(master).IsReady.ShouldBeTrue();
        cluster.Give(master, new Input.Raised(cluster.Panic(4, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(master).Any(), 2).ShouldBeTrue();
    }

    // Seed 857000000032363, all shapes. A caller learns of a failure only by asking again, perhaps after the next request.
    [Fact]
    public void Handover_ThatFailedBeforeAnother_IsStillRefused()
    {
        var cluster = Joined();
        var master = cluster.Master;
        HoldTimeoutNow(cluster);
        AnswerOf(cluster, master, To(null)).ShouldContain("no voter took over");
        Ask(cluster, master, To(null, "once more"), nonce: 22);
        cluster.Run(0.1);
        Ask(cluster, Other(cluster, master), To(null), nonce: 23);
        cluster.Run(0.1);
        Answer(cluster, 22).ShouldBeNull();
        Answer(cluster, 23).ShouldBe($"the handover failed and another has started; n{master:00} is still master");
    }

    [Fact]
    public void Handover_ThatIsDone_IsNotRefusedByTheSuccessor()
    {
        var cluster = Joined();
        var successor = Other(cluster, cluster.Master);
        AnswerOf(cluster, cluster.Master, To(successor)).ShouldBeEmpty();
        cluster.RunUntil(() => cluster.Status(successor).IsReady, 1).ShouldBeTrue();
        Ask(cluster, successor, To(successor), nonce: 22);
        cluster.Run(0.1);
        Answer(cluster, 22).ShouldBe("");
    }

    // Seed 43000000002194, 5 nodes: on a slow route the transfer was resent a second later, when the master had appended entries that the
    // successor lacked.
    [Fact]
    public void Handover_ThatIsGivenUp_IsNotSentByAnotherRouteAnyMore()
    {
        var cluster = Joined();
        cluster.MoreDelay = _ => TimeSpan.FromMilliseconds(200);
        cluster.Run(10);
        var (master, since) = (cluster.Master, cluster.Now);
        cluster.MoreDelay = message => TimeSpan.FromMilliseconds(message is Message.TimeoutNow ? 60_000 : 200);
        Ask(cluster, master, To(null));
        cluster.Run(5);

        var sent = cluster
            .Effects.Where(seen => seen.At >= since && seen.Effect is Effect.Send { Frame.Message: Message.TimeoutNow })
            .Select(seen => seen.At)
            .ToList();
        sent.ShouldNotBeEmpty();
        (sent[^1] - sent[0]).ShouldBeLessThan(cluster.Options.ElectionTimeoutMin);
    }

    [Fact]
    public void Master_WhileItHandsOver_TakesNoEntries()
    {
        var cluster = Joined();
        cluster.MoreDelay = message => TimeSpan.FromSeconds(message is Message.TimeoutNow ? 60 : 0);
        Ask(cluster, cluster.Master, To(null));
        cluster.Run(0.1);

        Ask(
            cluster,
            cluster.Master,
            new EntryPayload.Muted(null, [], 1, false, new AuditDetails("anna", "", 0)),
            nonce: 22
        );
        cluster.Run(0.1);
        Answer(cluster, 22).ShouldBe("the master is handing over or waiting for its disk; try again");
    }

    // No voter has the whole log when the first report commits, and in this test none campaigns by itself.
    [Fact]
    public void Master_ReportedFailingWithMoreEntriesOnTheirWay_HandsOverWhenAVoterHasThem()
    {
        var cluster = Joined(3, 3);
        var master = cluster.Master;
        cluster.SlowFsync = TimeSpan.FromMilliseconds(20);
        cluster.MoreDelay = static message => TimeSpan.FromSeconds(message is Message.PreVote ? 60 : 0);
        foreach (var witness in cluster.Running.Where(node => node != master))
        {
            cluster.Give(witness, new Input.Raised(cluster.Panic(master, witness), new DeviceRef(0, 1)));
            cluster.Run(0.01);
        }

        cluster.RunUntil(() => cluster.Of<Effect.Alarm>(master).Any(), 1).ShouldBeTrue();
        HasHandedOver().ShouldBeFalse();

        cluster.RunUntil(HasHandedOver, 1).ShouldBeTrue();

        bool HasHandedOver() => cluster.Of<Effect.Send>(master).Any(send => send.Frame.Message is Message.TimeoutNow);
    }

    [Fact]
    public void Handover_OfTheOnlyVoter_IsRefused()
    {
        var cluster = Joined(1, 1);
        AnswerOf(cluster, 0, To(null)).ShouldBe("n00 is the only voter");
    }

    [Fact]
    public void Proposal_ThatNobodyWaitsForAnyMore_IsNotGrantedLater()
    {
        var cluster = Joined(3, 3);
        var asked = Other(cluster, cluster.Master);
        foreach (var other in cluster.Running.Where(node => node != asked))
        {
            cluster.Cut(asked, other);
        }

        cluster.Run(2);
        Ask(cluster, asked, To(null));
        cluster.Run(2);
        cluster.Give(asked, new Input.Withdrawn(Nonce));
        cluster.Heal();
        cluster.Run(5);
        HasMaster(cluster).ShouldBeTrue();
        cluster.Status(0).State.Audit.Entries.ShouldBeEmpty();
    }

    [Fact]
    public void Audit_OfALogThatWasCompacted_KeepsWhatOperatorsDid()
    {
        var cluster = new MiniCluster(3, 3, options: new ProtocolOptions { LogEntriesMax = 20 });
        cluster.RunUntil(() => HasMaster(cluster)).ShouldBeTrue();
        cluster.Run(1);
        var proposal = To(null);
        AnswerOf(cluster, 0, proposal).ShouldBeEmpty();
        for (var report = 0; report < 30; report++)
        {
            cluster.Give(1, new Input.Raised(cluster.Panic(2, 1, (ulong)report), new DeviceRef(0, 1)));
            cluster.Run(0.2);
        }

        cluster.Disks[0].State.Snapshot.ShouldNotBeNull();
        cluster.Stop(0);
        cluster.Start(0);
        cluster.Run(1);
        cluster.Status(0).State.Audit.Entries.Select(entry => entry.Payload).ShouldBe([proposal]);
    }

    [Fact]
    public void Handover_ToAVoterThatIsToStop_IsRefused()
    {
        var cluster = Joined();
        var (master, leaves) = (cluster.Master, Other(cluster, cluster.Master));
        var stop = new EntryPayload.StopPlanned(
            new NodeId(leaves),
            cluster.BootOf(leaves),
            false,
            new AuditDetails("anna", "", 0)
        );
        Ask(cluster, master, stop, nonce: 22);
        cluster.RunUntil(() => cluster.Status(master).State.Group.IsStopping(new NodeId(leaves))).ShouldBeTrue();
        AnswerOf(cluster, master, To(leaves)).ShouldContain("it is being drained or removed");
    }

    // A master appends nothing during a handover, so it must not keep trying if no voter takes over.
    [Fact]
    public void Master_ThatIsReportedFailing_HandsOverOnce()
    {
        var cluster = Joined();
        var master = cluster.Master;
        HoldTimeoutNow(cluster);
        cluster.Give(
            Other(cluster, master),
            new Input.Raised(cluster.Panic(master, Other(cluster, master)), new DeviceRef(0, 1))
        );
        cluster.Run(5);
        cluster.Master.ShouldBe(master);
        cluster
            .Of<Effect.Send>(master)
            .Select(send => send.Frame.Message)
            .OfType<Message.TimeoutNow>()
            .Distinct()
            .ShouldHaveSingleItem();
    }

    // The successor had all committed entries at the time of the request, but later ones never reached its disk.
    [Fact]
    public void Handover_WhoseSuccessorFallsBehindMeanwhile_SaysWhatItLacks()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, Other(cluster, cluster.Master));
        cluster.Stall(other);
        AnswerOf(cluster, master, To(other))
            .ShouldMatch($"^n{other:00} cannot take over: it is not caught up: .*; n{master:00} is still master$");
    }

    // Seed 962000000000610: no voter ever had the whole log.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Handover_WhileReportsComeFasterThanDisksWrite_IsMadeAndLosesNone(bool isPlannedStop)
    {
        const int reportCount = 100;
        var cluster = Joined(6);
        var old = cluster.Master;
        cluster.SlowFsync = TimeSpan.FromMilliseconds(30);
        var stop = new EntryPayload.StopPlanned(new NodeId(old), cluster.BootOf(old), false, To(null).Audit);
        Ask(cluster, old, isPlannedStop ? stop : To(null));
        for (var number = 1UL; number <= reportCount; number++)
        {
            cluster.Give(1, new Input.Raised(ReplicationTests.LinkChange(cluster, number), null));
            cluster.Run(0.01);
        }

        cluster.Master.ShouldNotBe(old);
        cluster.RunUntil(() => cluster.Status(old).State.Incidents.Count == reportCount).ShouldBeTrue();
    }

    [Theory]
    [InlineData(EventKind.LinkChange)]
    [InlineData(EventKind.MemoryFault)]
    [InlineData(EventKind.OutOfMemory)]
    public void Handover_WhoseSuccessorNeverCatchesUp_HoldsUpNoDeathAndOtherReportsOnlyMeanwhile(EventKind kind)
    {
        var cluster = Joined(6);
        var (master, other) = (cluster.Master, Other(cluster, cluster.Master));
        cluster.Stall(other);
        Ask(cluster, master, To(other));
        cluster.Run(0.1);
        cluster.Give(1, new Input.Raised(ReplicationTests.Noted(cluster, kind, 1), null));
        cluster.Give(1, new Input.Raised(cluster.Panic(5, 1), new DeviceRef(0, 2)));
        cluster.Run(0.1);
        Kinds().ShouldBe([EventKind.Panic]);

        // The witness stops, so it cannot resend.
        cluster.Stop(1, LinkLoss.Refused);
        cluster.Run((cluster.Options.ElectionTimeoutMin + cluster.Options.HeartbeatEvery).TotalSeconds);
        Kinds().ShouldBe([EventKind.Panic, kind]);

        IEnumerable<EventKind> Kinds() =>
            cluster.Status(master).State.Incidents.Values.Select(incident => incident.Kind);
    }

    [Fact]
    public void Handover_RequestedWhileAnotherGoesOn_IsToWait()
    {
        var cluster = Joined();
        cluster.MoreDelay = message => TimeSpan.FromSeconds(message is Message.TimeoutNow ? 60 : 0);
        Ask(cluster, cluster.Master, To(null));
        cluster.Run(0.1);
        var another = new EntryPayload.HandoverAsked(null, new AuditDetails("bert", "", 0));
        Ask(cluster, cluster.Master, another, nonce: 22);
        cluster.Run(0.1);
        Answer(cluster, 22)!.ShouldStartWith("another handover is in progress");
    }
}
