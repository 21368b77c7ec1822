using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Tests both sides of each boundary of F1 to F5: which boot a report is about, and which incident.</summary>
public class CorrelationRuleTests
{
    private const int Window = 10;
    private static readonly Topology Topology = new MiniCluster(5, 3).Topology;
    private static readonly NodeId Victim = new(4);

    private readonly ProtocolOptions options = new();
    private ClusterState state = ClusterState.Empty;
    private int index;
    private ulong msgid;

    /// <summary>When the victim was last heard.</summary>
    private Instant? livedAt = At(1_000);

    private static Instant At(double seconds) => new((long)(seconds * 1_000_000_000));

    private static BootIdentity BootOf(int bootCounter) => new(new BootId((UInt128)(uint)bootCounter), bootCounter);

    private void Take(EntryPayload payload, double at) =>
        state = state.Apply(new Entry(new LogIndex(++index), new Term(1), payload), At(at));

    private void Joins(int bootCounter, double at) =>
        Take(new EntryPayload.Joined(Victim, BootOf(bootCounter), new DiskId(1)), at);

    /// <summary>Opens an incident at this time, by default with a report whose window is ten seconds.</summary>
    private IncidentId Opens(
        double at,
        int bootCounter = 1,
        EventKind kind = EventKind.Panic,
        long? windowMs = Window * 1_000
    )
    {
        var report = kind == EventKind.Silent ? null : Report(kind: kind) with { WindowMs = windowMs };
        Take(new EntryPayload.Opened(Victim, BootOf(bootCounter), 0, kind, report, 0, windowMs, []), at);
        return new IncidentId(new LogIndex(index));
    }

    private void Closes(IncidentId id, CloseReason reason, double at = 0) =>
        Take(new EntryPayload.Closed(id, reason, ""), at);

    private EventReport Report(int bootCounter = 0, int boot = 0, EventKind kind = EventKind.Panic) =>
        new(
            ReportId.ForDevice(new NodeId(1), new BootId(99), kind, ++msgid, 5),
            null,
            null,
            Victim,
            new BootId((UInt128)(uint)boot),
            bootCounter,
            Waiter.StockRemote,
            35_000,
            null
        );

    private CorrelationDecision Decide(
        EventReport report,
        double at,
        ProtocolOptions? others = null,
        bool isAtLeast = false
    ) =>
        Correlation.Decide(state, new Report(report, At(at), null, isAtLeast), Topology, others ?? options, (_, _) =>
            livedAt
        );

    private static CorrelationDecision.New New(int bootCounter, int survivedIncidents = 0) =>
        new CorrelationDecision.New(Victim, BootOf(bootCounter), survivedIncidents);

    private CorrelationDecision.Into Into(IncidentId id) => new CorrelationDecision.Into(state.Incidents[id]);

    [Fact]
    public void Victim_IsNamedByItsNumber_ElseByAnAddressThatTheTopologyHas()
    {
        var (eid, cna) = (Topology[new NodeId(2)].Dies[1].Eid, Topology[new NodeId(3)].Cna);
        var nobody = Report() with { VictimNode = null };
        Correlation.Victim(nobody, Topology).ShouldBeNull();
        Correlation.Victim(nobody with { VictimEid = eid, VictimCna = cna }, Topology).ShouldBe(new NodeId(2));
        Correlation
            .Victim(nobody with { VictimEid = new Eid(1, 1), VictimCna = cna }, Topology)
            .ShouldBe(new NodeId(3));
        Correlation.Victim(nobody with { VictimEid = new Eid(1, 1) }, Topology).ShouldBeNull();
        Correlation.Victim(nobody with { VictimNode = new NodeId(9), VictimEid = eid }, Topology).ShouldBeNull();
        Decide(nobody, 0).ShouldBeOfType<CorrelationDecision.UnknownVictim>();
    }

    [Fact]
    public void Report_ThatTheStateHas_IsKnown_AlsoWhereNobodyIsInTheTopologyAnyMore()
    {
        var id = Opens(100);
        var known = state.Incidents[id].Reports[0].Report;
        Decide(known, 0).ShouldBe(new CorrelationDecision.Known(state.Incidents[id]));
    }

    [Fact]
    public void LocalEvent_IsAnEventOfItsOwn_OfTheCurrentBoot()
    {
        Decide(Report(kind: EventKind.MemoryFault), 0).ShouldBe(new CorrelationDecision.New(Victim, default, 0));
        Joins(1, 10);
        Opens(20);
        Decide(Report(bootCounter: 7, kind: EventKind.MemoryFault), 21).ShouldBe(New(1));
    }

