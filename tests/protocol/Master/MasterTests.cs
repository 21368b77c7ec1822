using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a master makes of words, and when: held, folded, answered, reviewed (protocol.md 2, 3, 8).</summary>
public class MasterTests
{
    private readonly MasterBed bed = new();

    [Fact]
    public void Word_ThatWasAnswered_IsHeldForAMinute()
    {
        var word = bed.Word(2);
        bed.Hears(word);
        var answer = bed.Said<Message.Answering>().ShouldHaveSingleItem();
        (answer.Verdict, answer.Result).ShouldBe((Verdict.Recorded, 0ul));
        bed.Hears(bed.Word(2, msgid: 8), afterMs: 60_000);
        IsNews().ShouldBeFalse();
        bed.Hears(bed.Word(2, msgid: 9), afterMs: 0.001);
        IsNews().ShouldBeTrue();

        bool IsNews()
        {
            bed.Hears(word);
            bed.Said<Message.Answering>().Length.ShouldBe(1, "whoever says it again has no answer yet");
            return bed.Facts<Fact.WordReceived>().Length > 0;
        }
    }

    [Fact]
    public void Word_IsInTheLogWithItsAge_AndWithWhatIsLeftOfItsWindow()
    {
        var late = bed.Word(2, msgid: 8);
        bed.Hears(bed.Word(2));
        bed.Hears(late, afterMs: 12_000);
        bed.Incident.Reports.Select(word => (word.AgeMs, word.LeftMs)).ShouldBe([(0, 10_000), (12_000, 0)]);
    }

    [Theory]
    [InlineData(Waiter.StockRemote, 1_500)]
    [InlineData(Waiter.StockLocal, 1_000)]
    [InlineData(Waiter.Ours, 150)]
    public void Answer_IsDueSoLongBeforeItsWaiterGoesOn(Waiter waiter, int beforeMs)
    {
        var word = bed.Word(2);
        var held = new PooledReport(word with { Words = word.Words with { Waiter = waiter } }, bed.Now);
        held.AckBy.ShouldBe(bed.Now + TimeSpan.FromMilliseconds(10_000 - beforeMs));
    }

    // Seed 721000000007607: the leader of two gave up, since it took the word for one about the life before.
    [Fact]
    public void Word_RaisedWhileItsVictimsReturnWasBeingWritten_IsAboutTheLifeThatReturned()
    {
        bed.IsDiskSlow = true;
        bed.Joins(2);
        bed.Does(1);
        var word = bed.Word(2);
        bed.Hears(word);
        bed.Does(1, bed.IsWritten);
        bed.Book.Lives[new NodeId(2)].JoinedAt.ShouldBeGreaterThan(word.RaisedAt);
        bed.Book.FindByReport(word.Id).ShouldBeNull("it is not written yet");
        bed.Master.ReportOn(new NodeId(2)).ShouldNotBeNull();
    }

