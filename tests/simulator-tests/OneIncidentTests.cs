using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.AnswerOracleTests;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>All reports of one death are one incident, and it starts each handler and tells people once.</summary>
public sealed class OneIncidentTests
{
    [Fact]
    public void OneIncident_SecondForOneBoot_IsReported() =>
        Opening()
            .Agree(Entry(3, Opened(OfA, C)))
            .Judge(new OneIncident())
            .ShouldBe($"incidents 2 and 3 are both about the life {BootOf(C)} of #2");

    [Theory]
    [InlineData(7, true, false)]
    [InlineData(7, false, true)]
    [InlineData(8, true, true)]
    public void OneIncident_SecondWithTheSameBootCounter_IsReportedUnlessALaterBootHadItWhenTheReportWasSaid(
        int counterOfBoot,
        bool hasBootedBefore,
        bool isReported
    )
    {
        var later = new BootIdentity(new BootId(999), counterOfBoot);
        var trace = Opening().After(1);
        (hasBootedBefore ? trace : trace.Raise(OfA)).After(1).Add(new Sighting.Booted(trace.At, C, later)).After(1);
        (hasBootedBefore ? trace.Raise(OfA) : trace)
            .Agree(Entry(3, Opened(OfA, C) with { Boot = new BootIdentity(default, OfA.BootCounter) }))
            .Reports(new OneIncident(), "incidents 2 and 3 are both about the life")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void OneIncident_SecondOnTheNamesakeOfAnUnregisteredBoot_IsReportedIfTheReportIsOlderThanThat(
        bool hasBootedBefore,
        bool isReported
    )
    {
        var (first, later) = (ReportOf(B, C), new BootIdentity(new BootId(999), OfA.BootCounter));
        var trace = Bootstrapped()
            .Raise(first)
            .Agree(Entry(2, Opened(first, C) with { Boot = new BootIdentity(default, first.BootCounter) }));
        (hasBootedBefore ? trace : trace.Raise(OfA)).After(1).Add(new Sighting.Booted(trace.At, C, later)).After(1);
        (hasBootedBefore ? trace.Raise(OfA) : trace)
            .Agree(Entry(3, Opened(OfA, C) with { Boot = later }))
            .Reports(new OneIncident(), "incidents 2 and 3 are both about the life")
            .ShouldBe(isReported);
    }

    [Fact]
    public void OneIncident_SecondAfterTheFirstWasSurvived_IsFine() =>
        Opening()
            .Agree(
                Entry(3, new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Contradicted, "")),
                Entry(4, Opened(OfA, C) with { SurvivedIncidents = 1 })
            )
            .Judge(new OneIncident())
            .ShouldBeNull();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OneIncident_DeathPutToADrill_IsReported(bool isPutToIt)
    {
        var drill = OfB with { Id = OfB.Id with { Origin = ReportOrigin.Drill } };
        EntryPayload death = isPutToIt
            ? new EntryPayload.Reported(new IncidentId(new LogIndex(2)), OfA, 0, null)
            : Opened(OfA, C) with
            {
                SurvivedIncidents = 1,
            };
        var reason = Bootstrapped().Agree(Entry(2, Opened(drill, C)), Entry(3, death)).Judge(new OneIncident());
        (reason is not null).ShouldBe(isPutToIt);
    }

