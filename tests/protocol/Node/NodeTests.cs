using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What one node says to its peers and its master, and how often (protocol.md 4, 7, 8).</summary>
public class NodeTests
{
    private static readonly AuditDetails Anna = new("anna", "", 0);

    private readonly NodeFixture fixture = new();

    [Fact]
    public void Link_CarriesNothing_BeforeThePeerHasAnsweredItsHello()
    {
        fixture.Comes(1, new Message.LivenessProbe(1));
        fixture.Facts<DiagnosticEvent.FrameDropped>().ShouldHaveSingleItem().Reason.ShouldContain("not open");
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Sent<Message.Hello>().ShouldHaveSingleItem().WantsAnswer.ShouldBeTrue();
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Sent<Message.Hello>().ShouldBeEmpty();
        fixture.Comes(1, new Message.LivenessProbe(1));
        fixture.Facts<DiagnosticEvent.FrameDropped>().ShouldHaveSingleItem().Reason.ShouldContain("hello");
        fixture.Sent<Message.LivenessReply>().ShouldBeEmpty();

        fixture.Greets(1);
        fixture.Facts<DiagnosticEvent.LinkUp>().Length.ShouldBe(1);
        fixture.Greets(1);
        fixture.Facts<DiagnosticEvent.LinkUp>().ShouldBeEmpty();
        fixture.Comes(1, new Message.LivenessProbe(1));
        fixture.Sent<Message.LivenessReply>().ShouldHaveSingleItem().Boot.ShouldBe(NodeFixture.Boot(0));
    }

    // Its peer was added to the map just after it had dialled: that the link is open was told before it was one.
    [Fact]
    public void Link_ThatWasOpenBeforeItWasKnown_ComesUpWithItsPeersHello()
    {
        fixture.Greets(1);
        fixture.Sent<Message.Hello>().ShouldHaveSingleItem().WantsAnswer.ShouldBeTrue();
        fixture.Greets(1);
        fixture.Facts<DiagnosticEvent.LinkUp>().Length.ShouldBe(1);
    }

    [Fact]
    public void Link_ThatIsRefused_SaysAtOnceThatTheAgentIsDown()
    {
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Greets(1);
        fixture.Does(new Input.LinkClosed(NodeFixture.Link(1), LinkLoss.Refused));
        fixture.Facts<DiagnosticEvent.LinkDown>().Length.ShouldBe(1);
        fixture
            .Facts<DiagnosticEvent.HealthChanged>()
            .ShouldBe([new DiagnosticEvent.HealthChanged(new NodeId(1), NodeHealth.AgentDown)]);
        fixture.Does(new Input.LinkClosed(NodeFixture.Link(1), LinkLoss.Refused));
        fixture.Facts<DiagnosticEvent.LinkDown>().ShouldBeEmpty();
        fixture.Facts<DiagnosticEvent.HealthChanged>().ShouldBeEmpty();
    }

    [Fact]
    public void Refusal_ByAPeer_IsReportedOnceForEachReason()
    {
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        foreach (var (reason, reported) in new[] { ("old", 1), ("old", 0), ("new", 1) })
        {
            fixture.Comes(1, new Message.Refused(reason));
            fixture.Facts<DiagnosticEvent.RefusedByPeer>().Length.ShouldBe(reported);
        }
    }

