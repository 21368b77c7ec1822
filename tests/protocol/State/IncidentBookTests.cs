using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What each entry makes of an incident; every node must read the same out of the same log.</summary>
public class IncidentBookTests
{
    private static readonly NodeId Victim = new(4);
    private static readonly NodeId Other = new(3);

    private IncidentBook book = IncidentBook.Empty;
    private int index;
    private int words;

    private static Instant At(int seconds) => new(seconds * 1_000_000_000L);

    private static Life LifeOf(int tag) => new(new BootId((UInt128)(uint)tag), tag);

    private static Words Word(int number, EventKind kind = EventKind.Panic) =>
        new(
            ReportId.ForDevice(new NodeId(1), new BootId(99), kind, (ulong)number, 5),
            null,
            null,
            Victim,
            default,
            0,
            Waiter.StockRemote,
            30_000,
            null
        );

    private IncidentId Take(EntryPayload payload, int atSecond = 100)
    {
        book = book.Apply(new Entry(new LogIndex(++index), new Term(1), payload), At(atSecond));
        return new IncidentId(new LogIndex(index));
    }

    private void Joins(int tag, NodeId? node = null) =>
        Take(new EntryPayload.Joined(node ?? Victim, LifeOf(tag), new DiskId(1)));

    private IncidentId Opens(EventKind kind, Life life, long? leftMs = null, int atSecond = 100) =>
        Take(
            new EntryPayload.Opened(
                Victim,
                life,
                0,
                kind,
                kind == EventKind.Silent ? null : Word(++words, kind),
                2_000,
                leftMs,
                []
            ),
            atSecond
        );

    private Incident Says(IncidentId id, EventKind kind, long? leftMs, int atSecond)
    {
        Take(new EntryPayload.Reported(id, Word(++words, kind), 1_000, leftMs), atSecond);
        return book.Incidents[id];
    }

    [Fact]
    public void Claim_IsAsOldAsItsFirstWord()
    {
        Opens(EventKind.Panic, LifeOf(1), 9_000);
        var incident = Single();
        (incident.ClaimedAt, incident.KindSaidAt, incident.WindowEnds).ShouldBe((At(98), At(98), At(109)));
        incident.Reports.ShouldHaveSingleItem().AgeMs.ShouldBe(2_000);
    }

    private Incident Single() => book.Incidents.Values.Single();

    [Fact]
    public void Window_IsTheShortestThatAnybodyNamed()
    {
        var id = Opens(EventKind.Panic, LifeOf(1));
        Single().WindowEnds.ShouldBeNull();
        Says(id, EventKind.Panic, 9_000, 101).WindowEnds.ShouldBe(At(110));
        Says(id, EventKind.Panic, 9_000, 102).WindowEnds.ShouldBe(At(110));
        Says(id, EventKind.Panic, null, 103).WindowEnds.ShouldBe(At(110));
        Says(id, EventKind.Panic, 2_000, 104).WindowEnds.ShouldBe(At(106));
    }

    [Fact]
    public void Kind_OnlyGrows_AndIsAsOldAsTheYoungestWordThatSaysIt()
    {
        var id = Opens(EventKind.Silent, LifeOf(1));
        Says(id, EventKind.KernelReboot, null, 105)
            .ShouldSatisfyAllConditions(
                one => one.Kind.ShouldBe(EventKind.KernelReboot),
                one => one.KindSaidAt.ShouldBe(At(104)),
                one => one.ClaimedAt.ShouldBe(At(98))
            );
        Says(id, EventKind.KernelReboot, null, 110).KindSaidAt.ShouldBe(At(109));
        Says(id, EventKind.KernelReboot, null, 104).KindSaidAt.ShouldBe(At(109), "an older word that comes late");
        Says(id, EventKind.Panic, null, 120).KindSaidAt.ShouldBe(At(119));
        Says(id, EventKind.KernelReboot, null, 130)
            .ShouldSatisfyAllConditions(
                one => one.Kind.ShouldBe(EventKind.Panic),
                one => one.KindSaidAt.ShouldBe(At(119))
            );
    }

    // F4: evidence, and nothing more.
    // Seed 731000000007196: a handler that needs silence waited for it anew, once words had come.
    [Fact]
    public void VictimThatFellSilentFirst_HasFallenSilent_AlsoOnceWordsSayWhy()
    {
        var id = Opens(EventKind.Silent, LifeOf(1));
        Single().FellSilent.ShouldBeTrue();
        var told = Says(id, EventKind.Panic, null, 101);
        (told.Kind, told.FellSilent).ShouldBe((EventKind.Panic, true));
        Opens(EventKind.Panic, LifeOf(2));
        book.Incidents.Values.Last().FellSilent.ShouldBeFalse();
    }