    [Fact]
    public void OneIncident_SecondWithoutBootCounterInsideOneWindow_IsReported()
    {
        var (first, second) = (OfA with { BootCounter = 0 }, OfB with { BootCounter = 0 });
        var boot = new BootIdentity(BootOf(C).Id, 0);
        Bootstrapped()
            .Raise(first)
            .After(5)
            .Raise(second)
            .Agree(Entry(2, Opened(first, C) with { Boot = boot }), Entry(3, Opened(second, C) with { Boot = boot }))
            .Judge(new OneIncident())
            .ShouldNotBeNull()
            .ShouldContain("both about the life");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OneIncident_LateCopyWithoutBootCounter_OpensNoneOverUvb(bool isUvb)
    {
        var (first, second) = (OfA with { BootCounter = 0 }, OfB with { BootCounter = 0 });
        var boot = new BootIdentity(BootOf(C).Id, 0);
        var reason = Bootstrapped()
            .Raise(first)
            .After(40)
            .Raise(second)
            .Agree(
                Entry(2, Opened(first, C) with { Boot = boot }),
                Entry(3, Opened(second, C) with { Boot = boot, SurvivedIncidents = 1 })
            )
            .Judge(new OneIncident(), Three with { Uvb = isUvb });
        (reason is not null).ShouldBe(isUvb);
    }

    // Who has started since knows no other time of the first word than its own start.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OneIncident_NewsPutToAnOutlivedIncident_IsReported(bool hasMasterStartedSince)
    {
        var second = new IncidentId(new LogIndex(2));
        var trace = Opening().Agree(Entry(3, new EntryPayload.Closed(second, CloseReason.Contradicted, ""))).After(60);
        if (hasMasterStartedSince)
        {
            trace.Start(A);
        }

        var beat = new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []);
        var reason = trace
            .Send(A, B, beat)
            .Raise(OfA)
            .Agree(Entry(4, new EntryPayload.Reported(second, OfA, 0, null)))
            .Judge(new OneIncident());
        (reason?.Contains("which its victim has outlived", StringComparison.Ordinal) ?? false).ShouldBe(
            !hasMasterStartedSince
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OneIncident_ReportPutToASilenceThatWasRefuted_IsReported(bool isRefuted)
    {
        var id = new IncidentId(new LogIndex(2));
        var silence = new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []);
        var trace = Bootstrapped().Agree(Entry(2, silence));
        if (isRefuted)
        {
            trace.Agree(Entry(3, new EntryPayload.Closed(id, CloseReason.HeardAgain, "")));
        }

        var reason = trace
            .Raise(OfA)
            .Agree(Entry(isRefuted ? 4 : 3, new EntryPayload.Reported(id, OfA, 0, null)))
            .Judge(new OneIncident());
        (reason?.Contains("a silence that was refuted", StringComparison.Ordinal) ?? false).ShouldBe(isRefuted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OneIncident_ReportWithoutABootCounterBesideASilence_IsReportedWhileThatLasts(bool isRefuted)
    {
        var report = OfA with { BootCounter = 0 };
        var refuted = new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.HeardAgain, "");
        Bootstrapped()
            .Agree(Entry(2, new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, [])))
            .Agree(Entry(3, isRefuted ? refuted : new EntryPayload.NoOp()))
            .Raise(report)
            .Agree(Entry(4, Opened(report, C) with { SurvivedIncidents = 1 }))
            .Reports(new OneIncident(), "incidents 2 and 4 are both about the life")
            .ShouldBe(!isRefuted);
    }

    [Fact]
    public void OneIncident_ReportTwiceInTheLog_IsReported() =>
        Opening()
            .Agree(Entry(3, new EntryPayload.Reported(new IncidentId(new LogIndex(2)), OfB, 0, null)))
            .Judge(new OneIncident())
            .ShouldNotBeNull()
            .ShouldContain("stands in the log twice");

    [Fact]
    public void OneIncident_ReportOfAnotherBoot_IsReported() =>
        Opening()
            .Agree(
                Entry(
                    3,
                    new EntryPayload.Reported(new IncidentId(new LogIndex(2)), OfA with { BootCounter = 8 }, 0, null)
                )
            )
            .Judge(new OneIncident())
            .ShouldNotBeNull()
            .ShouldContain("and entry 3 puts it to the life");

    [Fact]
    public void OneIncident_HandlerStartedTwice_IsReported() =>
        Opening(Handler("fence"))
            .Do(A, Starting("fence"))
            .Do(A, Starting("fence"))
            .Judge(new OneIncident())
            .ShouldBe("fence is started twice for 2");

    [Fact]
    public void OneIncident_IdempotentHandlerStartedTwice_IsFine() =>
        Opening(Handler("fence", idempotent: true))
            .Do(A, Starting("fence"))
            .Do(A, Starting("fence"))
            .Judge(new OneIncident())
            .ShouldBeNull();

    [Fact]
    public void OneIncident_HandlerNotOnTheFrozenList_IsReported() =>
        Opening(Handler("fence"))
            .Do(A, Starting("page"))
            .Judge(new OneIncident())
            .ShouldBe("page is started for 2, whose list does not have it (H2)");

    [Fact]
    public void OneIncident_AlarmTwice_IsReported()
    {
        var trace = Opening();
        var alarm = new Effect.Alarm(
            new IncidentId(new LogIndex(2)),
            C,
            EventKind.Panic,
            new Decision(new Term(1), trace.Now)
        );
        trace
            .Do(A, alarm)
            .Do(A, alarm)
            .Judge(new OneIncident())
            .ShouldBe("#0 alarms about incident 2, of which people know");
    }

    [Theory]
    [InlineData(ReleaseOutcome.Acked, true)]
    [InlineData(ReleaseOutcome.Late, false)]
    public void OneIncident_SilenceOfWhoWasLetGo_IsReported(ReleaseOutcome outcome, bool isReported)
    {
        var report = ReportOf(C, C, EventKind.PowerOff);
        var reason = Bootstrapped()
            .Agree(
                Entry(2, Opened(report, C)),
                Entry(
                    3,
                    new EntryPayload.Released(new IncidentId(new LogIndex(2)), report.Id, Verdict.Recorded, outcome, 0)
                ),
                Entry(4, new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []))
            )
            .Judge(new OneIncident());
        (reason == "incident 4 says that #2 is silent, which was let go by incident 2").ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(2.1, 2, false, false)]
    [InlineData(2.1, 2, true, true)]
    [InlineData(2.1, 1, false, true)]
    [InlineData(0.5, 2, false, true)]
    public void OneIncident_SecondAfterAnIncidentWasClosedForANamesake_IsReported_UnlessANewDiskHadOutlivedIt(
        double after,
        uint disk,
        bool dies,
        bool isReported
    )
    {
        var boot = BootOf(C);
        var report = ReportOf(A, C) with { BootCounter = boot.Counter, VictimBoot = default };
        var trace = Bootstrapped().Raise(report);
        (dies ? trace.Add(new Sighting.Stopped(trace.At, C, "panic")) : trace)
            .Agree(
                Entry(2, new EntryPayload.Joined(C, new BootIdentity(new BootId(77), boot.Counter - 1), new DiskId(1))),
                Entry(3, Opened(report, C) with { Boot = boot with { Id = default } })
            )
            .After(after)
            .Agree(
                Entry(4, new EntryPayload.Closed(new IncidentId(new LogIndex(3)), CloseReason.Rebooted, "")),
                Entry(5, new EntryPayload.Joined(C, boot, new DiskId(disk))),
                Entry(6, new EntryPayload.Opened(C, boot, 1, EventKind.Silent, null, 0, null, []))
            )
            .Reports(new OneIncident(), "are both about")
            .ShouldBe(isReported);
    }

    private static Effect.StartHandler Starting(string handler) =>
        new(
            new HandlerCall(
                new IncidentId(new LogIndex(2)),
                handler,
                C,
                EventKind.Panic,
                OfB,
                TimeSpan.FromSeconds(1),
                new Term(1)
            ),
            new Decision(new Term(1), default)
        );
}