    [Fact]
    public void Proposal_IsSaidAgainEachHalfSecond_UntilItIsAnsweredOrTakenBack()
    {
        var proposal = new EntryPayload.HandlerDeclared(
            new HandlerDeclaration("mail", [], default, false, false, false)
        );
        fixture.Follows(1);
        fixture.Does(new Input.Asked(9, proposal));
        fixture.Sent<Message.Asking>().ShouldBe([new Message.Asking(9, proposal) { Term = new Term(2) }]);
        fixture.Runs(498);
        fixture.Sent<Message.Asking>().ShouldBeEmpty();
        fixture.Runs(3);
        fixture.Sent<Message.Asking>().Length.ShouldBe(1);
        fixture.Comes(1, new Message.Granting(9, "no") { Term = new Term(2) });
        fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "no")]);
        fixture.Comes(1, new Message.Granting(9, "no") { Term = new Term(2) });
        fixture.Done<Effect.Granted>().ShouldBeEmpty();

        fixture.Does(new Input.Asked(10, proposal));
        fixture.Does(new Input.Withdrawn(10));
        fixture.Runs(2_000);
        fixture.Sent<Message.Asking>().ShouldBeEmpty();

        fixture.Does(new Input.Asked(11, proposal));
        fixture.Reads(proposal);
        fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(11, "")]);
    }

    [Fact]
    public void Presence_IsReportedOften_UntilTheLogHasThisBoot()
    {
        fixture.Follows(1);
        fixture.Runs(2);
        fixture.Sent<Message.Presence>().Length.ShouldBe(1);
        fixture.Runs(3_000);
        fixture.Sent<Message.Presence>().Length.ShouldBeInRange(9, 11);
        fixture.Reads(new EntryPayload.Joined(new NodeId(0), NodeFixture.Boot(0), new DiskId(100)));
        fixture.Runs(400);
        fixture.Runs(8_000);
        fixture.Sent<Message.Presence>().Length.ShouldBeInRange(4, 5);
        fixture.Does(new Input.HandlersPresent(["mail"]));
        fixture.Sent<Message.Presence>().ShouldHaveSingleItem().Handlers.ShouldBe(["mail"]);
    }

    [Fact]
    public void Handler_IsStartedOnce_AndNotForAnEarlierProcess()
    {
        fixture.Follows(1);
        fixture.Does(new Input.HandlersPresent(["mail"]));
        var process = fixture.Sent<Message.Presence>()[0].Process;
        var incident = new IncidentId(new LogIndex(4));
        var second = TimeSpan.FromSeconds(1);
        var call = new HandlerCall(incident, "mail", new NodeId(2), EventKind.Panic, null, second, new Term(2));
        fixture.Comes(1, new Message.HandlerStart(call, process + 1, fixture.Now));
        fixture.Done<Effect.StartHandler>().ShouldBeEmpty();
        fixture.Comes(1, new Message.HandlerStart(call, process, fixture.Now));
        fixture.Done<Effect.StartHandler>().ShouldHaveSingleItem().Call.ShouldBe(call);
        fixture.Comes(1, new Message.HandlerStart(call, process, fixture.Now));
        fixture.Done<Effect.StartHandler>().ShouldBeEmpty();

        var result = new HandlerResult("mail", HandlerOutcome.Done, 5, "");
        fixture.Does(new Input.HandlerAnswered(incident, result) { Term = call.Term });
        fixture
            .Sent<Message.HandlerAnswer>()
            .ShouldBe([new Message.HandlerAnswer(incident, result) { Term = call.Term }]);
    }

    [Fact]
    public void Node_ThatStarts_WantsToBeWokenAfterThat() =>
        fixture.NextWake.ShouldBe(fixture.Now + TimeSpan.FromMilliseconds(1));

    // Who has no cluster believes no recovery, and one of this cluster from the moment that it is its own.
    [Fact]
    public void Recovery_ReportedBeforeTheFirstEntry_CountsFromThatOn()
    {
        var empty = new NodeFixture(isEmpty: true);
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(9), new Voter(new NodeId(1), new DiskId(101)), []);
        empty.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        empty.Greets(1, recoveries: [mark]);
        Lineage().ShouldBe(default);
        empty.Comes(1, new Message.Adopt(empty.BootstrapEntry));
        Lineage().ShouldBe(Protocol.Lineage.Of(new ClusterId(7), [mark]));

        Lineage Lineage()
        {
            empty.Comes(1, new Message.LivenessProbe(1));
            return empty.Done<Effect.Send>().Single(send => send.Frame.Message is Message.LivenessReply).Frame.Lineage;
        }
    }

    // Neither is another cluster to who has none. Both were let in then, and one of them speaks to nobody here any more.
    [Fact]
    public void Peer_LetInBeforeThisNodeHadACluster_IsRefusedWhereItsOwnIsAnother()
    {
        var empty = new NodeFixture(isEmpty: true);
        foreach (var (peer, cluster) in new[] { (1, 7ul), (2, 8ul) })
        {
            empty.Does(new Input.LinkOpened(NodeFixture.Link(peer)));
            empty.Greets(peer, cluster);
            empty.Facts<DiagnosticEvent.LinkUp>().ShouldHaveSingleItem();
        }

        empty.Comes(1, new Message.Adopt(empty.BootstrapEntry));
        empty.Done<Effect.CloseLink>().ShouldHaveSingleItem().Link.ShouldBe(NodeFixture.Link(2));
        empty.Comes(2, new Message.LivenessProbe(1));
        empty.Sent<Message.LivenessReply>().ShouldBeEmpty();
    }

    // Two addresses of the map are mixed up.
    [Fact]
    public void Peer_ThatSpeaksWhereAnotherIsExpected_IsRefused()
    {
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        var own = fixture.Sent<Message.Hello>().ShouldHaveSingleItem();
        fixture.Comes(1, own with { Node = new NodeId(2), Nonce = 502, Answers = own.Nonce });
        fixture.Facts<DiagnosticEvent.LinkUp>().ShouldBeEmpty();
        fixture
            .Sent<Message.Refused>()
            .ShouldHaveSingleItem()
            .Reason.ShouldBe("expected n01 on this link, but n02 answered: check the addresses in the topology");
    }

    // It believes only what answers its own hello, and shall know by whom it is out.
    [Fact]
    public void Peer_WhoseDiskIsOut_IsToldTheRecoveryWithTheRefusal()
    {
        var (survivor, lost) = (new Voter(new NodeId(1), new DiskId(101)), new Voter(new NodeId(2), new DiskId(102)));
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(1), survivor, [lost]);
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Greets(1, recoveries: [mark]);
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(2)));
        fixture.Greets(2);
        var hello = fixture.Sent<Message.Hello>().ShouldHaveSingleItem();
        (hello.Answers, hello.Recoveries).ShouldBe((502ul, [mark]));
        fixture.Sent<Message.Refused>().ShouldHaveSingleItem().Reason.ShouldContain("declared lost");
    }

    [Fact]
    public void Presence_IsToldToANewMasterAtOnce()
    {
        fixture.Follows(1);
        fixture.Reads(new EntryPayload.Joined(new NodeId(0), NodeFixture.Boot(0), new DiskId(100)));
        fixture.Runs(2);
        fixture.Does(new Input.HandlersPresent(["mail"]));
        fixture.Runs(100);
        fixture.Sent<Message.Presence>().ShouldBeEmpty();
        fixture.Follows(2);
        fixture.Runs(2);
        fixture.Sent<Message.Presence>().Length.ShouldBe(1);
    }

    // The asker may have been away for longer than the log reaches back.
    [Fact]
    public void Proposal_ThatASnapshotHas_IsGranted()
    {
        var proposal = new EntryPayload.HandlerDeclared(
            new HandlerDeclaration("mail", [], default, false, false, false)
        );
        fixture.Follows(1);
        fixture.Does(new Input.Asked(9, proposal));
        var snapshot = new Snapshot(
            new LogIndex(90),
            new Term(2),
            [fixture.BootstrapEntry, new Entry(new LogIndex(80), new Term(2), proposal)]
        );
        fixture.Comes(1, new Message.InstallSnapshot(new Term(2), new DiskId(101), snapshot, 999));
        fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "")]);
    }

    [Fact]
    public void Change_OfTheControlGroup_IsReportedByEveryNode()
    {
        Voter[] voters =
        [
            .. Enumerable.Range(0, 3).Select(node => new Voter(new NodeId(node), new DiskId((UInt128)(100 + node)))),
        ];
        var change = new EntryPayload.GroupChanged([.. voters[..2]], voters[2], GroupCause.Stopped, null);
        fixture.Follows(1);
        fixture.Reads(change);
        fixture.Facts<DiagnosticEvent.GroupChanged>().ShouldHaveSingleItem().Change.ShouldBe(change);
    }

    // Whoever leads may be gone before he can say so.
    [Fact]
    public void Proposal_IsGrantedOnceTheLogOfThisNodeHasIt()
    {
        var incident = new IncidentId(new LogIndex(2));
        fixture.Follows(1);
        fixture.Reads(new EntryPayload.Opened(new NodeId(2), default, 0, EventKind.Panic, null, 0, null, []));
        EntryPayload[] proposals =
        [
            new EntryPayload.HandlerDeclared(new HandlerDeclaration("mail", [], default, false, false, false)),
            new EntryPayload.HandlerDropped("mail"),
            new EntryPayload.ChannelDeclared("pager"),
            new EntryPayload.Notified(
                incident,
                "pager",
                NotificationMoment.Opened,
                NotificationStage.Started,
                1,
                new NodeId(0),
                7,
                ""
            ),
            new EntryPayload.Muted(null, [], 1_000, false, Anna),
            new EntryPayload.Unmuted(new LogIndex(7), Anna),
            new EntryPayload.Closed(incident, CloseReason.Operator, "anna"),
        ];
        foreach (var proposal in proposals)
        {
            fixture.Does(new Input.Asked(9, proposal));
            fixture.Done<Effect.Granted>().ShouldBeEmpty(proposal.GetType().Name);
            fixture.Reads(proposal);
            fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "")], proposal.GetType().Name);
        }
    }

    // An old log does not have what has come since.
    [Fact]
    public void Proposal_ThatSomethingBeNoMore_IsGrantedOnlyWhereAMasterIsKnown()
    {
        fixture.Does(new Input.Asked(10, new EntryPayload.Unmuted(new LogIndex(1), Anna)));
        fixture.Done<Effect.Granted>().ShouldBeEmpty();
        fixture.Follows(1);
        fixture.Reads(new EntryPayload.NoOp());
        fixture.Done<Effect.Granted>().Select(granted => granted.Nonce).ShouldBe([10ul]);
    }

    // Said again, the first wish would undo the second, which is granted.
    [Fact]
    public void Proposal_ForAHandler_IsGranted_AlsoWhereALaterOneCameWithIt()
    {
        var mail = new HandlerDeclaration("mail", [], default, false, false, false);
        fixture.Follows(1);
        fixture.Does(new Input.Asked(9, new EntryPayload.HandlerDeclared(mail)));
        fixture.Reads(
            new EntryPayload.HandlerDeclared(mail),
            new EntryPayload.HandlerDeclared(mail with { Required = true })
        );
        fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(9, "")]);
        fixture.Status().State.Handlers["mail"].Handler.Required.ShouldBeTrue();
    }

    [Fact]
    public void Master_WasHeardWhenItWas_HoweverLongThisProcessStoodStillSince()
    {
        fixture.Follows(1);
        fixture.Does(new Input.Woke(), afterMs: 60_000);
        fixture.Status().MasterHeardAgo.ShouldBe(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void Copy_HasNoAge_UntilItHasCaughtUp_AndAgesWhileItIsBehind()
    {
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Greets(1);
        var own = fixture.Status().LastIndex;

        MasterHasCommitted(own.Value + 50);
        (fixture.Status().IsCatchingUp, fixture.Status().CopyAge).ShouldBe((true, null));
        fixture.Follows(1);
        (fixture.Status().IsCatchingUp, fixture.Status().CopyAge).ShouldBe((false, TimeSpan.Zero));
        MasterHasCommitted(own.Value + 50);
        fixture.Status().CopyAge.ShouldBe(TimeSpan.FromMilliseconds(100));

        void MasterHasCommitted(long index)
        {
            var beat = new Message.AppendEntries(new(2), new(101), new(index), new(2), new(index), 1, []);
            fixture.Does(new Input.Arrived(NodeFixture.Link(1), new Frame(0, 0, 0, beat)), afterMs: 100);
        }
    }

    // The hello that told it may have been lost.
    [Fact]
    public void Recovery_ThatAPeerDoesNotKnow_IsReportedAgainWithEachHeartbeatsTime()
    {
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(1), new Voter(new NodeId(1), new DiskId(101)), []);
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(2)));
        fixture.Greets(2);
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Greets(1, recoveries: [mark]);
        fixture.Runs(299);
        Reported().ShouldBeEmpty();
        fixture.Runs(1);
        Reported().ShouldHaveSingleItem().Recoveries.ShouldBe([mark]);
        Reported().ShouldBeEmpty();

        Message.Hello[] Reported()
        {
            fixture.Comes(2, new Message.LivenessProbe(1));
            return fixture.Sent<Message.Hello>();
        }
    }

    // Another node's master waits for it, and is told that nothing was started.
    [Fact]
    public void Handler_WhoseStartCameTooLate_IsToldToHaveTimedOut()
    {
        fixture.Follows(1);
        var incident = new IncidentId(new LogIndex(4));
        var call = new HandlerCall(incident, "mail", new NodeId(2), EventKind.Panic, null, default, new Term(2));
        fixture.Does(new Input.Returned(new Effect.StartHandler(call, new Decision(new Term(2), fixture.Now))));
        var answer = fixture.Sent<Message.HandlerAnswer>().ShouldHaveSingleItem();
        (answer.Incident, answer.Result.Handler, answer.Result.Outcome).ShouldBe(
            (incident, "mail", HandlerOutcome.TimedOut)
        );
    }
}