    // The node asked to power off, reached no master, and kept the report through the reboot.
    [Theory]
    [InlineData(3, 3, 3)]
    [InlineData(2, 2, 2)]
    [InlineData(9, 9, 0)]
    public void LocalEvent_BelongsToTheBootThatSaysIt(int boot, int bootId, int bootCounter)
    {
        Joins(2, 20);
        Joins(3, 30);
        Decide(Report(boot: boot, kind: EventKind.PowerOff), 40)
            .ShouldBe(
                new CorrelationDecision.New(Victim, new BootIdentity(new BootId((UInt128)(uint)bootId), bootCounter), 0)
            );
    }

    [Fact]
    public void Boot_OfWhoNeverJoined_IsWhatTheReportSays() =>
        Decide(Report(bootCounter: 7, boot: 8), 0)
            .ShouldBe(new CorrelationDecision.New(Victim, new BootIdentity(new BootId(8), 7), 0));

    [Theory]
    [InlineData(0, 3, 3, 3)]
    [InlineData(0, 2, 2, 2)]
    [InlineData(0, 9, 0, 9)]
    [InlineData(3, 0, 3, 3)]
    [InlineData(2, 0, 2, 2)]
    [InlineData(9, 0, 9, 0)]
    [InlineData(2, 3, 2, 2)]
    public void Boot_IsTheOneOfTheBootOrBootCounter_OrOneThatHasNotJoined(
        int boot,
        int counter,
        int bootId,
        int bootCounter
    )
    {
        Joins(1, 10);
        Joins(2, 20);
        Joins(3, 30);
        Decide(Report(counter, boot), 5)
            .ShouldBe(
                new CorrelationDecision.New(Victim, new BootIdentity(new BootId((UInt128)(uint)bootId), bootCounter), 0)
            );
    }

    // The counter wraps from 999 to 1, and restarts at 1 with a new disk.
    [Theory]
    [InlineData(20, 12, true)]
    [InlineData(20, 11, false)]
    [InlineData(20, 28, true)]
    [InlineData(20, 29, false)]
    [InlineData(995, 4, true)]
    [InlineData(995, 9, false)]
    [InlineData(377, 1, true)]
    [InlineData(377, 8, true)]
    [InlineData(377, 9, false)]
    [InlineData(4, 995, true)]
    [InlineData(4, 994, false)]
    public void BootCounter_ManyBootsAwayFromTheCurrentOne_NamesNoBoot(int present, int bootCounter, bool isOne)
    {
        Joins(present, 10);
        Decide(Report(bootCounter), 900)
            .ShouldBe(
                isOne ? new CorrelationDecision.New(Victim, new BootIdentity(default, bootCounter), 0) : New(present)
            );
    }

    [Fact]
    public void FirstBootCounter_OfAnotherDisk_IsNotOfTheIncidentThatWasOverLongAgo()
    {
        Joins(1, 10);
        Opens(20, bootCounter: 1);
        var old = new IncidentId(new LogIndex(index));
        Joins(12, 30);
        Joins(13, 40);
        Decide(Report(1), 1_000).ShouldBe(new CorrelationDecision.New(Victim, new BootIdentity(default, 1), 1));
        Decide(Report(1), 900).ShouldBe(Into(old), "its victim has lived on since");
    }

    [Theory]
    [InlineData(15, 1)]
    [InlineData(25, 77)]
    public void BootCounter_OfTwoBootsInARow_IsOfTheOneThatItWasSaidIn(double at, int boot)
    {
        Joins(1, 10);
        Take(new EntryPayload.Joined(Victim, new BootIdentity(new BootId(77), 1), new DiskId(2)), 20);
        Decide(Report(1), at)
            .ShouldBe(new CorrelationDecision.New(Victim, new BootIdentity(new BootId((UInt128)(uint)boot), 1), 0));
    }

    [Fact]
    public void BootCounter_OfAnUnregisteredBootThatIsOver_IsTheNextDisksForAFreshReportOnly()
    {
        Joins(1, 10);
        Take(
            new EntryPayload.Opened(Victim, new BootIdentity(default, 2), 0, EventKind.Panic, Report(2), 0, null, []),
            20
        );
        var old = new IncidentId(new LogIndex(index));
        Take(new EntryPayload.Joined(Victim, new BootIdentity(new BootId(77), 1), new DiskId(2)), 30);
        Decide(Report(2, boot: 2), 1_000).ShouldBe(New(2, survivedIncidents: 1), "it is heard, and not registered");
        Decide(Report(2, boot: 2), 900).ShouldBe(Into(old), "the registered life has gone on since");
        Joins(2, 40);
        Decide(Report(2), 1_000).ShouldBe(New(2, survivedIncidents: 1));
        Decide(Report(2), 20).ShouldBe(Into(old), "it was said before");
        Decide(Report(2), 1_000, isAtLeast: true).ShouldBe(Into(old), "nobody knows its age");
    }

