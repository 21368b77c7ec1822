using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What each entry makes of an incident; every node must read the same out of the same log.</summary>
public class ClusterStateTests
{
    private static readonly NodeId Victim = new(4);
    private static readonly NodeId Other = new(3);

    private ClusterState state = ClusterState.Empty;
    private int index;
    private int reports;

    private static Instant At(int seconds) => new(seconds * 1_000_000_000L);

    private static BootIdentity BootOf(int bootCounter) => new(new BootId((UInt128)(uint)bootCounter), bootCounter);

    private static EventReport Report(int number, EventKind kind = EventKind.Panic) =>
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
        state = state.Apply(new Entry(new LogIndex(++index), new Term(1), payload), At(atSecond));
        return new IncidentId(new LogIndex(index));
    }

    private void Joins(int bootCounter, NodeId? node = null) =>
        Take(new EntryPayload.Joined(node ?? Victim, BootOf(bootCounter), new DiskId(1)));

    private IncidentId Opens(EventKind kind, BootIdentity boot, long? leftMs = null, int atSecond = 100) =>
        Take(
            new EntryPayload.Opened(
                Victim,
                boot,
                0,
                kind,
                kind == EventKind.Silent ? null : Report(++reports, kind),
                2_000,
                leftMs,
                []
            ),
            atSecond
        );

    private Incident Says(IncidentId id, EventKind kind, long? leftMs, int atSecond)
    {
        Take(new EntryPayload.Reported(id, Report(++reports, kind), 1_000, leftMs), atSecond);
        return state.Incidents[id];
    }

    [Fact]
    public void Incident_IsAsOldAsItsFirstReport()
    {
        Opens(EventKind.Panic, BootOf(1), 9_000);
        var incident = Single();
        (incident.OccurredAt, incident.KindReportedAt, incident.WindowEnds).ShouldBe((At(98), At(98), At(109)));
        incident.Reports.ShouldHaveSingleItem().AgeMs.ShouldBe(2_000);
    }

    private Incident Single() => state.Incidents.Values.Single();

    [Fact]
    public void Window_IsTheShortestThatAnybodyNamed()
    {
        var id = Opens(EventKind.Panic, BootOf(1));
        Single().WindowEnds.ShouldBeNull();
        Says(id, EventKind.Panic, 9_000, 101).WindowEnds.ShouldBe(At(110));
        Says(id, EventKind.Panic, 9_000, 102).WindowEnds.ShouldBe(At(110));
        Says(id, EventKind.Panic, null, 103).WindowEnds.ShouldBe(At(110));
        Says(id, EventKind.Panic, 2_000, 104).WindowEnds.ShouldBe(At(106));
    }

    [Fact]
    public void Kind_OnlyGrows_AndIsAsOldAsTheYoungestReportThatSaysIt()
    {
        var id = Opens(EventKind.Silent, BootOf(1));
        Says(id, EventKind.KernelReboot, null, 105)
            .ShouldSatisfyAllConditions(
                one => one.Kind.ShouldBe(EventKind.KernelReboot),
                one => one.KindReportedAt.ShouldBe(At(104)),
                one => one.OccurredAt.ShouldBe(At(98))
            );
        Says(id, EventKind.KernelReboot, null, 110).KindReportedAt.ShouldBe(At(109));
        Says(id, EventKind.KernelReboot, null, 104).KindReportedAt.ShouldBe(At(109), "an older word that comes late");
        Says(id, EventKind.Panic, null, 120).KindReportedAt.ShouldBe(At(119));
        Says(id, EventKind.KernelReboot, null, 130)
            .ShouldSatisfyAllConditions(
                one => one.Kind.ShouldBe(EventKind.Panic),
                one => one.KindReportedAt.ShouldBe(At(119))
            );
    }

    // F4: evidence, and nothing more.
    // Seed 731000000007196: a handler that needs silence waited for it anew, once words had come.
    [Fact]
    public void VictimThatFellSilentFirst_HasFallenSilent_AlsoOnceReportsSayWhy()
    {
        var id = Opens(EventKind.Silent, BootOf(1));
        Single().FellSilent.ShouldBeTrue();
        var reported = Says(id, EventKind.Panic, null, 101);
        (reported.Kind, reported.FellSilent).ShouldBe((EventKind.Panic, true));
        Opens(EventKind.Panic, BootOf(2));
        state.Incidents.Values.Last().FellSilent.ShouldBeFalse();
    }

    [Fact]
    public void Report_OnAnIncidentThatIsOver_ChangesNothingButItsEvidence()
    {
        var id = Opens(EventKind.KernelReboot, BootOf(1), 9_000);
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
        var id = Opens(EventKind.Panic, BootOf(1));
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
        var id = Opens(EventKind.PowerOff, BootOf(1));
        state.OpenFatal(Victim).ShouldBeNull();
        Take(new EntryPayload.Answered(id, Verdict.Handled, result, []));
        Take(new EntryPayload.Released(id, Report(1).Id, Verdict.Handled, outcome, 5));
        var incident = Single();
        (incident.IsFailureReported, incident.IsOpen, incident.Closed).ShouldBe(
            (isDeath, isDeath, isDeath ? null : CloseReason.Noted)
        );
        incident.IsAcked.ShouldBe(outcome == ReleaseOutcome.Acked);
        state.OpenFatal(Victim).ShouldBe(isDeath ? incident : null);
    }

    // Its kernel missed the first answer, as where the agent has just started, and took the next.
    [Theory]
    [InlineData(ReleaseOutcome.Overtaken)]
    [InlineData(ReleaseOutcome.Failed)]
    public void PowerOff_LetGoByItsSecondAnswer_IsADeath(ReleaseOutcome first)
    {
        Joins(1);
        var id = Opens(EventKind.PowerOff, BootOf(1));
        Take(new EntryPayload.Released(id, Report(1).Id, Verdict.Recorded, first, 5));
        state.OpenFatal(Victim).ShouldBeNull();
        Take(new EntryPayload.Released(id, Report(1).Id, Verdict.Recorded, ReleaseOutcome.Acked, 5));
        state.OpenFatal(Victim).ShouldBe(Single());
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
                BootOf(1),
                0,
                EventKind.PowerOff,
                Report(1, EventKind.PowerOff),
                0,
                900,
                [drain]
            )
        );
        Take(new EntryPayload.Released(id, Report(1).Id, Verdict.Recorded, ReleaseOutcome.Acked, 5));
        (Single().IsFailureReported, Single().IsOpen).ShouldBe((!isRequired, !isRequired));
        Take(new EntryPayload.Answered(id, Verdict.Failed, 1, []));
        (Single().IsFailureReported, Single().IsOpen).ShouldBe((!isRequired, !isRequired));
    }

    [Fact]
    public void Outcome_OfOneReport_IsNotedOnceEach()
    {
        var id = Opens(EventKind.Panic, BootOf(1));
        foreach (var outcome in new[] { ReleaseOutcome.Overtaken, ReleaseOutcome.Overtaken, ReleaseOutcome.Acked })
        {
            Take(new EntryPayload.Released(id, Report(1).Id, Verdict.Recorded, outcome, null));
        }

        Take(new EntryPayload.Released(id, Report(2).Id, Verdict.Recorded, ReleaseOutcome.Acked, null));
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
    public void WhatNobodyDecidesAbout_IsReportedAndOver(EventKind kind, bool isOpen)
    {
        Opens(kind, BootOf(1));
        Single().Closed.ShouldBe(isOpen ? null : CloseReason.Noted);
        state.Open.ContainsKey(Victim).ShouldBe(isOpen);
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
    public void IncidentOnABootKnownByItsBootCounter_IsOver_IfThatCameBeforeThePresentOne(
        int present,
        int bootCounter,
        bool isOver
    )
    {
        Joins(present);
        Opens(EventKind.Panic, new BootIdentity(default, bootCounter));
        Single().Closed.ShouldBe(isOver ? CloseReason.Rebooted : null);
        Single().DependsOn.ShouldBe(bootCounter != 0 ? [new LogIndex(1)] : []);
    }

    [Fact]
    public void NextBoot_EndsTheIncidentsOnTheOneBefore_AndTakesOverThoseOnItself()
    {
        Joins(1);
        Joins(1, Other);
        Opens(EventKind.Panic, BootOf(1));
        Opens(EventKind.Panic, new BootIdentity(default, 2));
        Opens(EventKind.Panic, new BootIdentity(default, 0));
        Joins(2, Other);
        state.Open[Victim].Count.ShouldBe(3);
        Joins(1);
        state.Open[Victim].Count.ShouldBe(3, "it says again who it is");
        var before = state;
        Joins(2);
        state
            .Incidents.Values.Select(one => (one.Boot, one.Closed))
            .ShouldBe([
                (BootOf(1), CloseReason.Rebooted),
                (BootOf(2), null),
                (new BootIdentity(default, 0), CloseReason.Rebooted),
            ]);
        state
            .NodeBoots[Victim]
            .ShouldSatisfyAllConditions(
                boots => boots.Current.ShouldBe(BootOf(2)),
                boots => boots.Previous.ShouldBe(BootOf(1)),
                boots => boots.PreviousIndex.ShouldBe(new LogIndex(1))
            );
        state
            .ClosedBy(
                new Entry(new LogIndex(index), new Term(1), new EntryPayload.Joined(Victim, BootOf(2), default)),
                before
            )
            .Select(one => one.Boot.Counter)
            .ShouldBe([1, 0]);
    }

    // Whoever said it did not name the life, and the node has lived since.
    [Fact]
    public void Incident_OnABootThatNobodyCouldTell_HidesNoOther()
    {
        var vague = Opens(EventKind.Panic, default);
        state.OpenFatal(Victim)!.Id.ShouldBe(vague);
        var known = Opens(EventKind.Panic, BootOf(1));
        Opens(EventKind.KernelReboot, default);
        state.OpenFatal(Victim)!.Id.ShouldBe(known);
    }

    [Fact]
    public void NewestOpenIncident_IsTheOneThatCounts()
    {
        Opens(EventKind.Panic, BootOf(1));
        Opens(EventKind.Silent, BootOf(2));
        Opens(EventKind.PowerOff, BootOf(2));
        state.OpenFatal(Other).ShouldBeNull();
        state.OpenFatal(Victim)!.Kind.ShouldBe(EventKind.Silent);
        state.OpenFatal(Victim)!.IsFailureReported.ShouldBeFalse("silence is no word");
        Take(new EntryPayload.Closed(state.OpenFatal(Victim)!.Id, CloseReason.HeardAgain, ""));
        state.OpenFatal(Victim)!.Kind.ShouldBe(EventKind.Panic);
        state.OpenFatal(Victim)!.IsFailureReported.ShouldBeTrue();
        Take(new EntryPayload.Closed(state.OpenFatal(Victim)!.Id, CloseReason.Operator, ""));
        state.OpenFatal(Victim).ShouldBeNull();
    }

    // It may die in the moment between its first word and the entry that registers it.
    [Fact]
    public void CurrentBoot_IsTheOneInTheLog_OrANewerOneThatItHasReportedItself()
    {
        Opens(EventKind.Panic, BootOf(2));
        Opens(EventKind.Panic, new BootIdentity(default, 2));
        Are(null).ShouldBe([true, true], "nothing is known of it");
        Joins(1);
        Are(null)
            .ShouldBe(
                [true, true],
                "a power cut may have taken its registration, and who has not heard it knows no better"
            );
        Are(BootOf(1)).ShouldBe([false, false]);
        Are(BootOf(2)).ShouldBe([true, true]);
        Are(BootOf(3)).ShouldBe([false, false]);
        Joins(2);
        Are(null).ShouldBe([true, true]);
        Joins(3);
        Are(null).ShouldBe([false, false]);
        Are(BootOf(2)).ShouldBe([false, false], "a word of that life was only late");

        bool[] Are(BootIdentity? reported) =>
            [.. state.Incidents.Values.Select(one => state.IsCurrentBoot(one, reported))];
    }

    [Fact]
    public void Evidence_OfASilence_IsTheFirst_AndItsLastContactTheYoungest()
    {
        var id = Opens(EventKind.Panic, BootOf(1));
        LastContact[] contacts = [Contact(0, null), Contact(1, 900), Contact(2, 700), Contact(3, 700), Contact(0, 800)];
        Take(new EntryPayload.SilenceSeen(id, [Other], [.. contacts]));
        Take(new EntryPayload.SilenceSeen(id, [], []));
        var silence = Single().Silence.ShouldNotBeNull();
        (silence.Index, silence.Asked.Count, silence.Last).ShouldBe((new LogIndex(index - 1), 1, contacts[2]));
        (silence with { Contacts = [contacts[0]] }).Last.ShouldBeNull();
        Single().FellSilent.ShouldBeFalse();
        Take(new EntryPayload.FellSilent(id, BootOf(1)));
        Single().FellSilent.ShouldBeTrue();

        static LastContact Contact(int by, long? agoMs) => new(new NodeId(by), new Die(0), agoMs, false);
    }

    [Fact]
    public void Forgotten_AreTheIncidentAndItsReports()
    {
        Opens(EventKind.Panic, BootOf(1));
        Opens(EventKind.Panic, BootOf(2));
        var (first, second) = (state.Incidents.Values.First(), state.Incidents.Values.Last());
        state = state.Without([first.Id, new IncidentId(new LogIndex(999))]);
        state.Incidents.Keys.ShouldBe([second.Id]);
        state.FindByReport(first.Reports[0].Report.Id).ShouldBeNull();
        state.FindByReport(second.Reports[0].Report.Id).ShouldBe(second);
    }

    // It is void once the node starts anew, and not before.
    [Fact]
    public void PlannedStop_IsOfOneBoot()
    {
        var node = new NodeId(2);
        var (boot, next) = (new BootIdentity(new BootId(5), 5), new BootIdentity(new BootId(6), 6));
        var at = 0L;
        var read = ClusterState.Empty;
        Has(new EntryPayload.Joined(node, boot, default)).ShouldBeFalse();
        Has(new EntryPayload.StopPlanned(node, boot, false, new AuditDetails("anna", "", 0))).ShouldBeTrue();
        Has(new EntryPayload.Joined(node, boot, default)).ShouldBeTrue();
        Has(new EntryPayload.Joined(new NodeId(3), next, default)).ShouldBeTrue();
        Has(new EntryPayload.Joined(node, next, default)).ShouldBeFalse();

        bool Has(EntryPayload payload)
        {
            read = read.Apply(new Entry(new LogIndex(++at), new Term(1), payload), default);
            return read.Group.IsStopping(node);
        }
    }
}
