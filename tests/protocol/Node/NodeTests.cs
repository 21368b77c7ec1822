using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What one node says to its peers and its master, and how often (protocol.md 4, 7, 8).</summary>
public class NodeTests
{
    private static readonly Warrant Anna = new("anna", "", 0);

    private readonly NodeBed bed = new();

    [Fact]
    public void Link_CarriesNothing_BeforeThePeerHasAnsweredItsHello()
    {
        bed.Comes(1, new Message.LifeProbe(1));
        bed.Facts<Fact.FrameDropped>().ShouldHaveSingleItem().Reason.ShouldContain("not open");
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        bed.Said<Message.Hello>().ShouldHaveSingleItem().WantsAnswer.ShouldBeTrue();
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        bed.Said<Message.Hello>().ShouldBeEmpty();
        bed.Comes(1, new Message.LifeProbe(1));
        bed.Facts<Fact.FrameDropped>().ShouldHaveSingleItem().Reason.ShouldContain("hello");
        bed.Said<Message.LifeReply>().ShouldBeEmpty();

        bed.Greets(1);
        bed.Facts<Fact.LinkUp>().Length.ShouldBe(1);
        bed.Greets(1);
        bed.Facts<Fact.LinkUp>().ShouldBeEmpty();
        bed.Comes(1, new Message.LifeProbe(1));
        bed.Said<Message.LifeReply>().ShouldHaveSingleItem().Life.ShouldBe(NodeBed.Life(0));
    }

    // Its peer was added to the map just after it had dialled: that the link is open was told before it was one.
    [Fact]
    public void Link_ThatWasOpenBeforeItWasKnown_ComesUpWithItsPeersHello()
    {
        bed.Greets(1);
        bed.Said<Message.Hello>().ShouldHaveSingleItem().WantsAnswer.ShouldBeTrue();
        bed.Greets(1);
        bed.Facts<Fact.LinkUp>().Length.ShouldBe(1);
    }

    [Fact]
    public void Link_ThatIsRefused_SaysAtOnceThatTheAgentIsDown()
    {
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        bed.Greets(1);
        bed.Does(new Input.LinkClosed(NodeBed.Link(1), LinkLoss.Refused));
        bed.Facts<Fact.LinkDown>().Length.ShouldBe(1);
        bed.Facts<Fact.HealthChanged>().ShouldBe([new Fact.HealthChanged(new NodeId(1), NodeHealth.AgentDown)]);
        bed.Does(new Input.LinkClosed(NodeBed.Link(1), LinkLoss.Refused));
        bed.Facts<Fact.LinkDown>().ShouldBeEmpty();
        bed.Facts<Fact.HealthChanged>().ShouldBeEmpty();
    }

    [Fact]
    public void Refusal_ByAPeer_IsToldOnceForEachReason()
    {
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        foreach (var (reason, told) in new[] { ("old", 1), ("old", 0), ("new", 1) })
        {
            bed.Comes(1, new Message.Refused(reason));
            bed.Facts<Fact.RefusedByPeer>().Length.ShouldBe(told);
        }
    }