    // The last boot on the old disk never registered, and its report arrives late.
    [Fact]
    public void BootCounter_NearThatOfThePreviousBoot_NamesABoot()
    {
        Joins(840, 10);
        Joins(1, 20);
        Decide(Report(841), 900).ShouldBe(new CorrelationDecision.New(Victim, new BootIdentity(default, 841), 0));
    }

    // Another program has set the panic timeout to 35500 ms, so every boot seems to be boot 500.
    [Fact]
    public void Panic_WithTheFractionOfATimeoutForABootCounter_IsOfTheCurrentBootEachTime()
    {
        Joins(3, 10);
        Decide(Report(bootCounter: 500), 900).ShouldBe(New(3));
        Opens(900, bootCounter: 3);
        Decide(Report(bootCounter: 500), 901).ShouldBe(Into(new IncidentId(new LogIndex(index))));
        Joins(4, 1_000);
        livedAt = At(2_000);
        Decide(Report(bootCounter: 500), 2_000).ShouldBe(New(4));
    }

    [Theory]
    [InlineData(29.9, 2)]
    [InlineData(30, 3)]
    public void Boot_OfAReportWithoutABootCounter_IsTheOneThatItWasSaidIn(double at, int boot)
    {
        Joins(2, 20);
        Joins(3, 30);
        Decide(Report(), at).ShouldBe(New(boot));
    }

    // A healthy node joins for the first time, and a witness still has a report about it from before that.
    [Fact]
    public void Boot_OfAReportFromBeforeTheFirstRegistration_IsNoneThatTheLogHas()
    {
        Joins(1, 20);
        Decide(Report(), 5).ShouldBe(new CorrelationDecision.New(Victim, default, 0));
        Decide(Report(), 5, isAtLeast: true).ShouldBe(new CorrelationDecision.New(Victim, default, 0));
        Decide(Report(), 20).ShouldBe(New(1));
        livedAt = At(7);
        Decide(Report(), 5).ShouldBe(New(1), "it may have died of it");
    }

    // A process that has just started dates old registrations to its start. It must not take a new crash for an old one.
    [Theory]
    [InlineData(null, 3)]
    [InlineData(27.0, 3)]
    [InlineData(27.1, 2)]
    public void Boot_OfAReportOlderThanARegistration_IsTheOneBefore_OnlyOfWhoHasLivedOn(double? lived, int boot)
    {
        Joins(2, 20);
        Joins(3, 30);
        livedAt = lived is { } seconds ? At(seconds) : null;
        Decide(Report(), 25).ShouldBe(New(boot));
    }

    // The report's age is only a minimum. It goes to the current boot if that has an incident, and otherwise to the previous one.
    [Theory]
    [InlineData(false, false, 2)]
    [InlineData(true, false, 2)]
    [InlineData(false, true, 3)]
    [InlineData(true, true, 3)]
    public void Boot_OfAReportKeptThroughAReboot_IsTheOneWithAnIncident(
        bool hasPreviousIncident,
        bool hasCurrentIncident,
        int boot
    )
    {
        Joins(2, 20);
        var id = hasPreviousIncident ? Opens(25, bootCounter: 2) : default;
        Joins(3, 30);
        id = hasCurrentIncident ? Opens(35, bootCounter: 3) : id;
        Decide(Report(), 40, isAtLeast: true)
            .ShouldBe(hasPreviousIncident || hasCurrentIncident ? Into(id) : (CorrelationDecision)New(boot));
        Decide(Report(), 40).ShouldBe(hasCurrentIncident ? Into(id) : (CorrelationDecision)New(3));
    }

    // Every short partition leaves a silent incident that the node has survived.
    [Fact]
    public void ReportKeptThroughAReboot_IsNoNewDeathOfWhoLivesOn()
    {
        Joins(2, 20);
        var reported = Opens(25, bootCounter: 2);
        Joins(3, 30);
        Closes(Opens(35, bootCounter: 3, kind: EventKind.Silent), CloseReason.HeardAgain);
        Decide(Report(), 40, isAtLeast: true).ShouldBe(Into(reported));
    }

    // The current boot has not been heard since, so it may have ended with the reported panic.
    [Fact]
    public void ReportKeptThroughAReboot_IsOfTheBootThatMayHaveEnded_ThoughTheOneBeforeHasAnIncident()
    {
        Joins(2, 20);
        Opens(25, bootCounter: 2);
        Joins(3, 30);
        livedAt = At(35);
        Decide(Report(), 40, isAtLeast: true).ShouldBe(New(3));
    }