    [Fact]
    public void Word_OnAnIncidentThatIsOver_ChangesNothingButItsEvidence()
    {
        var id = Opens(EventKind.KernelReboot, LifeOf(1), 9_000);
        Take(new EntryPayload.Closed(id, CloseReason.Operator, "anna"));
        var closed = Single();
        closed.ShouldSatisfyAllConditions(
            one => one.Closed.ShouldBe(CloseReason.Operator),
            one => one.ClosedBy.ShouldBe("anna"),
            one => one.ClosedAt.ShouldBe(new LogIndex(index))
        );
        var later = Says(id, EventKind.Panic, 1_000, 101);
        later.Reports.Count.ShouldBe(2);
        (later with { Reports = closed.Reports }).ShouldBe(closed);
        Take(new EntryPayload.Closed(id, CloseReason.Contradicted, ""));
        Single().Closed.ShouldBe(CloseReason.Operator);
    }

    [Fact]
    public void Answer_IsTheFirstOne()
    {
        var id = Opens(EventKind.Panic, LifeOf(1));
        HandlerResult done = new("drain", HandlerOutcome.Done, 5, "");
        Take(new EntryPayload.Answered(id, Verdict.Handled, 5, [done]));
        Take(new EntryPayload.Answered(id, Verdict.Failed, 6, []));
        var incident = Single();
        (incident.IsAnswered, incident.Verdict, incident.Result).ShouldBe((true, Verdict.Handled, 5ul));
        incident.Results.ShouldBe([done]);
    }

    // Only a machine that was let go will be off. Whatever else comes of such a request, it goes on.
    [Theory]
    [InlineData(0, ReleaseOutcome.Acked, true)]
    [InlineData(1, ReleaseOutcome.Acked, false)]
    [InlineData(0, ReleaseOutcome.Late, false)]
    public void PowerOff_IsADeathOnceItWasLetGo(ulong result, ReleaseOutcome outcome, bool isDeath)
    {
        Joins(1);
        var id = Opens(EventKind.PowerOff, LifeOf(1));
        book.OpenFatal(Victim).ShouldBeNull();
        Take(new EntryPayload.Answered(id, Verdict.Handled, result, []));
        Take(new EntryPayload.Released(id, Word(1).Id, Verdict.Handled, outcome, 5));
        var incident = Single();
        (incident.IsTold, incident.IsOpen, incident.Closed).ShouldBe(
            (isDeath, isDeath, isDeath ? null : CloseReason.Noted)
        );
        incident.IsAcked.ShouldBe(outcome == ReleaseOutcome.Acked);
        book.OpenFatal(Victim).ShouldBe(isDeath ? incident : null);
    }

    // Its kernel missed the first answer, as where the agent has just started, and took the next.
    [Theory]
    [InlineData(ReleaseOutcome.Overtaken)]
    [InlineData(ReleaseOutcome.Failed)]
    public void PowerOff_LetGoByItsSecondAnswer_IsADeath(ReleaseOutcome first)
    {
        Joins(1);
        var id = Opens(EventKind.PowerOff, LifeOf(1));
        Take(new EntryPayload.Released(id, Word(1).Id, Verdict.Recorded, first, 5));
        book.OpenFatal(Victim).ShouldBeNull();
        Take(new EntryPayload.Released(id, Word(1).Id, Verdict.Recorded, ReleaseOutcome.Acked, 5));
        book.OpenFatal(Victim).ShouldBe(Single());
    }

    // Whose window ends before its handlers can answer is told "not now", and their verdict is committed after that. Life 92000000000101.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PowerOff_AnsweredBeforeItsHandlers_IsLetGoOnlyWhereNoneIsRequired(bool isRequired)
    {
        Joins(1);
        var drain = new HandlerDeclaration(
            "drain",
            [EventKind.PowerOff],
            TimeSpan.FromSeconds(1),
            isRequired,
            true,
            false
        );
        var id = Take(
            new EntryPayload.Opened(
                Victim,
                LifeOf(1),
                0,
                EventKind.PowerOff,
                Word(1, EventKind.PowerOff),
                0,
                900,
                [drain]
            )
        );
        Take(new EntryPayload.Released(id, Word(1).Id, Verdict.Recorded, ReleaseOutcome.Acked, 5));
        (Single().IsTold, Single().IsOpen).ShouldBe((!isRequired, !isRequired));
        Take(new EntryPayload.Answered(id, Verdict.Failed, 1, []));
        (Single().IsTold, Single().IsOpen).ShouldBe((!isRequired, !isRequired));
    }

