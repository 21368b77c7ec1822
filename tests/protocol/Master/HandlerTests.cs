using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>H1 to H5: what handlers do to an answer.</summary>
public class HandlerTests
{
    private static (MiniCluster Cluster, int Witness) With(bool present, params HandlerDeclaration[] handlers)
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        ulong nonce = 1;
        foreach (var handler in handlers)
        {
            cluster.Give(3, new Input.Asked(nonce++, new EntryPayload.HandlerDeclared(handler)));
        }

        if (present)
        {
            cluster.Give(3, new Input.HandlersPresent([.. handlers.Select(handler => handler.Name)]));
        }

        cluster.RunUntil(() => cluster.Status(4).State.Handlers.Count == handlers.Length).ShouldBeTrue();
        cluster.Run(0.1);
        return (cluster, cluster.Running.First(node => node != cluster.Master && node < 3));
    }

    private static HandlerDeclaration Required(string name = "drain", bool idempotent = false, int deadlineMs = 3000) =>
        new(name, [EventKind.Panic], TimeSpan.FromMilliseconds(deadlineMs), true, idempotent, false);

    private static void Answer(MiniCluster cluster, HandlerOutcome outcome, ulong result = 0)
    {
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any()).ShouldBeTrue();
        var call = cluster.Of<Effect.StartHandler>(3).Last().Call;
        cluster.Give(3, new Input.HandlerAnswered(call.Incident, new HandlerResult(call.Handler, outcome, result, "")));
    }

    [Theory]
    [InlineData(HandlerOutcome.Done, Verdict.Handled)]
    [InlineData(HandlerOutcome.Failed, Verdict.Failed)]
    public void Required_Answers_TheAckSaysSo(HandlerOutcome outcome, Verdict verdict)
    {
        var (cluster, witness) = With(true, Required());
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.Run(1);
        cluster.Of<Effect.Release>(witness).ShouldBeEmpty();
        Answer(cluster, outcome);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(verdict);
        cluster.Of<Effect.StartHandler>().Count().ShouldBe(1);
    }

    [Fact]
    public void Required_HasAnswered_TheWitnessIsReportedAsSoonAsThatIsCommitted()
    {
        var (cluster, witness) = With(true, Required());
        var master = cluster.Master;
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.Run(1);
        Answer(cluster, HandlerOutcome.Done);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();

        var ofMaster = cluster.Effects.Where(done => done.Node == master).ToArray();
        var committed = ofMaster.First(done =>
            done.Effect is Effect.Committed { Entries: var entries }
            && entries.Any(entry => entry.Payload is EntryPayload.Answered)
        );
        ofMaster
            .First(done => done.Effect is Effect.Note { Diagnostic: DiagnosticEvent.AnswerSent })
            .At.ShouldBe(committed.At);
    }

    // Found in 300 simulation runs: 24 had an incident with the verdict "failed" although every required handler had succeeded.
    [Fact]
    public void Optional_ThatFailsFirst_SpoilsNothingForTheRequired()
    {
        var (cluster, witness) = With(true, Required(), Required("page") with { Required = false });
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2).ShouldBeTrue();
        var incident = cluster.Of<Effect.StartHandler>(3).First().Call.Incident;
        cluster.Give(3, Says("page", HandlerOutcome.Failed));
        cluster.Run(0.1);
        cluster.Give(3, Says("drain", HandlerOutcome.Done));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Handled);

        Input.HandlerAnswered Says(string handler, HandlerOutcome outcome) =>
            new(incident, new HandlerResult(handler, outcome, 0, ""));
    }

    [Fact]
    public void Handler_ThatStartsWhenOneWitnessWaitsNoLonger_HasTheTimeThatTheOtherWaits()
    {
        var (cluster, first) = With(false, Required(deadlineMs: 20_000));
        var second = cluster.Running.First(node => node != first && node != 3);
        cluster.Give(first, new Input.Raised(cluster.Panic(4, first, windowMs: 2_000), new DeviceRef(0, 1)));
        cluster.Give(second, new Input.Raised(cluster.Panic(4, second, windowMs: 5_000), new DeviceRef(0, 1)));
        cluster.Run(0.8);
        cluster.Give(3, new Input.HandlersPresent(["drain"]));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any()).ShouldBeTrue();

        var deadline = cluster.Of<Effect.StartHandler>(3).Single().Call.Deadline;
        deadline.ShouldBeInRange(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2.7));
    }

    [Fact]
    public void Required_Absent_FailsAfterASecond()
    {
        var (cluster, witness) = With(false, Required());
        var reported = cluster.Now;
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Failed);
        (cluster.Now - reported).ShouldBeInRange(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1.2));
        cluster
            .RunUntil(() => cluster.Status(witness).State.Incidents.Values.Any(one => one.IsAnswered))
            .ShouldBeTrue();
        cluster
            .Status(witness)
            .State.Incidents.Values.Single()
            .Results.Single()
            .Outcome.ShouldBe(HandlerOutcome.Absent);
    }

    [Fact]
    public void Required_NeverAnswers_TheAckLeavesAtAckBy()
    {
        var (cluster, witness) = With(true, Required(deadlineMs: 60_000));
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness, windowMs: 5000), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster
            .Of<Effect.Note>(witness)
            .Select(note => note.Diagnostic)
            .OfType<DiagnosticEvent.WindowEnded>()
            .ShouldBeEmpty();

        // A stock kernel polls once a second, so the ack leaves 1,500 ms before the window ends. The handler has until then.
        cluster
            .RunUntil(() => cluster.Status(witness).State.Incidents.Values.Single().Releases.Count == 1)
            .ShouldBeTrue();
        cluster.Status(witness).State.Incidents.Values.Single().Releases[0].LeftMs!.Value.ShouldBeInRange(1400, 1500);
    }

    // The handler's timeout arrives at the very instant at which the ack is due.
    [Fact]
    public void Required_TimedOutAtTheAnswersInstant_IsRecordedAsIfItHadNotBeenHeard()
    {
        var alone = new MiniCluster(1, 1);
        alone.RunUntil(() => alone.Running.Any(node => alone.Status(node).IsReady)).ShouldBeTrue();
        var handler = Required(deadlineMs: 60_000);
        alone.Give(0, new Input.Asked(1, new EntryPayload.HandlerDeclared(handler)));
        alone.Give(0, new Input.HandlersPresent([handler.Name]));
        alone.RunUntil(() => alone.Status(0).State.Handlers.Count == 1).ShouldBeTrue();
        alone.Give(0, new Input.Raised(alone.Panic(0, 0, windowMs: 3000), new DeviceRef(0, 1)));
        alone.RunUntil(() => alone.Of<Effect.StartHandler>().Any()).ShouldBeTrue();
        var call = alone.Of<Effect.StartHandler>().Single().Call;
        alone.Run(call.Deadline.TotalSeconds - 0.001);
        var late = new HandlerResult(handler.Name, HandlerOutcome.TimedOut, 0, "no answer by its deadline");
        alone.Give(0, new Input.HandlerAnswered(call.Incident, late));
        alone.RunUntil(() => alone.Of<Effect.Release>().Any()).ShouldBeTrue();
        alone.Of<Effect.Release>().Single().Verdict.ShouldBe(Verdict.Recorded);
        alone.Run(0.1);
        alone.Status(0).State.Incidents.Values.Single().Verdict.ShouldBe(Verdict.Failed);
    }

    // The next master either knows already that the incident is committed, or learns it when its own first entry commits.
    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    public void NotIdempotent_MasterDies_IsUnknownAndNotStartedAgain(double after)
    {
        var (cluster, _) = With(true, Required());
        var old = cluster.Master;
        var witness = cluster.Running.First(node => node != old && node < 3);
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any()).ShouldBeTrue();
        cluster.Run(after);
        cluster.Stop(old);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 5).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Failed);
        cluster.Of<Effect.StartHandler>().Count().ShouldBe(1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    public void Idempotent_MasterDies_IsStartedAgainWithTheSameKey(double after)
    {
        var (cluster, _) = With(true, Required(idempotent: true));
        var old = cluster.Master;
        var witness = cluster.Running.First(node => node != old && node < 3);
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any()).ShouldBeTrue();
        cluster.Run(after);
        cluster.Stop(old);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2, 5).ShouldBeTrue();
        cluster.Of<Effect.StartHandler>(3).Select(start => start.Call.Incident).Distinct().Count().ShouldBe(1);
        Answer(cluster, HandlerOutcome.Done);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Handled);
    }

    private static void AskToPowerOff(MiniCluster cluster, int witness)
    {
        var report = cluster.Panic(witness, witness).Event with { Waiter = Waiter.StockLocal };
        report = report with { Id = report.Id with { Kind = EventKind.PowerOff } };
        cluster.Give(
            witness,
            new Input.Raised(
                new Report(report, cluster.Now, cluster.Now + TimeSpan.FromSeconds(35)),
                new DeviceRef(0, 1)
            )
        );
    }

    private static HandlerDeclaration Guard(string name, bool required) =>
        new(name, [EventKind.PowerOff], TimeSpan.FromSeconds(3), required, false, false);

    [Fact]
    public void PowerOff_ToWhichNobodyMustConsent_IsNotRefusedByWhatAHandlerReturns()
    {
        var (cluster, witness) = With(true, Guard("page", required: false));
        AskToPowerOff(cluster, witness);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any()).ShouldBeTrue();
        var incident = cluster.Of<Effect.StartHandler>(3).First().Call.Incident;
        cluster.Give(3, new Input.HandlerAnswered(incident, new HandlerResult("page", HandlerOutcome.Done, 3, "")));
        cluster.RunUntil(() => Known().IsAnswered).ShouldBeTrue();

        // A witness that missed the first answer gets this one.
        (Known().Verdict, Known().Result).ShouldBe((Verdict.Handled, 0UL));

        Incident Known() => cluster.Status(cluster.Master).State.Incidents[incident];
    }

    [Fact]
    public void PowerOff_ThatOnlyAnOptionalHandlerFails_IsLetGo()
    {
        var (cluster, witness) = With(true, Guard("guard", required: true), Guard("page", required: false));
        AskToPowerOff(cluster, witness);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2).ShouldBeTrue();
        var incident = cluster.Of<Effect.StartHandler>(3).First().Call.Incident;
        cluster.Give(3, new Input.HandlerAnswered(incident, new HandlerResult("page", HandlerOutcome.Failed, 0, "")));
        cluster.Run(0.1);
        cluster.Give(3, new Input.HandlerAnswered(incident, new HandlerResult("guard", HandlerOutcome.Done, 0, "")));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Result.ShouldBe(0UL);
    }

    [Fact]
    public void PowerOff_ThatNobodyMustConsentTo_IsNotVetoedByWhoFails()
    {
        var (cluster, witness) = With(true, Guard("page", required: false));
        AskToPowerOff(cluster, witness);
        Answer(cluster, HandlerOutcome.Failed);
        cluster
            .RunUntil(() => cluster.Status(witness).State.Incidents.Values.Any(one => one.IsAnswered))
            .ShouldBeTrue();
        cluster.Status(witness).State.Incidents.Values.Single().Result.ShouldBe(0UL);
    }

    [Fact]
    public void PowerOff_IsNotVetoedByAnOptionalHandler_BesideARequiredOne()
    {
        var (cluster, witness) = With(true, Guard("guard", required: true), Guard("ticket", required: false));
        AskToPowerOff(cluster, witness);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2).ShouldBeTrue();
        var incident = cluster.Of<Effect.StartHandler>(3).First().Call.Incident;

        cluster.Give(3, new Input.HandlerAnswered(incident, new("ticket", HandlerOutcome.Done, 4711, "")));
        cluster.Run(0.1);
        cluster.Give(3, new Input.HandlerAnswered(incident, new("guard", HandlerOutcome.Done, 0, "")));

        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Result.ShouldBe(0UL);
    }

    [Fact]
    public void PowerOff_AnyNonZero_Vetoes()
    {
        var (cluster, witness) = With(true, Guard("guard", required: true));
        AskToPowerOff(cluster, witness);
        Answer(cluster, HandlerOutcome.Done, result: 3);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Result.ShouldBe(3UL);
        cluster
            .RunUntil(() => cluster.Status(witness).State.Incidents.Values.Single().Closed == CloseReason.Noted)
            .ShouldBeTrue();
    }

    // The master has the handler itself, which is preferred because the call needs no network.
    [Fact]
    public void Required_AtTheMastersOwnNode_IsStartedThere()
    {
        var (cluster, witness) = With(true, Required());
        var master = cluster.Master;
        cluster.Give(master, new Input.HandlersPresent(["drain"]));
        cluster.Run(0.1);
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>().Any(), 0.5).ShouldBeTrue();
        var call = cluster.Of<Effect.StartHandler>(master).ShouldHaveSingleItem().Call;
        cluster.Give(
            master,
            new Input.HandlerAnswered(call.Incident, new HandlerResult(call.Handler, HandlerOutcome.Done, 0, ""))
        );
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 0.5).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Handled);
    }

    [Fact]
    public void ThatNeedsSilence_VictimFallsSilentWithinItsDeadline_IsStartedThen()
    {
        var (cluster, witness) = With(true, Fence(deadlineMs: 6000));
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.Run(3);
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
        cluster.Stop(4);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any(), 2).ShouldBeTrue();
        cluster.Status(cluster.Master).State.Incidents.Values.Single().FellSilent.ShouldBeTrue();
    }

    [Fact]
    public void ThatNeedsSilence_VictimStaysHeard_IsTimedOutAtItsDeadline()
    {
        var (cluster, witness) = With(true, Fence(deadlineMs: 6000));
        var reported = cluster.Now;
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        (cluster.Now - reported).ShouldBeInRange(TimeSpan.FromSeconds(6), TimeSpan.FromSeconds(6.2));
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Failed);
    }

    // Detecting the silence takes a second, and this fence has declared a shorter deadline.
    [Fact]
    public void ThatNeedsSilence_WithLessTimeThanItTakesToKnowThat_IsStartedAllTheSame()
    {
        var (cluster, witness) = With(true, Fence(deadlineMs: 500));
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        cluster.Stop(4);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any(), 2).ShouldBeTrue();
        cluster.Of<Effect.StartHandler>(3).Single().Call.Deadline.ShouldBe(TimeSpan.FromMilliseconds(500));
    }

    private static HandlerDeclaration Fence(int deadlineMs) =>
        Required("fence", deadlineMs: deadlineMs) with
        {
            NeedsSilence = true,
        };

    [Fact]
    public void Declaration_SaidAgain_ReplacesTheOldOneAndAppendsNothingIfItIsTheSame()
    {
        var (cluster, _) = With(true, Required());
        cluster.Give(3, new Input.Asked(21, new EntryPayload.HandlerDeclared(Required(deadlineMs: 4000))));
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(3).Any(granted => granted.Nonce == 21), 1).ShouldBeTrue();
        cluster.Run(0.5);
        cluster.Status(4).State.Handlers["drain"].Handler.Deadline.ShouldBe(TimeSpan.FromSeconds(4));

        // This node has not read the declaration yet, so only the master can tell that it is a duplicate.
        var last = cluster.Status(cluster.Master).LastIndex;
        var again = new EntryPayload.HandlerDeclared(Required(deadlineMs: 4000));
        cluster.Give(
            cluster.Master,
            new Input.Arrived(
                new LinkId(new NodeId(3), new Die(0), TransportKind.Grpc),
                new Frame(0, 0, 0, new Message.Asking(22, again))
            )
        );
        cluster.Run(0.5);
        cluster.Status(cluster.Master).LastIndex.ShouldBe(last);
    }
}
