using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>How a master pools, correlates, answers and reviews reports (protocol.md 2, 3, 8).</summary>
public class MasterTests
{
    private readonly MasterFixture fixture = new();

    [Fact]
    public void Report_ThatWasAnswered_IsHeldForAMinute()
    {
        var report = fixture.Report(2);
        fixture.Hears(report);
        var answer = fixture.Sent<Message.Answering>().ShouldHaveSingleItem();
        (answer.Verdict, answer.Result).ShouldBe((Verdict.Recorded, 0ul));
        fixture.Hears(fixture.Report(2, msgid: 8), afterMs: 60_000);
        IsNews().ShouldBeFalse();
        fixture.Hears(fixture.Report(2, msgid: 9), afterMs: 0.001);
        IsNews().ShouldBeTrue();

        bool IsNews()
        {
            fixture.Hears(report);
            fixture.Sent<Message.Answering>().Length.ShouldBe(1, "whoever says it again has no answer yet");
            return fixture.Facts<DiagnosticEvent.ReportReceived>().Length > 0;
        }
    }

    [Fact]
    public void Report_IsInTheLogWithItsAge_AndWithWhatIsLeftOfItsWindow()
    {
        var late = fixture.Report(2, msgid: 8);
        fixture.Hears(fixture.Report(2));
        fixture.Hears(late, afterMs: 12_000);
        fixture.Incident.Reports.Select(report => (report.AgeMs, report.LeftMs)).ShouldBe([(0, 10_000), (12_000, 0)]);
    }

    [Theory]
    [InlineData(Waiter.StockRemote, 1_500)]
    [InlineData(Waiter.StockLocal, 1_000)]
    [InlineData(Waiter.Ours, 150)]
    public void Answer_IsDueSoLongBeforeItsWaiterGoesOn(Waiter waiter, int beforeMs)
    {
        var report = fixture.Report(2);
        var held = new PooledReport(report with { Event = report.Event with { Waiter = waiter } }, fixture.Now);
        held.AckBy.ShouldBe(fixture.Now + TimeSpan.FromMilliseconds(10_000 - beforeMs));
    }

    // Seed 721000000007607: the leader of two voters stepped down, because it blamed the report on the previous boot.
    [Fact]
    public void Report_RaisedWhileItsVictimsReturnWasBeingWritten_IsAboutTheBootThatReturned()
    {
        fixture.IsDiskSlow = true;
        fixture.Joins(2);
        fixture.Does(1);
        var report = fixture.Report(2);
        fixture.Hears(report);
        fixture.Does(1, fixture.IsWritten);
        fixture.State.NodeBoots[new NodeId(2)].JoinedAt.ShouldBeGreaterThan(report.RaisedAt);
        fixture.State.FindByReport(report.Id).ShouldBeNull("it is not written yet");
        fixture.Master.ReportOn(new NodeId(2)).ShouldNotBeNull();
    }

    // The incident was closed, and only a limited number of closed ones are kept.
    [Fact]
    public void Report_WhoseIncidentIsForgotten_TellsOfNoDeathAnyMore()
    {
        fixture.Joins(2);
        fixture.Hears(fixture.Report(2));
        fixture.Master.ReportOn(new NodeId(2)).ShouldNotBeNull();
        fixture.Does(0, () =>
            fixture.Master.OnProposal(new EntryPayload.Closed(fixture.Incident.Id, CloseReason.Operator, "anna"))
        );
        fixture.Master.ReportOn(new NodeId(2)).ShouldBeNull();

        fixture.Master.Forget(fixture.State, [fixture.Incident]);
        fixture.State = fixture.State.Without([fixture.Incident.Id]);
        fixture.Master.ReportOn(new NodeId(2)).ShouldBeNull();

        fixture.IsDiskSlow = true;
        fixture.Hears(fixture.Report(2));
        fixture.Master.ReportOn(new NodeId(2)).ShouldNotBeNull("its witness says it anew");
    }