    [Fact]
    public void Outcome_OfOneWord_IsNotedOnceEach()
    {
        var id = Opens(EventKind.Panic, LifeOf(1));
        foreach (var outcome in new[] { ReleaseOutcome.Overtaken, ReleaseOutcome.Overtaken, ReleaseOutcome.Acked })
        {
            Take(new EntryPayload.Released(id, Word(1).Id, Verdict.Recorded, outcome, null));
        }

        Take(new EntryPayload.Released(id, Word(2).Id, Verdict.Recorded, ReleaseOutcome.Acked, null));
        Single()
            .Releases.Select(release => release.Outcome)
            .ShouldBe([ReleaseOutcome.Overtaken, ReleaseOutcome.Acked, ReleaseOutcome.Acked]);
        Single().IsOpen.ShouldBeTrue();
    }

    [Theory]
    [InlineData(EventKind.OutOfMemory, false)]
    [InlineData(EventKind.MemoryFault, false)]
    [InlineData(EventKind.LinkChange, false)]
    [InlineData(EventKind.PowerOff, true)]
    [InlineData(EventKind.KernelReboot, true)]
    [InlineData(EventKind.Silent, true)]
    public void WhatNobodyDecidesAbout_IsToldAndOver(EventKind kind, bool isOpen)
    {
        Opens(kind, LifeOf(1));
        Single().Closed.ShouldBe(isOpen ? null : CloseReason.Noted);
        book.Open.ContainsKey(Victim).ShouldBe(isOpen);
    }

    // Tags count up from 1 to 999 and begin anew, so half of them came before any of them. One of the first is of another disk, unless it is near.
    [Theory]
    [InlineData(600, 600, false)]
    [InlineData(600, 601, false)]
    [InlineData(600, 599, true)]
    [InlineData(600, 102, true)]
    [InlineData(600, 101, false)]
    [InlineData(1, 999, true)]
    [InlineData(999, 1, false)]
    [InlineData(377, 1, false)]
    [InlineData(1, 377, true)]
    [InlineData(9, 1, true)]
    [InlineData(10, 1, false)]
    [InlineData(600, 0, false)]
    [InlineData(0, 999, false)]
    public void ClaimOnALifeKnownByItsTag_IsOver_IfThatCameBeforeThePresentOne(int present, int tag, bool isOver)
    {
        Joins(present);
        Opens(EventKind.Panic, new Life(default, tag));
        Single().Closed.ShouldBe(isOver ? CloseReason.Rebooted : null);
        Single().StandsOn.ShouldBe(tag != 0 ? [new LogIndex(1)] : []);
    }

    [Fact]
    public void NextLife_EndsTheClaimsOnTheOneBefore_AndTakesOverThoseOnItself()
    {
        Joins(1);
        Joins(1, Other);
        Opens(EventKind.Panic, LifeOf(1));
        Opens(EventKind.Panic, new Life(default, 2));
        Opens(EventKind.Panic, new Life(default, 0));
        Joins(2, Other);
        book.Open[Victim].Count.ShouldBe(3);
        Joins(1);
        book.Open[Victim].Count.ShouldBe(3, "it says again who it is");
        var before = book;
        Joins(2);
        book.Incidents.Values.Select(one => (one.Life, one.Closed))
            .ShouldBe([
                (LifeOf(1), CloseReason.Rebooted),
                (LifeOf(2), null),
                (new Life(default, 0), CloseReason.Rebooted),
            ]);
        book.Lives[Victim]
            .ShouldSatisfyAllConditions(
                lives => lives.Current.ShouldBe(LifeOf(2)),
                lives => lives.Previous.ShouldBe(LifeOf(1)),
                lives => lives.PreviousIndex.ShouldBe(new LogIndex(1))
            );
        book.ClosedBy(
                new Entry(new LogIndex(index), new Term(1), new EntryPayload.Joined(Victim, LifeOf(2), default)),
                before
            )
            .Select(one => one.Life.Tag)
            .ShouldBe([1, 0]);
    }

    // Whoever said it did not name the life, and the node has lived since.
    [Fact]
    public void Claim_OnALifeThatNobodyCouldTell_HidesNoOther()
    {
        var vague = Opens(EventKind.Panic, default);
        book.OpenFatal(Victim)!.Id.ShouldBe(vague);
        var known = Opens(EventKind.Panic, LifeOf(1));
        Opens(EventKind.KernelReboot, default);
        book.OpenFatal(Victim)!.Id.ShouldBe(known);
    }