    [Fact]
    public void Wish_IsSaidAgainEachHalfSecond_UntilItIsAnsweredOrTakenBack()
    {
        var wish = new EntryPayload.HandlerDeclared(new HandlerDeclaration("mail", [], default, false, false, false));
        bed.Follows(1);
        bed.Does(new Input.Asked(9, wish));
        bed.Said<Message.Asking>().ShouldBe([new Message.Asking(9, wish) { Term = new Term(2) }]);
        bed.Runs(498);
        bed.Said<Message.Asking>().ShouldBeEmpty();
        bed.Runs(3);
        bed.Said<Message.Asking>().Length.ShouldBe(1);
        bed.Comes(1, new Message.Granting(9, "no") { Term = new Term(2) });
        bed.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "no")]);
        bed.Comes(1, new Message.Granting(9, "no") { Term = new Term(2) });
        bed.Done<Effect.Granted>().ShouldBeEmpty();

        bed.Does(new Input.Asked(10, wish));
        bed.Does(new Input.Withdrawn(10));
        bed.Runs(2_000);
        bed.Said<Message.Asking>().ShouldBeEmpty();

        bed.Does(new Input.Asked(11, wish));
        bed.Reads(wish);
        bed.Done<Effect.Granted>().ShouldBe([new Effect.Granted(11, "")]);
    }

    [Fact]
    public void Presence_IsToldOften_UntilTheLogHasThisLife()
    {
        bed.Follows(1);
        bed.Runs(2);
        bed.Said<Message.Presence>().Length.ShouldBe(1);
        bed.Runs(3_000);
        bed.Said<Message.Presence>().Length.ShouldBeInRange(9, 11);
        bed.Reads(new EntryPayload.Joined(new NodeId(0), NodeBed.Life(0), new DiskId(100)));
        bed.Runs(400);
        bed.Runs(8_000);
        bed.Said<Message.Presence>().Length.ShouldBeInRange(4, 5);
        bed.Does(new Input.HandlersPresent(["mail"]));
        bed.Said<Message.Presence>().ShouldHaveSingleItem().Handlers.ShouldBe(["mail"]);
    }

    [Fact]
    public void Handler_IsStartedOnce_AndNotForAnEarlierProcess()
    {
        bed.Follows(1);
        bed.Does(new Input.HandlersPresent(["mail"]));
        var process = bed.Said<Message.Presence>()[0].Process;
        var incident = new IncidentId(new LogIndex(4));
        var second = TimeSpan.FromSeconds(1);
        var call = new HandlerCall(incident, "mail", new NodeId(2), EventKind.Panic, null, second, new Term(2));
        bed.Comes(1, new Message.HandlerStart(call, process + 1, bed.Now));
        bed.Done<Effect.StartHandler>().ShouldBeEmpty();
        bed.Comes(1, new Message.HandlerStart(call, process, bed.Now));
        bed.Done<Effect.StartHandler>().ShouldHaveSingleItem().Call.ShouldBe(call);
        bed.Comes(1, new Message.HandlerStart(call, process, bed.Now));
        bed.Done<Effect.StartHandler>().ShouldBeEmpty();

        var result = new HandlerResult("mail", HandlerOutcome.Done, 5, "");
        bed.Does(new Input.HandlerAnswered(incident, result) { Term = call.Term });
        bed.Said<Message.HandlerAnswer>().ShouldBe([new Message.HandlerAnswer(incident, result) { Term = call.Term }]);
    }

    [Fact]
    public void Node_ThatStarts_WantsToBeWokenAfterThat() =>
        bed.NextWake.ShouldBe(bed.Now + TimeSpan.FromMilliseconds(1));

    // Who has no cluster believes no recovery, and one of this cluster from the moment that it is its own.
    [Fact]
    public void Recovery_ToldBeforeTheFirstEntry_CountsFromThatOn()
    {
        var empty = new NodeBed(isEmpty: true);
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(9), new Voter(new NodeId(1), new DiskId(101)), []);
        empty.Does(new Input.LinkOpened(NodeBed.Link(1)));
        empty.Greets(1, recoveries: [mark]);
        Lineage().ShouldBe(default);
        empty.Comes(1, new Message.Adopt(empty.Founding));
        Lineage().ShouldBe(Protocol.Lineage.Of(new ClusterId(7), [mark]));

        Lineage Lineage()
        {
            empty.Comes(1, new Message.LifeProbe(1));
            return empty.Done<Effect.Send>().Single(send => send.Frame.Message is Message.LifeReply).Frame.Lineage;
        }
    }

    // Neither is another cluster to who has none. Both were let in then, and one of them speaks to nobody here any more.
    [Fact]
    public void Peer_LetInBeforeThisNodeHadACluster_IsRefusedWhereItsOwnIsAnother()
    {
        var empty = new NodeBed(isEmpty: true);
        foreach (var (peer, cluster) in new[] { (1, 7ul), (2, 8ul) })
        {
            empty.Does(new Input.LinkOpened(NodeBed.Link(peer)));
            empty.Greets(peer, cluster);
            empty.Facts<Fact.LinkUp>().ShouldHaveSingleItem();
        }

        empty.Comes(1, new Message.Adopt(empty.Founding));
        empty.Done<Effect.CloseLink>().ShouldHaveSingleItem().Link.ShouldBe(NodeBed.Link(2));
        empty.Comes(2, new Message.LifeProbe(1));
        empty.Said<Message.LifeReply>().ShouldBeEmpty();
    }

    // Two addresses of the map are mixed up.
    [Fact]
    public void Peer_ThatSpeaksWhereAnotherIsExpected_IsRefused()
    {
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        var own = bed.Said<Message.Hello>().ShouldHaveSingleItem();
        bed.Comes(1, own with { Node = new NodeId(2), Nonce = 502, Answers = own.Nonce });
        bed.Facts<Fact.LinkUp>().ShouldBeEmpty();
        bed.Said<Message.Refused>()
            .ShouldHaveSingleItem()
            .Reason.ShouldBe("expected n01 on this link, but n02 answered: check the addresses in the topology");
    }

    // It believes only what answers its own hello, and shall know by whom it is out.
    [Fact]
    public void Peer_WhoseDiskIsOut_IsToldTheRecoveryWithTheRefusal()
    {
        var (survivor, lost) = (new Voter(new NodeId(1), new DiskId(101)), new Voter(new NodeId(2), new DiskId(102)));
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(1), survivor, [lost]);
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        bed.Greets(1, recoveries: [mark]);
        bed.Does(new Input.LinkOpened(NodeBed.Link(2)));
        bed.Greets(2);
        var hello = bed.Said<Message.Hello>().ShouldHaveSingleItem();
        (hello.Answers, hello.Recoveries).ShouldBe((502ul, [mark]));
        bed.Said<Message.Refused>().ShouldHaveSingleItem().Reason.ShouldContain("declared lost");
    }

    [Fact]
    public void Presence_IsToldToANewMasterAtOnce()
    {
        bed.Follows(1);
        bed.Reads(new EntryPayload.Joined(new NodeId(0), NodeBed.Life(0), new DiskId(100)));
        bed.Runs(2);
        bed.Does(new Input.HandlersPresent(["mail"]));
        bed.Runs(100);
        bed.Said<Message.Presence>().ShouldBeEmpty();
        bed.Follows(2);
        bed.Runs(2);
        bed.Said<Message.Presence>().Length.ShouldBe(1);
    }

    // The asker may have been away for longer than the log reaches back.
    [Fact]
    public void Wish_ThatASnapshotHas_IsGranted()
    {
        var wish = new EntryPayload.HandlerDeclared(new HandlerDeclaration("mail", [], default, false, false, false));
        bed.Follows(1);
        bed.Does(new Input.Asked(9, wish));
        var snapshot = new Snapshot(
            new LogIndex(90),
            new Term(2),
            [bed.Founding, new Entry(new LogIndex(80), new Term(2), wish)]
        );
        bed.Comes(1, new Message.InstallSnapshot(new Term(2), new DiskId(101), snapshot, 999));
        bed.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "")]);
    }

    [Fact]
    public void Change_OfTheControlGroup_IsToldByEveryNode()
    {
        Voter[] seats =
        [
            .. Enumerable.Range(0, 3).Select(node => new Voter(new NodeId(node), new DiskId((UInt128)(100 + node)))),
        ];
        var change = new EntryPayload.GroupChanged([.. seats[..2]], seats[2], GroupCause.Stopped, null);
        bed.Follows(1);
        bed.Reads(change);
        bed.Facts<Fact.GroupChanged>().ShouldHaveSingleItem().Change.ShouldBe(change);
    }

    // Whoever leads may be gone before he can say so.
    [Fact]
    public void Wish_IsGrantedOnceTheLogOfThisNodeHasIt()
    {
        var incident = new IncidentId(new LogIndex(2));
        bed.Follows(1);
        bed.Reads(new EntryPayload.Opened(new NodeId(2), default, 0, EventKind.Panic, null, 0, null, []));
        EntryPayload[] wishes =
        [
            new EntryPayload.HandlerDeclared(new HandlerDeclaration("mail", [], default, false, false, false)),
            new EntryPayload.HandlerDropped("mail"),
            new EntryPayload.ChannelDeclared("pager"),
            new EntryPayload.Notified(
                incident,
                "pager",
                NoticeMoment.Opened,
                NoticeStage.Started,
                1,
                new NodeId(0),
                7,
                ""
            ),
            new EntryPayload.Muted(null, [], 1_000, false, Anna),
            new EntryPayload.Unmuted(new LogIndex(7), Anna),
            new EntryPayload.Closed(incident, CloseReason.Operator, "anna"),
        ];
        foreach (var wish in wishes)
        {
            bed.Does(new Input.Asked(9, wish));
            bed.Done<Effect.Granted>().ShouldBeEmpty(wish.GetType().Name);
            bed.Reads(wish);
            bed.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "")], wish.GetType().Name);
        }
    }

    // An old log does not have what has come since.
    [Fact]
    public void Wish_ThatSomethingBeNoMore_IsGrantedOnlyWhereAMasterIsKnown()
    {
        bed.Does(new Input.Asked(10, new EntryPayload.Unmuted(new LogIndex(1), Anna)));
        bed.Done<Effect.Granted>().ShouldBeEmpty();
        bed.Follows(1);
        bed.Reads(new EntryPayload.NoOp());
        bed.Done<Effect.Granted>().Select(granted => granted.Nonce).ShouldBe([10ul]);
    }

    // Said again, the first wish would undo the second, which is granted.
    [Fact]
    public void Wish_ForAHandler_IsGranted_AlsoWhereALaterOneCameWithIt()
    {
        var mail = new HandlerDeclaration("mail", [], default, false, false, false);
        bed.Follows(1);
        bed.Does(new Input.Asked(9, new EntryPayload.HandlerDeclared(mail)));
        bed.Reads(
            new EntryPayload.HandlerDeclared(mail),
            new EntryPayload.HandlerDeclared(mail with { Required = true })
        );
        bed.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "")]);
        bed.Status().Book.Handlers["mail"].Handler.Required.ShouldBeTrue();
    }

    [Fact]
    public void Master_WasHeardWhenItWas_HoweverLongThisProcessStoodStillSince()
    {
        bed.Follows(1);
        bed.Does(new Input.Woke(), afterMs: 60_000);
        bed.Status().MasterHeardAgo.ShouldBe(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void Copy_HasNoAge_UntilItHasCaughtUp_AndAgesWhileItIsBehind()
    {
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        bed.Greets(1);
        var own = bed.Status().LastIndex;

        MasterHasCommitted(own.Value + 50);
        (bed.Status().IsCatchingUp, bed.Status().CopyAge).ShouldBe((true, null));
        bed.Follows(1);
        (bed.Status().IsCatchingUp, bed.Status().CopyAge).ShouldBe((false, TimeSpan.Zero));
        MasterHasCommitted(own.Value + 50);
        bed.Status().CopyAge.ShouldBe(TimeSpan.FromMilliseconds(100));

        void MasterHasCommitted(long index)
        {
            var beat = new Message.AppendEntries(new(2), new(101), new(index), new(2), new(index), 1, []);
            bed.Does(new Input.Arrived(NodeBed.Link(1), new Frame(0, 0, 0, beat)), afterMs: 100);
        }
    }

    // The hello that told it may have been lost.
    [Fact]
    public void Recovery_ThatAPeerDoesNotKnow_IsToldAgainWithEachHeartbeatsTime()
    {
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(1), new Voter(new NodeId(1), new DiskId(101)), []);
        bed.Does(new Input.LinkOpened(NodeBed.Link(2)));
        bed.Greets(2);
        bed.Does(new Input.LinkOpened(NodeBed.Link(1)));
        bed.Greets(1, recoveries: [mark]);
        bed.Runs(299);
        Told().ShouldBeEmpty();
        bed.Runs(1);
        Told().ShouldHaveSingleItem().Recoveries.ShouldBe([mark]);
        Told().ShouldBeEmpty();

        Message.Hello[] Told()
        {
            bed.Comes(2, new Message.LifeProbe(1));
            return bed.Said<Message.Hello>();
        }
    }

    // Another node's master waits for it, and is told that nothing was started.
    [Fact]
    public void Handler_WhoseStartCameTooLate_IsToldToHaveTimedOut()
    {
        bed.Follows(1);
        var incident = new IncidentId(new LogIndex(4));
        var call = new HandlerCall(incident, "mail", new NodeId(2), EventKind.Panic, null, default, new Term(2));
        bed.Does(new Input.Returned(new Effect.StartHandler(call, new Decision(new Term(2), bed.Now))));
        var answer = bed.Said<Message.HandlerAnswer>().ShouldHaveSingleItem();
        (answer.Incident, answer.Result.Handler, answer.Result.Outcome).ShouldBe(
            (incident, "mail", HandlerOutcome.TimedOut)
        );
    }
}