    [Fact]
    public void Outcome_OfAnAnswer_WaitsFiftyMillisecondsForAnEntryToRideWith()
    {
        fixture.Hears(fixture.Report(2));
        fixture.Does(0);
        Tells(7);
        fixture.Master.NextWake.ShouldBe(fixture.Now + TimeSpan.FromMilliseconds(50));
        fixture.Does(49.999);
        fixture.Incident.Releases.ShouldBeEmpty();
        Tells(7);
        var last = fixture.Raft.LastIndex.Next;
        fixture.Does(0.001);
        fixture.Incident.Releases.ShouldHaveSingleItem().Outcome.ShouldBe(ReleaseOutcome.Acked);
        fixture.Raft.LastIndex.ShouldBe(last, "it comes over each rail, and is one entry");
        Tells(7);
        fixture.Does(50);
        fixture.Raft.LastIndex.ShouldBe(last, "the log has it");

        Tells(8);
        fixture.Incident.Releases.Count.ShouldBe(1);
        fixture.Hears(fixture.Report(2, msgid: 9), afterMs: 1);
        fixture.Incident.Releases.Count.ShouldBe(1, "an ack waits for that write");
        fixture.Does(1, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Incident.Releases.Count.ShouldBe(2);

        void Tells(ulong msgid) =>
            fixture.Does(0, () =>
                fixture.Master.OnReleasing(
                    new Message.Releasing(
                        fixture.Incident.Id,
                        fixture.Report(2, msgid: msgid).Id,
                        Verdict.Recorded,
                        ReleaseOutcome.Acked,
                        9_000
                    )
                )
            );
    }

    // A heartbeat at that very instant was handled first and the timer was lost, so the answer left only with the next beat.
    [Fact]
    public void Answer_ThatIsDue_IsNotForgottenWhereSomethingElseIsTakenFirst()
    {
        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromMinutes(1), true, false, true);
        fixture.Joins(0, handlers: fence.Name);
        fixture.Does(0, () => fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(fence)));
        fixture.Hears(fixture.Report(2));
        fixture.Does(8_499.9);
        fixture.Sent<Message.Answering>().ShouldBeEmpty();
        fixture.Does(0.2, static () => { });
        fixture.Master.NextWake.ShouldBeLessThanOrEqualTo(fixture.Now);
        fixture.Does(1);
        fixture.Sent<Message.Answering>().ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Recorded);
    }

    [Fact]
    public void Boot_IsRegisteredOnce_AndNoneThatIsOver()
    {
        fixture.Joins(2);
        var first = fixture.State.NodeBoots[new NodeId(2)];
        fixture.Joins(2);
        fixture.State.NodeBoots[new NodeId(2)].ShouldBe(first);
        fixture.Joins(2, boot: 2);
        fixture.Joins(2, boot: 1);
        fixture.State.NodeBoots[new NodeId(2)].Current.ShouldBe(MasterFixture.BootOf(2, 2));
    }

    [Fact]
    public void Report_WithAHandlerThatDoesNotAnswer_IsAnsweredInTimeWithWhatIsRecorded()
    {
        var slow = new HandlerDeclaration("slow", [EventKind.Panic], TimeSpan.FromMinutes(1), true, true, false);
        fixture.Joins(0, handlers: slow.Name);
        fixture.Does(0, () => fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(slow)));
        var report = fixture.Report(2);
        fixture.Hears(report);
        var call = fixture.Done<Effect.StartHandler>().ShouldHaveSingleItem().Call;
        (call.Report, call.Deadline).ShouldBe((report.Event, TimeSpan.FromSeconds(8.5)));
        fixture.Sent<Message.Answering>().ShouldBeEmpty();
        fixture.Does(8_499.999);
        fixture.Sent<Message.Answering>().ShouldBeEmpty();
        fixture.Does(0.001);
        fixture.Sent<Message.Answering>().ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Recorded);
    }

    [Fact]
    public void People_AreReportedOnce_AndAgainOnlyWhereThatCameTooLate()
    {
        fixture.Hears(fixture.Report(2));
        var alarm = fixture.Done<Effect.Alarm>().ShouldHaveSingleItem();
        fixture.Hears(fixture.Report(2, witness: 3));
        fixture.Done<Effect.Alarm>().ShouldBeEmpty();
        fixture.Does(700, () => fixture.Master.OnReturned(alarm));
        fixture.Done<Effect.Alarm>().ShouldBe([alarm with { Decision = new Decision(fixture.Raft.Term, fixture.Now) }]);
    }

    [Theory]
    [InlineData(EventKind.Panic, 20_000)]
    [InlineData(EventKind.KernelReboot, 80_000)]
    [InlineData(EventKind.PowerOff, 80_000)]
    public void Incident_OnABootThatGoesOn_IsContradictedInItsTime(EventKind kind, int afterMs)
    {
        fixture.Joins(2);
        fixture.Hears(fixture.Report(2, kind: kind));
        fixture.LivedAt = fixture.Now + TimeSpan.FromMilliseconds(afterMs);
        fixture.Does(afterMs);
        fixture.Incident.Closed.ShouldBeNull();
        fixture.LivedAt = fixture.Now + TimeSpan.FromTicks(1);
        fixture.Does(300);
        fixture.Incident.Closed.ShouldBe(CloseReason.Contradicted);
    }

    // Seed 734000000006753: a node died after an earlier false report, and the true reports were taken for false too.
    [Fact]
    public void Incident_ThatIsMadeAgain_IsContradictedOnlyByWhatIsHeardLongAfterwards()
    {
        fixture.Joins(2);
        fixture.Hears(Armed(witness: 1));
        fixture.Does(19_000);
        fixture.LivedAt = fixture.Now;
        fixture.Hears(Armed(witness: 3));
        fixture.Does(900);
        fixture.LivedAt = fixture.Now + TimeSpan.FromMilliseconds(200);
        fixture.Does(300);
        fixture.Incident.Closed.ShouldBeNull();
        fixture.LivedAt = fixture.Now + TimeSpan.FromMilliseconds(20_000);
        fixture.Does(20_000);
        fixture.Incident.Closed.ShouldBe(CloseReason.Contradicted);

        Report Armed(int witness)
        {
            var report = fixture.Report(2, witness);
            return report with { Event = report.Event with { VictimBoot = MasterFixture.BootOf(2).Id } };
        }
    }

    // The node was heard after the deadline, but not recently, so it may be dead now.
    [Theory]
    [InlineData(1_050, true)]
    [InlineData(1_050.001, false)]
    public void Incident_IsContradictedOnlyByWhomIsHeardNow(double agoMs, bool isContradicted)
    {
        fixture.Joins(2);
        fixture.Hears(fixture.Report(2));
        fixture.LivedAt = fixture.Now + TimeSpan.FromMilliseconds(30_000 - agoMs);
        fixture.Does(30_000);
        fixture.Incident.IsOpen.ShouldBe(!isContradicted);
    }

    [Fact]
    public void Silence_IsAnIncidentOfItsOwn_OrBelongsToTheOneThatWasReported()
    {
        fixture.Joins(2);
        fixture.Joins(3);
        fixture.Hears(fixture.Report(3));
        fixture.Incident.FellSilent.ShouldBeFalse();
        fixture.Silent.UnionWith([2, 3, 4]);
        fixture.Does(300);
        fixture.State.Incidents.Count.ShouldBe(2, "the third has never registered");
        var reported = fixture.State.OpenFatal(new NodeId(3)).ShouldNotBeNull();
        (reported.Kind, reported.FellSilent).ShouldBe((EventKind.Panic, true));
        var silent = fixture.State.OpenFatal(new NodeId(2)).ShouldNotBeNull();
        (silent.Kind, silent.SurvivedIncidents, silent.Reports.Count).ShouldBe((EventKind.Silent, 0, 0));
        reported.Silence.ShouldNotBeNull();
        silent.Silence.ShouldNotBeNull();
        var last = fixture.Raft.LastIndex;
        fixture.Does(300);
        fixture.Raft.LastIndex.ShouldBe(last);

        fixture.Silent.Clear();
        fixture.LivedAt = fixture.Now;
        fixture.Does(300);
        fixture.State.Incidents[silent.Id].Closed.ShouldBe(CloseReason.HeardAgain);
        fixture.Silent.Add(2);
        fixture.LivedAt = null;
        fixture.Does(300);
        fixture.State.OpenFatal(new NodeId(2)).ShouldNotBeNull().SurvivedIncidents.ShouldBe(1);
    }

    // The node's shutdown hangs, and someone switches it off.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silence_IsNotifiedOfAnOlderIncidentToo_WhoseHandlerWaitsForIt(bool needsSilence)
    {
        var fence = new HandlerDeclaration(
            "fence",
            [EventKind.KernelReboot],
            TimeSpan.FromSeconds(5),
            false,
            true,
            needsSilence
        );
        fixture.Joins(2);
        fixture.Does(0, () => fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(fence)).ShouldBe(""));
        fixture.Hears(fixture.Report(2, kind: EventKind.KernelReboot));
        var reboot = fixture.Incident.Id;
        var request = fixture.Report(2, witness: 2, msgid: 8, kind: EventKind.PowerOff);
        fixture.Hears(request);
        var off = fixture.State.Incidents.Keys.Max();
        var taken = new Message.Releasing(off, request.Id, Verdict.Recorded, ReleaseOutcome.Acked, 9_000);
        fixture.Does(0, () => fixture.Master.OnReleasing(taken));
        fixture.Does(100);

        fixture.Silent.Add(2);
        fixture.Does(300);
        fixture.State.Incidents[off].FellSilent.ShouldBeTrue();
        fixture.State.Incidents[reboot].FellSilent.ShouldBe(needsSilence, "else people are told twice for nothing");
    }

    // If a node never comes back, each closing would otherwise open a new incident and notify again.
    [Fact]
    public void Silence_ThatAnOperatorHasClosed_IsNoNewsBeforeTheNodeHasLivedAgain()
    {
        fixture.Joins(2);
        fixture.Silent.Add(2);
        fixture.Does(300);
        fixture.Does(300, () =>
            fixture.Master.OnProposal(new EntryPayload.Closed(fixture.Incident.Id, CloseReason.Operator, "anna"))
        );
        fixture.Does(10_000);
        fixture.State.Incidents.Count.ShouldBe(1);
        fixture.Master.IsKnownSilent(new NodeId(2)).ShouldBeTrue();

        fixture.LivedAt = fixture.Now;
        fixture.Master.IsKnownSilent(new NodeId(2)).ShouldBeFalse();
        fixture.Silent.Clear();
        fixture.Does(5_000);
        fixture.Silent.Add(2);
        fixture.Does(300);
        fixture.State.OpenFatal(new NodeId(2)).ShouldNotBeNull().SurvivedIncidents.ShouldBe(1);
    }

    [Fact]
    public void Reports_BeyondThoseThatAreStored_AreAnsweredAllTheSame()
    {
        for (var msgid = 1ul; msgid <= Incident.EvidenceMax + 3; msgid++)
        {
            fixture.Hears(fixture.Report(2, msgid: msgid));
            fixture.Sent<Message.Answering>().ShouldHaveSingleItem().Incident.ShouldBe(fixture.Incident.Id);
        }

        fixture.Incident.Reports.Count.ShouldBe(Incident.EvidenceMax);
    }

    // Every node reports the reboot twice, and then the victim panics. Some handlers run only for a panic.
    [Fact]
    public void Report_ThatMakesAFullIncidentGraver_IsStored()
    {
        for (var msgid = 1ul; msgid <= Incident.EvidenceMax + 1; msgid++)
        {
            fixture.Hears(fixture.Report(2, msgid: msgid, kind: EventKind.KernelReboot));
        }

        fixture.Incident.Kind.ShouldBe(EventKind.KernelReboot);
        fixture.Hears(fixture.Report(2, msgid: 100));
        fixture.Hears(fixture.Report(2, msgid: 101));
        fixture.Incident.Kind.ShouldBe(EventKind.Panic);
        fixture.Incident.Reports.Count.ShouldBe(Incident.EvidenceMax + 1);
    }

    // The earlier reports are only appended. If they are lost with this master, the next master stores this one.
    [Fact]
    public void Report_BeyondThoseThatAreStored_IsAnsweredOnceTheyAreCommitted()
    {
        fixture.Hears(fixture.Report(2, msgid: 1));
        fixture.IsDiskSlow = true;
        for (var msgid = 2ul; msgid <= Incident.EvidenceMax + 1; msgid++)
        {
            fixture.Hears(fixture.Report(2, msgid: msgid));
            fixture.Sent<Message.Answering>().ShouldBeEmpty();
        }
    }

    [Fact]
    public void Report_OnNobodyInTheTopology_IsAnsweredAndMakesNoIncident()
    {
        fixture.Hears(fixture.Report(9));
        var answer = fixture.Sent<Message.Answering>().ShouldHaveSingleItem();
        (answer.Verdict, answer.Result).ShouldBe((Verdict.UnknownVictim, 0ul));
        fixture.State.Incidents.ShouldBeEmpty();
        fixture.Master.ReportOn(new NodeId(9)).ShouldBeNull();
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(0, 1, false)]
    [InlineData(0, 3, false)]
    [InlineData(2, 0, true)]
    [InlineData(1, 0, false)]
    [InlineData(3, 0, false)]
    public void Report_IsAboutTheBootThatItNames(int boot, int bootCounter, bool isPresent)
    {
        fixture.Joins(2);
        fixture.Joins(2, boot: 2);
        var report = Names(boot, bootCounter);
        fixture.Master.IsAbout(report, new NodeId(2)).ShouldBe(isPresent);
        fixture.Master.IsAbout(report, new NodeId(3)).ShouldBeFalse();

        // The node has announced another boot, which the log does not have yet.
        fixture.Reported = MasterFixture.BootOf(2, 3);
        fixture.Master.IsAbout(report, new NodeId(2)).ShouldBe(isPresent || boot == 3 || bootCounter == 3);
        fixture.Reported = MasterFixture.BootOf(2, 1);
        fixture.Master.IsAbout(report, new NodeId(2)).ShouldBe(isPresent, "that one is over");

        Report Names(int boot, int bootCounter)
        {
            var reported = fixture.Report(2);
            var bootIdentity = boot == 0 ? default : MasterFixture.BootOf(2, boot).Id;
            return reported with
            {
                Event = reported.Event with { VictimBoot = bootIdentity, BootCounter = bootCounter },
            };
        }
    }

    [Fact]
    public void Report_ThatNamesNoBoot_IsAboutTheOneInWhichItWasSaid()
    {
        var early = fixture.Report(2);
        fixture.Master.IsAbout(early, new NodeId(2)).ShouldBeTrue("it has never registered");
        fixture.Does(1);
        fixture.Joins(2);
        fixture
            .Master.IsAbout(early, new NodeId(2))
            .ShouldBeTrue("it may have registered long ago, and nothing was heard of it since");
        fixture.LivedAt = fixture.Now + TimeSpan.FromSeconds(3);
        fixture.Master.IsAbout(early, new NodeId(2)).ShouldBeFalse();
        fixture.Master.IsAbout(fixture.Report(2), new NodeId(2)).ShouldBeTrue();
    }

    // The alarm is the job of the master that opened the incident. A later master only answers.
    [Fact]
    public void Incident_OfAnEarlierTerm_AlarmsNobody()
    {
        var report = fixture.Report(2).Event;
        var later = new MasterFixture(
            new EntryPayload.Opened(new NodeId(2), default, 0, EventKind.Panic, report, 0, 10_000, [])
        );
        later.Incident.OpenedIn.ShouldBe(new Term(1));
        later.Done<Effect.Alarm>().ShouldBeEmpty();
    }

    [Fact]
    public void Handler_ThatConnectsWithinItsSecond_IsStartedAtOnce()
    {
        var mail = new HandlerDeclaration("mail", [EventKind.Panic], TimeSpan.FromSeconds(5), true, true, false);
        fixture.Joins(0);
        fixture.Does(0, () => fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(mail)));
        fixture.Hears(fixture.Report(2));
        fixture.Does(300);
        fixture.Done<Effect.StartHandler>().ShouldBeEmpty();
        fixture.Joins(0, handlers: mail.Name);
        fixture.Done<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // The new term's log may lack the incident for which the handler was started, or another master may have closed it.
    [Fact]
    public void Answer_OfAHandlerThatWasStartedInAnEarlierTerm_CountsNot()
    {
        var mail = new HandlerDeclaration("mail", [EventKind.Panic], TimeSpan.FromSeconds(5), true, true, false);
        fixture.Joins(0, handlers: mail.Name);
        fixture.Does(0, () => fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(mail)));
        fixture.Hears(fixture.Report(2));
        fixture.Done<Effect.StartHandler>().ShouldHaveSingleItem();
        fixture.Does(0, () => fixture.Master.OnLeadership(false));
        fixture.Does(0, () => fixture.Master.OnLeadership(true));
        var done = new HandlerResult(mail.Name, HandlerOutcome.Done, 0, "");
        fixture.Does(10, () =>
            fixture.Master.OnHandlerAnswer(new NodeId(0), new Message.HandlerAnswer(fixture.Incident.Id, done))
        );
        fixture.Incident.IsAnswered.ShouldBeFalse();
    }

    [Fact]
    public void Pages_ThatHandlersHaveFreed_AreAddedUp()
    {
        foreach (var name in new[] { "drop", "shrink" })
        {
            var frees = new HandlerDeclaration(
                name,
                [EventKind.OutOfMemory],
                TimeSpan.FromSeconds(5),
                true,
                true,
                false
            );
            fixture.Does(0, () => fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(frees)));
        }

        fixture.Joins(0, handlers: ["drop", "shrink"]);
        fixture.Hears(fixture.Report(2, kind: EventKind.OutOfMemory));
        foreach (var (name, pages) in new[] { ("drop", 30ul), ("shrink", 12ul) })
        {
            var result = new HandlerResult(name, HandlerOutcome.Done, pages, "");
            fixture.Does(10, () =>
                fixture.Master.OnHandlerAnswer(new NodeId(0), new Message.HandlerAnswer(fixture.Incident.Id, result))
            );
        }

        fixture.Incident.Result.ShouldBe(42ul);
    }
}