    [Theory]
    [InlineData(112, false, true)]
    [InlineData(112.001, false, false)]
    [InlineData(152, true, true)]
    [InlineData(152.001, true, false)]
    public void ReportWithoutABootCounter_IsOfTheOpenIncident_UntilItsWindowAndTheSlackAreOver(
        double at,
        bool hasUvb,
        bool isSame
    )
    {
        Joins(1, 10);
        var id = Opens(100);
        Decide(Report(), at, options with { UvbEnabled = hasUvb })
            .ShouldBe(isSame ? Into(id) : (CorrelationDecision)New(1, 1));
        Decide(Report(bootCounter: 1), 900).ShouldBe(Into(id), "an armed life ends once");
        Decide(Report(), 900, isAtLeast: true).ShouldBe(Into(id), "nobody knows how old it is");
    }

    [Theory]
    [InlineData(137, true)]
    [InlineData(137.001, false)]
    public void Incident_WithoutAWindow_HasTheUsualOne(double at, bool isSame)
    {
        Joins(1, 10);
        var id = Opens(100, windowMs: null);
        Decide(Report(), at).ShouldBe(isSame ? Into(id) : (CorrelationDecision)New(1, 1));
    }

    [Fact]
    public void Silence_IsOneWithTheReportsThatSayWhy_UnlessItWasRefuted()
    {
        Joins(1, 10);
        var id = Opens(100, kind: EventKind.Silent);
        Decide(Report(), 900).ShouldBe(Into(id));
        Closes(id, CloseReason.HeardAgain);
        Decide(Report(), 100).ShouldBe(New(1, 1));
        Decide(Report(bootCounter: 1), 100).ShouldBe(New(1, 1));
    }

    // A node that hangs is silent for minutes before its watchdog makes it panic. Two witnesses then report the panic.
    [Theory]
    [InlineData(901, true)]
    [InlineData(976, true)]
    [InlineData(978, false)]
    public void Silence_ThatReportsHaveJoined_TakesAllThatAreSaidInTheirWindow(double at, bool isOne)
    {
        Joins(1, 10);
        var id = Opens(100, kind: EventKind.Silent);
        Take(new EntryPayload.Reported(id, Report(), 0, 35_000), 900);
        Decide(Report(), at, options with { UvbEnabled = true }).ShouldBe(isOne ? Into(id) : New(1, 1));
    }

    // A report that the boot has survived does not explain a later failure.
    [Theory]
    [InlineData(CloseReason.Rebooted, true, true)]
    [InlineData(CloseReason.Operator, false, false)]
    [InlineData(CloseReason.Contradicted, false, false)]
    [InlineData(CloseReason.Cancelled, false, false)]
    public void ClosedIncident_TakesLaterReports_UnlessItWasSurvived(
        CloseReason reason,
        bool alsoLacksCounter,
        bool isArmedToo
    )
    {
        Joins(1, 10);
        var first = Opens(100, kind: EventKind.KernelReboot);
        Closes(first, reason);
        Decide(Report(), 111).ShouldBe(Into(first), "within its window it may be said again");
        Decide(Report(), 900).ShouldBe(alsoLacksCounter ? Into(first) : (CorrelationDecision)New(1, 1));
        Decide(Report(bootCounter: 1), 900).ShouldBe(isArmedToo ? Into(first) : (CorrelationDecision)New(1, 1));
    }

    // The operator knows of the failure, so later reports about the dead node need no new incident.
    [Fact]
    public void IncidentThatAnOperatorClosed_TakesLaterReports_OfWhoHasNotLivedOn()
    {
        livedAt = At(100);
        Joins(1, 10);
        var id = Opens(100);
        Closes(id, CloseReason.Operator, at: 105);
        Decide(Report(), 111).ShouldBe(Into(id));
        Decide(Report(bootCounter: 1), 900).ShouldBe(Into(id));
    }

    // A process that starts dates every closing to its start. A node may also crash soon after it has survived an incident.
    [Theory]
    [InlineData(CloseReason.Contradicted)]
    [InlineData(CloseReason.Cancelled)]
    [InlineData(CloseReason.Operator)]
    public void IncidentThatWasSurvived_TakesNoReportOfAFreshDeath(CloseReason reason)
    {
        Joins(1, 10);
        Closes(Opens(100), reason, at: 100);
        livedAt = At(110);
        Decide(Report(), 109).ShouldBe(New(1, 1));
        Decide(Report(bootCounter: 1), 109).ShouldBe(New(1, 1));
    }

    [Fact]
    public void ArmedReport_AfterASurvivedIncident_IsOfTheEarlierOneThatStands()
    {
        Joins(1, 10);
        var stands = Opens(100, kind: EventKind.KernelReboot);
        var survived = Opens(200);
        Closes(survived, CloseReason.Contradicted);
        Decide(Report(bootCounter: 1), 900).ShouldBe(Into(stands));
        Decide(Report(boot: 1), 900).ShouldBe(Into(stands));
        Decide(Report(), 900).ShouldBe(New(1, 1));
        Opens(300, bootCounter: 2);
        Decide(Report(bootCounter: 1), 900).ShouldBe(Into(stands), "another life's claim is another's");
    }
}