    [Fact]
    public void NewestOpenClaim_IsTheOneThatCounts()
    {
        Opens(EventKind.Panic, LifeOf(1));
        Opens(EventKind.Silent, LifeOf(2));
        Opens(EventKind.PowerOff, LifeOf(2));
        book.OpenFatal(Other).ShouldBeNull();
        book.OpenFatal(Victim)!.Kind.ShouldBe(EventKind.Silent);
        book.OpenFatal(Victim)!.IsTold.ShouldBeFalse("silence is no word");
        Take(new EntryPayload.Closed(book.OpenFatal(Victim)!.Id, CloseReason.HeardAgain, ""));
        book.OpenFatal(Victim)!.Kind.ShouldBe(EventKind.Panic);
        book.OpenFatal(Victim)!.IsTold.ShouldBeTrue();
        Take(new EntryPayload.Closed(book.OpenFatal(Victim)!.Id, CloseReason.Operator, ""));
        book.OpenFatal(Victim).ShouldBeNull();
    }

    // It may die in the moment between its first word and the entry that registers it.
    [Fact]
    public void PresentLife_IsTheOneInTheLog_OrANewerOneThatItHasToldItself()
    {
        Opens(EventKind.Panic, LifeOf(2));
        Opens(EventKind.Panic, new Life(default, 2));
        Are(null).ShouldBe([true, true], "nothing is known of it");
        Joins(1);
        Are(null)
            .ShouldBe(
                [true, true],
                "a power cut may have taken its registration, and who has not heard it knows no better"
            );
        Are(LifeOf(1)).ShouldBe([false, false]);
        Are(LifeOf(2)).ShouldBe([true, true]);
        Are(LifeOf(3)).ShouldBe([false, false]);
        Joins(2);
        Are(null).ShouldBe([true, true]);
        Joins(3);
        Are(null).ShouldBe([false, false]);
        Are(LifeOf(2)).ShouldBe([false, false], "a word of that life was only late");

        bool[] Are(Life? told) => [.. book.Incidents.Values.Select(one => book.IsPresentLife(one, told))];
    }

    [Fact]
    public void Evidence_OfASilence_IsTheFirst_AndItsLastSightTheYoungest()
    {
        var id = Opens(EventKind.Panic, LifeOf(1));
        LastSight[] sights = [Sight(0, null), Sight(1, 900), Sight(2, 700), Sight(3, 700), Sight(0, 800)];
        Take(new EntryPayload.SilenceSeen(id, [Other], [.. sights]));
        Take(new EntryPayload.SilenceSeen(id, [], []));
        var silence = Single().Silence.ShouldNotBeNull();
        (silence.Index, silence.Asked.Count, silence.Last).ShouldBe((new LogIndex(index - 1), 1, sights[2]));
        (silence with { Sights = [sights[0]] }).Last.ShouldBeNull();
        Single().FellSilent.ShouldBeFalse();
        Take(new EntryPayload.FellSilent(id, LifeOf(1)));
        Single().FellSilent.ShouldBeTrue();

        static LastSight Sight(int by, long? agoMs) => new(new NodeId(by), new Die(0), agoMs, false);
    }

    [Fact]
    public void Forgotten_AreTheIncidentAndItsWords()
    {
        Opens(EventKind.Panic, LifeOf(1));
        Opens(EventKind.Panic, LifeOf(2));
        var (first, second) = (book.Incidents.Values.First(), book.Incidents.Values.Last());
        book = book.Without([first.Id, new IncidentId(new LogIndex(999))]);
        book.Incidents.Keys.ShouldBe([second.Id]);
        book.FindByReport(first.Reports[0].Words.Id).ShouldBeNull();
        book.FindByReport(second.Reports[0].Words.Id).ShouldBe(second);
    }

    // It is void once the node starts anew, and not before.
    [Fact]
    public void PlannedStop_IsOfOneLife()
    {
        var node = new NodeId(2);
        var (life, next) = (new Life(new BootId(5), 5), new Life(new BootId(6), 6));
        var at = 0L;
        var read = IncidentBook.Empty;
        Has(new EntryPayload.Joined(node, life, default)).ShouldBeFalse();
        Has(new EntryPayload.StopPlanned(node, life, false, new Warrant("anna", "", 0))).ShouldBeTrue();
        Has(new EntryPayload.Joined(node, life, default)).ShouldBeTrue();
        Has(new EntryPayload.Joined(new NodeId(3), next, default)).ShouldBeTrue();
        Has(new EntryPayload.Joined(node, next, default)).ShouldBeFalse();

        bool Has(EntryPayload payload)
        {
            read = read.Apply(new Entry(new LogIndex(++at), new Term(1), payload), default);
            return read.Group.IsStopping(node);
        }
    }
}
