using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>One incident's handlers in the dispatcher: which start, their deadlines, and their results (H1 to H5).</summary>
public class HandlerDispatcherTests : IHandlerContext
{
    private static readonly NodeId Self = new(1);
    private static readonly Term Now = new(3);

    private static readonly HandlerDeclaration Drain = new(
        "drain",
        [EventKind.Panic],
        TimeSpan.FromSeconds(20),
        Required: true,
        Idempotent: false,
        NeedsSilence: false
    );

    private readonly List<Effect> effects = [];
    private readonly List<HandlerResult[]> completed = [];
    private readonly LinkTable links;
    private readonly StepContext step;
    private readonly HandlerPlaces places;
    private readonly HandlerDispatcher dispatcher;
    private Incident? incident;
    private Instant ackBy = Instant.Never;
    private bool isTaken = true;
    private bool? isBack = false;

    public HandlerDispatcherTests()
    {
        var topology = new MiniCluster(3, 3, dies: 1).Topology;
        links = new LinkTable(Self, topology, new ProtocolOptions(), new Prng(1), default)
        {
            SayHello = static _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        foreach (var link in links.All)
        {
            link.State = LinkState.Up;
        }

        step = new StepContext(links);
        var (states, options) = (new StateVersions(), new ProtocolOptions());
        var liveness = new FakeLiveness(states);
        places = new HandlerPlaces(options, step, Self, topology, liveness, states);
        dispatcher = new HandlerDispatcher(options, step, Self, places, liveness, this);
        Comes(100);
        places.Note(Self, 7, ["drain", "mail"]);
    }

    Incident? IHandlerContext.FindCommitted(IncidentId id) => incident?.Id == id ? incident : null;

    bool? IHandlerContext.IsBack(Incident incident) => isBack;

    bool IHandlerContext.IsSilent(Incident incident) => incident.FellSilent;

    bool IHandlerContext.IsCutShort(Incident incident, HandlerDeclaration handler) => false;

    Instant IHandlerContext.AckByOf(Incident incident, Instant after) => ackBy > after ? ackBy : Instant.Never;

    bool IHandlerContext.OnHandlersCompleted(Incident incident, EquatableArray<HandlerResult> results)
    {
        completed.Add([.. results]);
        return isTaken;
    }

    private static Instant At(double seconds) => new((long)(seconds * 1_000_000_000));

    private void Comes(double second) => step.Begin(At(second), effects);

    private void Wakes(double second)
    {
        Comes(second);
        dispatcher.Wake(Now);
    }

    private void Opens(params HandlerDeclaration[] handlers) => Opens(EventKind.Panic, Now, handlers);

    private void Opens(EventKind kind, Term term, params HandlerDeclaration[] handlers)
    {
        incident = new Incident
        {
            Id = new IncidentId(new LogIndex(5)),
            OpenedIn = term,
            Victim = new NodeId(4),
            Boot = default,
            SurvivedIncidents = 0,
            Kind = kind,
            Handlers = [.. handlers],
        };
        Begins(incident);
    }

    // An earlier master's entries lie before the first one of this term.
    private void Begins(Incident opened) =>
        dispatcher.Begin(opened, Now, opened.OpenedIn == Now ? opened.Id.Index : opened.Id.Index.Next);

    private HandlerCall[] Calls() => [.. effects.OfType<Effect.StartHandler>().Select(start => start.Call)];

    private void Answers(string handler, HandlerOutcome outcome = HandlerOutcome.Done) =>
        Answers(Self, Now, handler, outcome);

    private void Answers(NodeId from, Term of, string handler, HandlerOutcome outcome) =>
        dispatcher.OnAnswer(
            from,
            new Message.HandlerAnswer(incident!.Id, new HandlerResult(handler, outcome, 0, "")) { Term = of },
            Now
        );

    private HandlerOutcome[] Outcomes()
    {
        completed[^1].ShouldAllBe(result => result.Result == 0, "none of them has one");
        return [.. completed[^1].Select(result => result.Outcome)];
    }

    [Fact]
    public void Incident_IsBegunOnce_AndOnlyIfItWantsAnything()
    {
        Opens();
        dispatcher.NextWake.ShouldBe(Instant.Never);
        completed.ShouldBeEmpty();
        Opens(Drain);
        Begins(incident!);
        Calls().ShouldHaveSingleItem().Handler.ShouldBe("drain");
        dispatcher.Clear();
        dispatcher.NextWake.ShouldBe(Instant.Never);
        Begins(incident! with { IsAnswered = true, OpenedIn = new Term(2) });
        Calls().Length.ShouldBe(1);
        dispatcher.Clear();
        Begins(incident!);
        Calls().Length.ShouldBe(2, "the next term knows of nothing");
    }

    // All routes are cut. A call that was never sent cannot have begun, so even a non-idempotent one may start elsewhere.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Handler_ToWhoseNodeNothingCanBeSent_IsStartedWhereItConnectsNext(bool connects)
    {
        var page = Drain with { Name = "page" };
        places.Note(new NodeId(2), 8, [page.Name]);
        foreach (var link in links.All)
        {
            link.State = LinkState.Down;
        }

        Opens(page);
        Wakes(105);
        places.Note(new NodeId(2), 8, [page.Name]);
        effects.OfType<Effect.Send>().ShouldBeEmpty();
        if (connects)
        {
            places.Note(Self, 7, [page.Name]);
            Wakes(105.2);
            Calls().ShouldHaveSingleItem().Handler.ShouldBe(page.Name);
            return;
        }

        Wakes(110);
        places.Note(new NodeId(2), 8, [page.Name]);
        Wakes(115);
        places.Note(new NodeId(2), 8, [page.Name]);
        Wakes(119.9);
        completed.ShouldBeEmpty();
        Wakes(120.1);
        Outcomes().ShouldBe([HandlerOutcome.Absent]);
    }

    [Theory]
    [InlineData(null, 20)]
    [InlineData(125.0, 20)]
    [InlineData(110.0, 10)]
    [InlineData(90.0, 20)]
    public void Handler_HasItsOwnTime_OrWhatIsLeftUntilTheAnswer(double? answerAt, double seconds)
    {
        ackBy = answerAt is { } at ? At(at) : Instant.Never;
        Opens(Drain);
        Calls().ShouldHaveSingleItem().Deadline.ShouldBe(TimeSpan.FromSeconds(seconds));
        dispatcher.NextWake.ShouldBe(At(100 + seconds));
        Wakes(99.999 + seconds);
        completed.ShouldBeEmpty();
        Wakes(100 + seconds);
        Outcomes().ShouldBe([HandlerOutcome.TimedOut]);
        Answers("drain");
        Outcomes().ShouldBe([HandlerOutcome.TimedOut], "it comes too late");
    }

    // The ack does not wait for this handler, so the ack's deadline must not kill a fence in progress.
    [Fact]
    public void Handler_ThatNobodyWaitsFor_HasItsOwnTime()
    {
        ackBy = At(102);
        Opens(Drain, Drain with { Name = "mail", Required = false });
        Calls().Select(call => call.Deadline.TotalSeconds).ShouldBe([2, 20]);
    }

    // The handler's program had exited there, and the master did not know yet.
    [Fact]
    public void Handler_ThatHasLeftItsNode_IsStartedWhereItIsToo_OnceAtEach()
    {
        var other = new NodeId(2);
        places.Note(other, 8, ["drain"]);
        Opens(Drain);
        Calls().ShouldHaveSingleItem();
        places.Note(Self, 7, ["mail"]);
        Answers(Self, Now, "drain", HandlerOutcome.Absent);
        completed.ShouldBeEmpty();
        effects.OfType<Effect.Send>().ShouldHaveSingleItem().Link.Peer.ShouldBe(other);

        places.Note(Self, 7, ["drain"]);
        Answers(other, Now, "drain", HandlerOutcome.Absent);
        Outcomes().ShouldBe([HandlerOutcome.Absent]);
    }

    // The handler was reconnecting when the start arrived, and is back by the time the master learns that.
    [Fact]
    public void Handler_ThatHasLeftItsNodeAndIsBack_IsStartedAtTheNextAllTheSame()
    {
        var page = Drain with { Name = "page" };
        places.Note(new NodeId(0), 8, [page.Name]);
        places.Note(new NodeId(2), 9, [page.Name]);
        Opens(page);
        Answers(new NodeId(0), Now, page.Name, HandlerOutcome.Absent);
        completed.ShouldBeEmpty();
        effects.OfType<Effect.Send>().Select(send => send.Link.Peer.Value).ShouldBe([0, 2]);
    }

    // Seed 1036000000120069.
    [Theory]
    [InlineData(2_000, true)]
    [InlineData(50, false)]
    public void Presence_ThatANewerOneHasOvertaken_TakesNoHandlersAway(int heldMs, bool isStillThere)
    {
        var node = new NodeId(2);
        places.Note(node, 8, ["away"]);
        places.Note(node, 8, [], TimeSpan.FromMilliseconds(heldMs));
        places.ProcessWith(node, "away").ShouldBe(isStillThere ? 8ul : null);
    }

    // The node is heard only through peers, so no hello shows which process is the later one.
    [Fact]
    public void Presence_OfAProcessThatWasReplaced_TakesNoHandlersAway()
    {
        var node = new NodeId(2);
        places.Note(node, 8, []);
        places.Note(node, 9, ["away"]);
        places.Note(node, 8, []);
        places.ProcessWith(node, "away").ShouldBe(9ul);
    }

    // The node is heard only through peers, and a delayed message arrives from a process that this master never knew.
    [Fact]
    public void Presence_OfTheProcessThatRuns_CountsAgainWhenTheOneThatSeemedToFollowItSaysNoMore()
    {
        var node = new NodeId(2);
        places.Note(node, 9, ["away"]);
        places.Note(node, 8, []);
        Wakes(106.001);
        places.Note(node, 9, ["away"]);
        places.ProcessWith(node, "away").ShouldBe(9ul);
        places.Note(node, 9, ["away", "more"]);
        places.Note(node, 8, []);
        places.ProcessWith(node, "more").ShouldBe(9ul);
    }

    [Fact]
    public void Handler_ThatIsNowhereForASecond_IsAbsent()
    {
        Opens(Drain with { Name = "away" });
        dispatcher.NextWake.ShouldBe(At(101));
        Wakes(100.999);
        completed.ShouldBeEmpty();
        Wakes(101);
        Outcomes().ShouldBe([HandlerOutcome.Absent]);
        Calls().ShouldBeEmpty();
    }

    [Theory]
    [InlineData(106, true)]
    [InlineData(106.001, false)]
    public void Handler_IsThere_ForSixSecondsAfterItsNodeSaidSo(double at, bool isThere)
    {
        Comes(at);
        Opens(Drain);
        Calls().Length.ShouldBe(isThere ? 1 : 0);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    public void Handler_OfAnEarlierMaster_IsStartedAgainOnlyIfThatDoesNoHarm(
        bool isEarlier,
        bool isHarmless,
        bool starts
    )
    {
        Opens(EventKind.Panic, isEarlier ? new Term(2) : Now, Drain with { Idempotent = isHarmless });
        Calls().Length.ShouldBe(starts ? 1 : 0);
        completed.Count.ShouldBe(starts ? 0 : 1);
        if (!starts)
        {
            Outcomes().ShouldBe([HandlerOutcome.Unknown]);
        }
    }

    // The report commits near or after the end of its window. The witness is answered without the handler, which must still run.
    [Theory]
    [InlineData(null)]
    [InlineData(90.0)]
    [InlineData(101.0)]
    public void Handler_ThatNeedsSilence_WaitsForItUntilItsOwnTimeIsOver(double? answerAt)
    {
        ackBy = answerAt is { } at ? At(at) : Instant.Never;
        Opens(Drain with { NeedsSilence = true });
        Calls().ShouldBeEmpty();
        dispatcher.NextWake.ShouldBe(At(120));
        Answers("drain");
        Wakes(119.999);
        completed.ShouldBeEmpty();
        Wakes(120);
        Outcomes().ShouldBe([HandlerOutcome.TimedOut]);
    }

    [Fact]
    public void Handler_ThatNeedsSilence_IsStartedWhenThatIsKnown()
    {
        Opens(Drain with { NeedsSilence = true });
        incident = incident! with { FellSilent = true };
        Wakes(101);
        Calls().Length.ShouldBe(1);
    }

    [Fact]
    public void Answer_OfWhoIsRequired_EndsIt_WithWhatTheOthersHaveSaidByThen()
    {
        Opens(Drain, Drain with { Name = "mail", Required = false }, Drain with { Name = "away", Required = false });
        Calls().Length.ShouldBe(2);
        Answers("mail", HandlerOutcome.Failed);
        Answers("nobody");
        completed.ShouldBeEmpty();
        Answers("drain");
        Answers("drain", HandlerOutcome.Failed);
        completed.ShouldHaveSingleItem().Select(result => result.Handler).ShouldBe(["drain", "mail"]);
        Outcomes().ShouldBe([HandlerOutcome.Done, HandlerOutcome.Failed]);
    }

    // The required handler answers in milliseconds, and the victim's silence is detected only after a second.
    [Theory]
    [InlineData(null, 1)]
    [InlineData(CloseReason.Rebooted, 0)]
    public void Handler_ThatIsNotRequired_IsStartedAlsoAfterTheVerdict_WhileTheIncidentIsOpen(
        CloseReason? closed,
        int starts
    )
    {
        Opens(Drain, Drain with { Name = "mail", Required = false, NeedsSilence = true });
        Answers("drain");
        incident = incident! with { IsAnswered = true };
        Wakes(130);
        places.Note(Self, 7, ["drain", "mail"]);
        incident = incident with { FellSilent = true, Closed = closed };
        Wakes(131);
        Calls().Count(call => call.Handler == "mail").ShouldBe(starts);
        Answers("mail");
        Wakes(132);
        dispatcher.NextWake.ShouldBe(Instant.Never);
        completed.Count.ShouldBe(1, "there is one verdict");
    }

    // Node 1 runs the handler in term 3. An earlier master's run may complete the work, but its failure does not count.
    [Theory]
    [InlineData(1, 3, HandlerOutcome.Failed, true)]
    [InlineData(1, 2, HandlerOutcome.Failed, false)]
    [InlineData(1, 2, HandlerOutcome.TimedOut, false)]
    [InlineData(2, 3, HandlerOutcome.Absent, false)]
    [InlineData(1, 2, HandlerOutcome.Done, true)]
    [InlineData(2, 2, HandlerOutcome.Done, true)]
    [InlineData(2, 0, HandlerOutcome.Failed, true)]
    public void Answer_OfAnotherRun_CountsOnlyIfTheWorkIsDone(int from, int of, HandlerOutcome outcome, bool counts)
    {
        Opens(EventKind.Panic, new Term(2), Drain with { Idempotent = true });
        Answers(new NodeId(from), new Term(of), "drain", outcome);
        completed.Count.ShouldBe(counts ? 1 : 0);
        Answers("drain");
        Outcomes().ShouldBe([counts ? outcome : HandlerOutcome.Done]);
    }

    [Fact]
    public void Answers_WhereNobodyIsRequired_AreAllWaitedFor()
    {
        Opens(Drain with { Required = false }, Drain with { Name = "mail", Required = false });
        Answers("drain");
        completed.ShouldBeEmpty();
        Answers("mail");
        completed.Count.ShouldBe(1);
    }

    [Fact]
    public void Verdict_ThatTheLogDoesNotTakeNow_IsSaidAgain_AndThenNoMore()
    {
        isTaken = false;
        Opens(Drain);
        Answers("drain");
        isTaken = true;
        Wakes(101);
        Wakes(102);
        completed.Count.ShouldBe(2);
    }

    [Fact]
    public void Start_GivenBackAsTooOld_IsMadeAgain_IfItIsOfThisTermAndStillWanted()
    {
        Opens(Drain);
        var call = Calls()[0];
        dispatcher.OnReturned(call with { Term = new Term(2) }, Now);
        dispatcher.OnReturned(call with { Incident = new IncidentId(new LogIndex(9)) }, Now);
        dispatcher.OnReturned(call with { Handler = "mail" }, Now);
        Wakes(101);
        Calls().Length.ShouldBe(1);
        dispatcher.OnReturned(call, Now);
        dispatcher.NextWake.ShouldBe(At(101));
        Wakes(101.5);
        Calls().Length.ShouldBe(2);
        dispatcher.NextWake.ShouldBe(At(121.5));
        Answers("drain");
        dispatcher.OnReturned(call, Now);
        Wakes(102);
        Calls().Length.ShouldBe(2);
    }

    [Fact]
    public void Start_GivenBack_HasItsSecondToFindTheHandlerAgain()
    {
        Opens(Drain);
        dispatcher.OnReturned(Calls()[0], Now);
        places.Note(Self, 7, ["mail"]);
        Wakes(101.5);
        completed.ShouldBeEmpty("it is only connected again");
        places.Note(Self, 7, ["drain"]);
        Wakes(102);
        Calls().Length.ShouldBe(2);
    }

    // The master was paused, so it must listen again before it knows whether the victim is back.
    [Fact]
    public void Start_ThatWasLost_IsSaidAgain_OnceItIsKnownWhetherTheVictimIsBack()
    {
        places.Note(new NodeId(2), 8, ["away"]);
        Opens(Drain with { Name = "away" });
        Lefts().ShouldBe([20]);
        isBack = null;
        Wakes(100.5);
        Lefts().ShouldBe([20]);
        isBack = false;
        Wakes(101);
        Lefts().ShouldBe([20, 19]);
        isBack = true;
        Wakes(102);
        Lefts().ShouldBe([20, 19, 0]);

        double[] Lefts() =>
            [
                .. effects
                    .OfType<Effect.Send>()
                    .Select(sent => sent.Frame.Message)
                    .OfType<Message.HandlerStart>()
                    .Select(start => start.Call.Deadline.TotalSeconds),
            ];
    }

    // The report came late, and its victim is back and healthy. A fence would cut its power.
    [Theory]
    [InlineData(CloseReason.Rebooted, 0)]
    [InlineData(CloseReason.Operator, 0)]
    [InlineData(CloseReason.Noted, 1)]
    [InlineData(null, 1)]
    public void Incident_ThatIsOverWhenItBegins_StartsNothing(CloseReason? closed, int starts)
    {
        Opens();
        Begins(incident! with { Handlers = [Drain], Closed = closed });
        Calls().Length.ShouldBe(starts);
    }

    [Fact]
    public void Handler_ThatComesWhenTheIncidentIsOver_IsNotStarted_AndWhoIsAtWorkIsHeard()
    {
        Opens(Drain, Drain with { Name = "away" });
        incident = incident! with { Closed = CloseReason.Rebooted };
        places.Note(new NodeId(2), 8, ["away"]);
        Wakes(100.9);
        Calls().ShouldHaveSingleItem().Handler.ShouldBe("drain");
        Answers("drain");
        Outcomes().ShouldBe([HandlerOutcome.Done, HandlerOutcome.Absent]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(null)]
    public void Handler_IsNotStarted_WhileTheVictimMayBeHeardInALaterBoot(bool? heard)
    {
        isBack = heard;
        Opens(Drain);
        Wakes(100.3);
        Calls().ShouldBeEmpty();
        isBack = false;
        dispatcher.NextWake.ShouldBeLessThanOrEqualTo(At(100.6), "nothing else need happen");
        Wakes(100.6);
        Calls().Length.ShouldBe(1, "it has died again before that life was in the log");
    }

    [Fact]
    public void Incident_ThatIsAnsweredOrGone_IsWorkedOnNoMore()
    {
        Opens(Drain);
        Answers("drain");
        incident = incident! with { IsAnswered = true };
        Wakes(101);
        dispatcher.NextWake.ShouldBe(Instant.Never);
        dispatcher.Clear();
        Opens(Drain);
        incident = null;
        Wakes(102);
        dispatcher.NextWake.ShouldBe(Instant.Never);
        Wakes(200);
        completed.Count.ShouldBe(1);
    }
}