    // Its claim was closed, and of closed ones only so many are kept.
    [Fact]
    public void Word_WhoseIncidentIsForgotten_TellsOfNoDeathAnyMore()
    {
        bed.Joins(2);
        bed.Hears(bed.Word(2));
        bed.Master.ReportOn(new NodeId(2)).ShouldNotBeNull();
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.Closed(bed.Incident.Id, CloseReason.Operator, "anna")));
        bed.Master.ReportOn(new NodeId(2)).ShouldBeNull();

        bed.Master.Forget(bed.Book, [bed.Incident]);
        bed.Book = bed.Book.Without([bed.Incident.Id]);
        bed.Master.ReportOn(new NodeId(2)).ShouldBeNull();

        bed.IsDiskSlow = true;
        bed.Hears(bed.Word(2));
        bed.Master.ReportOn(new NodeId(2)).ShouldNotBeNull("its witness says it anew");
    }

    [Fact]
    public void Outcome_OfAnAnswer_WaitsFiftyMillisecondsForAnEntryToRideWith()
    {
        bed.Hears(bed.Word(2));
        bed.Does(0);
        Tells(7);
        bed.Master.NextWake.ShouldBe(bed.Now + TimeSpan.FromMilliseconds(50));
        bed.Does(49.999);
        bed.Incident.Releases.ShouldBeEmpty();
        Tells(7);
        var last = bed.Raft.LastIndex.Next;
        bed.Does(0.001);
        bed.Incident.Releases.ShouldHaveSingleItem().Outcome.ShouldBe(ReleaseOutcome.Acked);
        bed.Raft.LastIndex.ShouldBe(last, "it comes over each rail, and is one entry");
        Tells(7);
        bed.Does(50);
        bed.Raft.LastIndex.ShouldBe(last, "the log has it");

        Tells(8);
        bed.Incident.Releases.Count.ShouldBe(1);
        bed.Hears(bed.Word(2, msgid: 9), afterMs: 1);
        bed.Incident.Releases.Count.ShouldBe(2);

        void Tells(ulong msgid) =>
            bed.Does(0, () =>
                bed.Master.OnReleasing(
                    new Message.Releasing(
                        bed.Incident.Id,
                        bed.Word(2, msgid: msgid).Id,
                        Verdict.Recorded,
                        ReleaseOutcome.Acked,
                        9_000
                    )
                )
            );
    }

    // A heartbeat that came at that very time was taken first, and the timer was forgotten: the answer left with the next beat.
    [Fact]
    public void Answer_ThatIsDue_IsNotForgottenWhereSomethingElseIsTakenFirst()
    {
        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromMinutes(1), true, false, true);
        bed.Joins(0, handlers: fence.Name);
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(fence)));
        bed.Hears(bed.Word(2));
        bed.Does(8_499.9);
        bed.Said<Message.Answering>().ShouldBeEmpty();
        bed.Does(0.2, static () => { });
        bed.Master.NextWake.ShouldBeLessThanOrEqualTo(bed.Now);
        bed.Does(1);
        bed.Said<Message.Answering>().ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Recorded);
    }

    [Fact]
    public void Life_IsRegisteredOnce_AndNoneThatIsOver()
    {
        bed.Joins(2);
        var first = bed.Book.Lives[new NodeId(2)];
        bed.Joins(2);
        bed.Book.Lives[new NodeId(2)].ShouldBe(first);
        bed.Joins(2, boot: 2);
        bed.Joins(2, boot: 1);
        bed.Book.Lives[new NodeId(2)].Current.ShouldBe(MasterBed.LifeOf(2, 2));
    }

    [Fact]
    public void Word_WithAHandlerThatDoesNotAnswer_IsAnsweredInTimeWithWhatIsRecorded()
    {
        var slow = new HandlerDeclaration("slow", [EventKind.Panic], TimeSpan.FromMinutes(1), true, true, false);
        bed.Joins(0, handlers: slow.Name);
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(slow)));
        var word = bed.Word(2);
        bed.Hears(word);
        var call = bed.Done<Effect.StartHandler>().ShouldHaveSingleItem().Call;
        (call.Words, call.Deadline).ShouldBe((word.Words, TimeSpan.FromSeconds(8.5)));
        bed.Said<Message.Answering>().ShouldBeEmpty();
        bed.Does(8_499.999);
        bed.Said<Message.Answering>().ShouldBeEmpty();
        bed.Does(0.001);
        bed.Said<Message.Answering>().ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Recorded);
    }

    [Fact]
    public void People_AreToldOnce_AndAgainOnlyWhereThatCameTooLate()
    {
        bed.Hears(bed.Word(2));
        var alarm = bed.Done<Effect.Alarm>().ShouldHaveSingleItem();
        bed.Hears(bed.Word(2, witness: 3));
        bed.Done<Effect.Alarm>().ShouldBeEmpty();
        bed.Does(700, () => bed.Master.OnReturned(alarm));
        bed.Done<Effect.Alarm>().ShouldBe([alarm with { Decision = new Decision(bed.Raft.Term, bed.Now) }]);
    }

    [Theory]
    [InlineData(EventKind.Panic, 20_000)]
    [InlineData(EventKind.KernelReboot, 80_000)]
    [InlineData(EventKind.PowerOff, 80_000)]
    public void Claim_OnALifeThatGoesOn_IsContradictedInItsTime(EventKind kind, int afterMs)
    {
        bed.Joins(2);
        bed.Hears(bed.Word(2, kind: kind));
        bed.LivedAt = bed.Now + TimeSpan.FromMilliseconds(afterMs);
        bed.Does(afterMs);
        bed.Incident.Closed.ShouldBeNull();
        bed.LivedAt = bed.Now + TimeSpan.FromTicks(1);
        bed.Does(300);
        bed.Incident.Closed.ShouldBe(CloseReason.Contradicted);
    }

    // Seed 734000000006753: a machine died of which that had been said falsely before, and its own words were taken for false too.
    [Fact]
    public void Claim_ThatIsMadeAnew_IsContradictedOnlyByWhatIsHeardLongAfterwards()
    {
        bed.Joins(2);
        bed.Hears(Armed(witness: 1));
        bed.Does(19_000);
        bed.LivedAt = bed.Now;
        bed.Hears(Armed(witness: 3));
        bed.Does(900);
        bed.LivedAt = bed.Now + TimeSpan.FromMilliseconds(200);
        bed.Does(300);
        bed.Incident.Closed.ShouldBeNull();
        bed.LivedAt = bed.Now + TimeSpan.FromMilliseconds(20_000);
        bed.Does(20_000);
        bed.Incident.Closed.ShouldBe(CloseReason.Contradicted);

        Report Armed(int witness)
        {
            var word = bed.Word(2, witness);
            return word with { Words = word.Words with { VictimBoot = MasterBed.LifeOf(2).Boot } };
        }
    }

    // It was heard after its time, but not lately: perhaps it is dead now.
    [Theory]
    [InlineData(1_050, true)]
    [InlineData(1_050.001, false)]
    public void Claim_IsContradictedOnlyByWhomIsHeardNow(double agoMs, bool isContradicted)
    {
        bed.Joins(2);
        bed.Hears(bed.Word(2));
        bed.LivedAt = bed.Now + TimeSpan.FromMilliseconds(30_000 - agoMs);
        bed.Does(30_000);
        bed.Incident.IsOpen.ShouldBe(!isContradicted);
    }

    [Fact]
    public void Silence_IsAClaimOfItsOwn_OrBelongsToTheOneThatWasTold()
    {
        bed.Joins(2);
        bed.Joins(3);
        bed.Hears(bed.Word(3));
        bed.Incident.FellSilent.ShouldBeFalse();
        bed.Silent.UnionWith([2, 3, 4]);
        bed.Does(300);
        bed.Book.Incidents.Count.ShouldBe(2, "the third has never registered");
        var told = bed.Book.OpenFatal(new NodeId(3)).ShouldNotBeNull();
        (told.Kind, told.FellSilent).ShouldBe((EventKind.Panic, true));
        var silent = bed.Book.OpenFatal(new NodeId(2)).ShouldNotBeNull();
        (silent.Kind, silent.Claim, silent.Reports.Count).ShouldBe((EventKind.Silent, 0, 0));
        told.Silence.ShouldNotBeNull();
        silent.Silence.ShouldNotBeNull();
        var last = bed.Raft.LastIndex;
        bed.Does(300);
        bed.Raft.LastIndex.ShouldBe(last);

        bed.Silent.Clear();
        bed.LivedAt = bed.Now;
        bed.Does(300);
        bed.Book.Incidents[silent.Id].Closed.ShouldBe(CloseReason.HeardAgain);
        bed.Silent.Add(2);
        bed.LivedAt = null;
        bed.Does(300);
        bed.Book.OpenFatal(new NodeId(2)).ShouldNotBeNull().Claim.ShouldBe(1);
    }

    // Its shutdown hangs, and somebody has it switched off.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silence_IsToldOfAnOlderClaimToo_WhoseHandlerWaitsForIt(bool needsSilence)
    {
        var fence = new HandlerDeclaration(
            "fence",
            [EventKind.KernelReboot],
            TimeSpan.FromSeconds(5),
            false,
            true,
            needsSilence
        );
        bed.Joins(2);
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(fence)).ShouldBe(""));
        bed.Hears(bed.Word(2, kind: EventKind.KernelReboot));
        var reboot = bed.Incident.Id;
        var request = bed.Word(2, witness: 2, msgid: 8, kind: EventKind.PowerOff);
        bed.Hears(request);
        var off = bed.Book.Incidents.Keys.Max();
        var taken = new Message.Releasing(off, request.Id, Verdict.Recorded, ReleaseOutcome.Acked, 9_000);
        bed.Does(0, () => bed.Master.OnReleasing(taken));
        bed.Does(100);

        bed.Silent.Add(2);
        bed.Does(300);
        bed.Book.Incidents[off].FellSilent.ShouldBeTrue();
        bed.Book.Incidents[reboot].FellSilent.ShouldBe(needsSilence, "else people are told twice for nothing");
    }

    // For nodes that never come back: else each time it is closed, people are told of it again.
    [Fact]
    public void Silence_ThatAnOperatorHasClosed_IsNoNewsBeforeTheNodeHasLivedAgain()
    {
        bed.Joins(2);
        bed.Silent.Add(2);
        bed.Does(300);
        bed.Does(300, () => bed.Master.OnWish(new EntryPayload.Closed(bed.Incident.Id, CloseReason.Operator, "anna")));
        bed.Does(10_000);
        bed.Book.Incidents.Count.ShouldBe(1);
        bed.Master.IsKnownSilent(new NodeId(2)).ShouldBeTrue();

        bed.LivedAt = bed.Now;
        bed.Master.IsKnownSilent(new NodeId(2)).ShouldBeFalse();
        bed.Silent.Clear();
        bed.Does(5_000);
        bed.Silent.Add(2);
        bed.Does(300);
        bed.Book.OpenFatal(new NodeId(2)).ShouldNotBeNull().Claim.ShouldBe(1);
    }

    [Fact]
    public void Words_BeyondThoseThatAreStored_AreAnsweredAllTheSame()
    {
        for (var msgid = 1ul; msgid <= Incident.EvidenceMax + 3; msgid++)
        {
            bed.Hears(bed.Word(2, msgid: msgid));
            bed.Said<Message.Answering>().ShouldHaveSingleItem().Incident.ShouldBe(bed.Incident.Id);
        }

        bed.Incident.Reports.Count.ShouldBe(Incident.EvidenceMax);
    }

    // Who reboots is spoken of by all, twice over, and then it panics: there are handlers that only that calls.
    [Fact]
    public void Word_ThatMakesAFullIncidentGraver_IsStored()
    {
        for (var msgid = 1ul; msgid <= Incident.EvidenceMax + 1; msgid++)
        {
            bed.Hears(bed.Word(2, msgid: msgid, kind: EventKind.KernelReboot));
        }

        bed.Incident.Kind.ShouldBe(EventKind.KernelReboot);
        bed.Hears(bed.Word(2, msgid: 100));
        bed.Hears(bed.Word(2, msgid: 101));
        bed.Incident.Kind.ShouldBe(EventKind.Panic);
        bed.Incident.Reports.Count.ShouldBe(Incident.EvidenceMax + 1);
    }

    // The others are appended, and may be lost with this master: then the next one stores it.
    [Fact]
    public void Word_BeyondThoseThatAreStored_IsAnsweredOnceTheyAreCommitted()
    {
        bed.Hears(bed.Word(2, msgid: 1));
        bed.IsDiskSlow = true;
        for (var msgid = 2ul; msgid <= Incident.EvidenceMax + 1; msgid++)
        {
            bed.Hears(bed.Word(2, msgid: msgid));
            bed.Said<Message.Answering>().ShouldBeEmpty();
        }
    }

    [Fact]
    public void Word_OnNobodyInTheMap_IsAnsweredAndMakesNoIncident()
    {
        bed.Hears(bed.Word(9));
        var answer = bed.Said<Message.Answering>().ShouldHaveSingleItem();
        (answer.Verdict, answer.Result).ShouldBe((Verdict.UnknownVictim, 0ul));
        bed.Book.Incidents.ShouldBeEmpty();
        bed.Master.ReportOn(new NodeId(9)).ShouldBeNull();
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(0, 1, false)]
    [InlineData(0, 3, false)]
    [InlineData(2, 0, true)]
    [InlineData(1, 0, false)]
    [InlineData(3, 0, false)]
    public void Word_IsAboutTheLifeThatItNames(int boot, int tag, bool isPresent)
    {
        bed.Joins(2);
        bed.Joins(2, boot: 2);
        var word = Names(boot, tag);
        bed.Master.IsAbout(word, new NodeId(2)).ShouldBe(isPresent);
        bed.Master.IsAbout(word, new NodeId(3)).ShouldBeFalse();

        // Another has told itself by now, and the log has it not yet.
        bed.Told = MasterBed.LifeOf(2, 3);
        bed.Master.IsAbout(word, new NodeId(2)).ShouldBe(isPresent || boot == 3 || tag == 3);
        bed.Told = MasterBed.LifeOf(2, 1);
        bed.Master.IsAbout(word, new NodeId(2)).ShouldBe(isPresent, "that one is over");

        Report Names(int boot, int tag)
        {
            var said = bed.Word(2);
            var life = boot == 0 ? default : MasterBed.LifeOf(2, boot).Boot;
            return said with { Words = said.Words with { VictimBoot = life, Tag = tag } };
        }
    }

    [Fact]
    public void Word_ThatNamesNoLife_IsAboutTheOneInWhichItWasSaid()
    {
        var early = bed.Word(2);
        bed.Master.IsAbout(early, new NodeId(2)).ShouldBeTrue("it has never registered");
        bed.Does(1);
        bed.Joins(2);
        bed.Master.IsAbout(early, new NodeId(2))
            .ShouldBeTrue("it may have registered long ago, and nothing was heard of it since");
        bed.LivedAt = bed.Now + TimeSpan.FromSeconds(3);
        bed.Master.IsAbout(early, new NodeId(2)).ShouldBeFalse();
        bed.Master.IsAbout(bed.Word(2), new NodeId(2)).ShouldBeTrue();
    }

    // Whoever opened it has told people, or was to: a later master only answers.
    [Fact]
    public void Incident_OfAnEarlierTerm_AlarmsNobody()
    {
        var word = bed.Word(2).Words;
        var later = new MasterBed(
            new EntryPayload.Opened(new NodeId(2), default, 0, EventKind.Panic, word, 0, 10_000, [])
        );
        later.Incident.OpenedIn.ShouldBe(new Term(1));
        later.Done<Effect.Alarm>().ShouldBeEmpty();
    }

    [Fact]
    public void Handler_ThatConnectsWithinItsSecond_IsStartedAtOnce()
    {
        var mail = new HandlerDeclaration("mail", [EventKind.Panic], TimeSpan.FromSeconds(5), true, true, false);
        bed.Joins(0);
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(mail)));
        bed.Hears(bed.Word(2));
        bed.Does(300);
        bed.Done<Effect.StartHandler>().ShouldBeEmpty();
        bed.Joins(0, handlers: mail.Name);
        bed.Done<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // What it was started for may not be in the log of the new term, and another master may have ended it.
    [Fact]
    public void Answer_OfAHandlerThatWasStartedInAnEarlierTerm_CountsNot()
    {
        var mail = new HandlerDeclaration("mail", [EventKind.Panic], TimeSpan.FromSeconds(5), true, true, false);
        bed.Joins(0, handlers: mail.Name);
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(mail)));
        bed.Hears(bed.Word(2));
        bed.Done<Effect.StartHandler>().ShouldHaveSingleItem();
        bed.Does(0, () => bed.Master.OnLeadership(false));
        bed.Does(0, () => bed.Master.OnLeadership(true));
        var done = new HandlerResult(mail.Name, HandlerOutcome.Done, 0, "");
        bed.Does(10, () => bed.Master.OnHandlerAnswer(new NodeId(0), new Message.HandlerAnswer(bed.Incident.Id, done)));
        bed.Incident.IsAnswered.ShouldBeFalse();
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
            bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(frees)));
        }

        bed.Joins(0, handlers: ["drop", "shrink"]);
        bed.Hears(bed.Word(2, kind: EventKind.OutOfMemory));
        foreach (var (name, pages) in new[] { ("drop", 30ul), ("shrink", 12ul) })
        {
            var result = new HandlerResult(name, HandlerOutcome.Done, pages, "");
            bed.Does(10, () =>
                bed.Master.OnHandlerAnswer(new NodeId(0), new Message.HandlerAnswer(bed.Incident.Id, result))
            );
        }

        bed.Incident.Result.ShouldBe(42ul);
    }
}
