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
    public void OneIncident_SecondForOneLife_IsReported() =>
        Opening()
            .Agree(Entry(3, Opened(OfA, C)))
            .Judge(new OneIncident())
            .ShouldBe($"incidents 2 and 3 are both about the life {LifeOf(C)} of #2");

    [Theory]
    [InlineData(7, true, false)]
    [InlineData(7, false, true)]
    [InlineData(8, true, true)]
    public void OneIncident_SecondWithTheSameTag_IsReportedUnlessALaterBootHadItWhenTheWordWasSaid(
        int tagOfBoot,
        bool hasBootedBefore,
        bool isReported
    )
    {
        var later = new Life(new BootId(999), tagOfBoot);
        var trace = Opening().After(1);
        (hasBootedBefore ? trace : trace.Raise(OfA)).After(1).Add(new Sighting.Booted(trace.At, C, later)).After(1);
        (hasBootedBefore ? trace.Raise(OfA) : trace)
            .Agree(Entry(3, Opened(OfA, C) with { Life = new Life(default, OfA.Tag) }))
            .Reports(new OneIncident(), "incidents 2 and 3 are both about the life")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void OneIncident_SecondOnTheNamesakeOfAnUnregisteredLife_IsReportedIfTheWordIsOlderThanThat(
        bool hasBootedBefore,
        bool isReported
    )
    {
        var (first, later) = (WordsOf(B, C), new Life(new BootId(999), OfA.Tag));
        var trace = Founded()
            .Raise(first)
            .Agree(Entry(2, Opened(first, C) with { Life = new Life(default, first.Tag) }));
        (hasBootedBefore ? trace : trace.Raise(OfA)).After(1).Add(new Sighting.Booted(trace.At, C, later)).After(1);
        (hasBootedBefore ? trace.Raise(OfA) : trace)
            .Agree(Entry(3, Opened(OfA, C) with { Life = later }))
            .Reports(new OneIncident(), "incidents 2 and 3 are both about the life")
            .ShouldBe(isReported);
    }

    [Fact]
    public void OneIncident_SecondAfterTheFirstWasSurvived_IsFine() =>
        Opening()
            .Agree(
                Entry(3, new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Contradicted, "")),
                Entry(4, Opened(OfA, C) with { Claim = 1 })
            )
            .Judge(new OneIncident())
            .ShouldBeNull();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OneIncident_DeathPutToADrill_IsReported(bool isPutToIt)
    {
        var drill = OfB with { Id = OfB.Id with { Door = ReportDoor.Drill } };
        EntryPayload death = isPutToIt
            ? new EntryPayload.Reported(new IncidentId(new LogIndex(2)), OfA, 0, null)
            : Opened(OfA, C) with
            {
                Claim = 1,
            };
        var reason = Founded().Agree(Entry(2, Opened(drill, C)), Entry(3, death)).Judge(new OneIncident());
        (reason is not null).ShouldBe(isPutToIt);
    }

    [Fact]
    public void OneIncident_SecondWithoutTagInsideOneWindow_IsReported()
    {
        var (first, second) = (OfA with { Tag = 0 }, OfB with { Tag = 0 });
        var life = new Life(LifeOf(C).Boot, 0);
        Founded()
            .Raise(first)
            .After(5)
            .Raise(second)
            .Agree(Entry(2, Opened(first, C) with { Life = life }), Entry(3, Opened(second, C) with { Life = life }))
            .Judge(new OneIncident())
            .ShouldNotBeNull()
            .ShouldContain("both about the life");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OneIncident_LateCopyWithoutTag_OpensNoneOverUvb(bool isUvb)
    {
        var (first, second) = (OfA with { Tag = 0 }, OfB with { Tag = 0 });
        var life = new Life(LifeOf(C).Boot, 0);
        var reason = Founded()
            .Raise(first)
            .After(40)
            .Raise(second)
            .Agree(
                Entry(2, Opened(first, C) with { Life = life }),
                Entry(3, Opened(second, C) with { Life = life, Claim = 1 })
            )
            .Judge(new OneIncident(), Three with { Uvb = isUvb });
        (reason is not null).ShouldBe(isUvb);
    }

    // Who has started since knows no other time of the first word than its own start.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OneIncident_NewsPutToAnOutlivedClaim_IsReported(bool hasMasterStartedSince)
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
    public void OneIncident_WordPutToASilenceThatWasRefuted_IsReported(bool isRefuted)
    {
        var id = new IncidentId(new LogIndex(2));
        var silence = new EntryPayload.Opened(C, LifeOf(C), 0, EventKind.Silent, null, 0, null, []);
        var trace = Founded().Agree(Entry(2, silence));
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
    public void OneIncident_WordWithoutATagBesideASilence_IsReportedWhileThatLasts(bool isRefuted)
    {
        var word = OfA with { Tag = 0 };
        var refuted = new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.HeardAgain, "");
        Founded()
            .Agree(Entry(2, new EntryPayload.Opened(C, LifeOf(C), 0, EventKind.Silent, null, 0, null, [])))
            .Agree(Entry(3, isRefuted ? refuted : new EntryPayload.NoOp()))
            .Raise(word)
            .Agree(Entry(4, Opened(word, C) with { Claim = 1 }))
            .Reports(new OneIncident(), "incidents 2 and 4 are both about the life")
            .ShouldBe(!isRefuted);
    }

    [Fact]
    public void OneIncident_WordTwiceInTheLog_IsReported() =>
        Opening()
            .Agree(Entry(3, new EntryPayload.Reported(new IncidentId(new LogIndex(2)), OfB, 0, null)))
            .Judge(new OneIncident())
            .ShouldNotBeNull()
            .ShouldContain("stands in the log twice");

    [Fact]
    public void OneIncident_WordOfAnotherLife_IsReported() =>
        Opening()
            .Agree(Entry(3, new EntryPayload.Reported(new IncidentId(new LogIndex(2)), OfA with { Tag = 8 }, 0, null)))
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
        var word = WordsOf(C, C, EventKind.PowerOff);
        var reason = Founded()
            .Agree(
                Entry(2, Opened(word, C)),
                Entry(
                    3,
                    new EntryPayload.Released(new IncidentId(new LogIndex(2)), word.Id, Verdict.Recorded, outcome, 0)
                ),
                Entry(4, new EntryPayload.Opened(C, LifeOf(C), 0, EventKind.Silent, null, 0, null, []))
            )
            .Judge(new OneIncident());
        (reason == "incident 4 says that #2 is silent, which was let go by incident 2").ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(2.1, 2, false, false)]
    [InlineData(2.1, 2, true, true)]
    [InlineData(2.1, 1, false, true)]
    [InlineData(0.5, 2, false, true)]
    public void OneIncident_SecondAfterAClaimWasClosedForANamesake_IsReported_UnlessANewDiskHadOutlivedIt(
        double after,
        uint disk,
        bool dies,
        bool isReported
    )
    {
        var life = LifeOf(C);
        var word = WordsOf(A, C) with { Tag = life.Tag, VictimBoot = default };
        var trace = Founded().Raise(word);
        (dies ? trace.Add(new Sighting.Stopped(trace.At, C, "panic")) : trace)
            .Agree(
                Entry(2, new EntryPayload.Joined(C, new Life(new BootId(77), life.Tag - 1), new DiskId(1))),
                Entry(3, Opened(word, C) with { Life = life with { Boot = default } })
            )
            .After(after)
            .Agree(
                Entry(4, new EntryPayload.Closed(new IncidentId(new LogIndex(3)), CloseReason.Rebooted, "")),
                Entry(5, new EntryPayload.Joined(C, life, new DiskId(disk))),
                Entry(6, new EntryPayload.Opened(C, life, 1, EventKind.Silent, null, 0, null, []))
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
