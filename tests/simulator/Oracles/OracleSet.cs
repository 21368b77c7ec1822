using System.Numerics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Faults.Episodes;
using ClusterRas.Simulator.Store;

namespace ClusterRas.Simulator.Oracles;

/// <summary>A promise was broken.</summary>
/// <param name="Oracle">The promise, as the design names it.</param>
/// <param name="SeenBy">The type of the oracle: some promises have several.</param>
internal sealed record Violation(string Oracle, Type SeenBy, TimeSpan At, string Reason);

/// <summary>All oracles over one chronicle; the first violation stands.</summary>
internal sealed class OracleSet
{
    private readonly (IRegister Register, Topic Sees)[] registers;
    private readonly (IOracle Oracle, Topic Sees)[] oracles;

    // Two places for each topic: without Topic.Step, and with it.
    private readonly Panel?[] panels = new Panel?[2 * 32];

    public OracleSet(Shape shape, params IOracle[] oracles)
    {
        Chronicle = new Chronicle(shape);
        registers = [.. oracles.SelectMany(oracle => oracle.Reads).Distinct().Select(one => (one, one.Sees))];
        this.oracles = Array.ConvertAll(oracles, one => (one, one.Sees));
    }

    public Chronicle Chronicle { get; }

    /// <summary>Null: all promises were kept so far.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>One of each.</summary>
    /// <param name="options">What the nodes go by.</param>
    public static OracleSet Sworn(Shape shape, ProtocolOptions options) => new(shape, All(options));

    /// <summary>Those whose promises hold in a life.</summary>
    public static OracleSet Sworn(FaultPlan plan) =>
        plan.UsesStore ? new(plan.Shape, OfStore(plan.Options))
        : FaultPlan.Has<Fault.RecoveredApart>(plan.Faults) ? new(plan.Shape, new DriverRules(), new SeparateHalves())
        : FaultPlan.Has<Fault.LossyRecovery>(plan.Faults)
            ? new(
                plan.Shape,
                new DriverRules(),
                new SafeRecovery(),
                new OrderedRecovery(),
                new OwedRecovery(),
                new TrueSurvivors(),
                new UnkeptCommits(),
                new RetiredNodes()
            )
        : new(
            plan.Shape,
            [new TrueTuning(plan.Profile.Tuning), .. plan.IsRetimed ? OfRetimed(plan) : All(plan.Options)]
        );

    /// <summary>For a cluster on the store model: safety only.</summary>
    public static IOracle[] OfStore(ProtocolOptions options) =>
        [
            new DriverRules(),
            new StoreElection(),
            new StoreDurability(),
            new LogMatching(),
            new SnapshotMatchesLog(options),
            new OneIncident(),
        ];

    // In one episode all have a quick rhythm again before anybody dies.
    private static IOracle[] OfRetimed(FaultPlan plan)
    {
        var oracles = OfAnyTiming((plan with { Profile = TimingProfile.Calm }).Options);
        return plan.Faults.Any(static fault => fault.Kind == $"episode: {TimingEpisodes.QuickAgain}")
            ? [.. oracles, new PromptSilence()]
            : oracles;
    }

    /// <summary>For a life in which the timing changes: those that are told no rhythm, and those that need only know the slowest.</summary>
    public static IOracle[] OfAnyTiming(ProtocolOptions slowest)
    {
        return
        [
            .. All(slowest).Where(static oracle => !DependsOnTiming(oracle)),
            new SnapshotMatchesLog(slowest),
            new ShortLog(slowest),
            new LostDisks(slowest),
            new OneViewAtTheEnd(slowest),
            new StatusAtTheEnd(slowest),
            new VotersAtTheEnd(slowest),
            new TopologyAtTheEnd(slowest),
            new OutlivedAtTheEnd(slowest),
            new SlowerPeers(new Hearing(slowest)),
            // Its own silence time, that of a witness who begins anew just then, and the beats that tell so.
            new PromptSilence(slowest.SilentAfter * 3),
        ];

        static bool DependsOnTiming(IOracle oracle) =>
            oracle
                .GetType()
                .GetConstructors()
                .SelectMany(static made => made.GetParameters())
                .Any(static reported =>
                    reported.ParameterType == typeof(ProtocolOptions) || reported.ParameterType == typeof(Hearing)
                );
    }

    /// <summary>Each oracle that applies under these options, new.</summary>
    public static IOracle[] All(ProtocolOptions options)
    {
        var hearing = new Hearing(options);
        var routes = new OpenRoutes();
        var windows = new ReportedWindows();
        var copies = new RelayedCopies();
        var answers = new FollowerAnswers();

        // L1 and L4 promise times under the default rhythms only.
        var isDefault = TimingsOf(options) == TimingsOf(new ProtocolOptions());
        IOracle[] ofTime = isDefault
            ?
            [
                new PromptCommit(),
                new PromptFailover(),
                new PlainFailovers(),
                new SteadyMaster(),
                new PromptSilence(),
                new PromptRemoval(),
                new TimelyMaster(options),
            ]
            : [];
        return
        [
            new DriverRules(),
            new OneMasterPerTerm(),
            new ElectionRules(),
            new LaterTerms(copies),
            new NoMinorityActs(),
            new FreshDecisions(options),
            new CheckQuorum(options),
            new DurableAnswers(),
            new CommittedIsWritten(),
            new ConfirmedLog(),
            new LogMatching(),
            new GroupRules(options),
            new DeadVoters(options, hearing),
            new StoppedVoters(),
            new VotersInTheTopology(),
            new PromptHandover(options),
            new StuckMaster(options),
            new HandlerRules(),
            new DeclaredHandlers(),
            new ConnectedHandlers(),
            new SilenceForEachIncident(),
            new HandlerCalls(),
            new HandlersHeardOut(),
            new OptionalHandlers(),
            new StartsInTime(),
            new MeantStarts(),
            new StartsWhenDue(options, hearing),
            new HealthyVictims(options, hearing),
            new PatientVerdicts(options),
            new ReclaimCalls(),
            new ReclaimsHeardOut(),
            new ExactRelease(),
            new SwallowedCopies(),
            new OneAnswer(),
            new TrueResults(),
            new SnapshotMatchesLog(options),
            new OneIncident(),
            new OldReports(),
            new TrueBoots(),
            new OldDeaths(),
            new FreshDeaths(),
            new HeldAges(),
            new OneSender(),
            new DismissedSilence(),
            new EveryAlarm(),
            new TrueGrants(),
            new AckInTime(),
            new HeldBack(copies),
            new AnsweredByAckBy(copies),
            new PatientAnswers(windows),
            new TrueWindows(windows),
            new DistinctNames(),
            new FalseSilence(options, hearing),
            new TakenBeforeSilence(options, hearing),
            new TrueContacts(hearing),
            new OwnPauses(hearing),
            new Bounded(options),
            new ShortLog(options),
            new LeastMissed(),
            new RefusedTopology(),
            new OneTopology(),
            new SafeTopologyChanges(options),
            new LeaversLetGo(options, hearing),
            new TrueRefusals(),
            new TrueAskers(),
            new SafeRecovery(),
            new OrderedRecovery(),
            new WrittenRecoveries(),
            new OwnLineage(copies),
            new LostDisks(options),
            new EmptyDisks(),
            new FirstStart(options, hearing),
            new Admissions(),
            new Outsiders(),
            .. ofTime,
            new EndedProcesses(),
            new TrueAcks(),
            new EveryRouteInUse(options),
            new OneViewAtTheEnd(options),
            new StatusAtTheEnd(options),
            new ShownIncidents(),
            new ReportedDeadlines(),
            new CompleteAuditLog(),
            new ShownRules(),
            new RequestsApplyOnce(),
            new KnownHealth(options, routes, hearing),
            new VotersAtTheEnd(options),
            new PromptPromotion(options),
            new TopologyAtTheEnd(options),
            new OutlivedAtTheEnd(options),
            new ReportsAreWritten(),
            new EveryReportEnds(),
            new EndedWindows(),
            new TrueEndings(),
            new TrueRefutations(options),
            new EveryProposalAnswered(options),
            new TrueTimes(),
            new OwedReleases(),
            new OwedRecovery(),
            new TrueSurvivors(),
            new AnsweringMajority(options, answers),
            new EscalatingReports(),
            new ListeningVoters(options),
            new HeardThroughPeers(options, copies),
            new StartsAfterAPause(options),
            new AwaitedReturns(),
            new UnknownVictimReports(),
            new InheritedRecords(),
            new LeavingVoters(),
            new UnkeptCommits(),
            new ConfirmedUnknowns(answers),
            new TopologiesOnDisk(),
            new RetiredNodes(),
            new KeptReports(),
            new TrueVictims(),
            new TrueReports(),
            new TrueVectors(hearing),
            new ReturnedNodes(),
            new TrueKinds(),
            new SeparateHalves(),
            new UnwrittenSnapshots(),
        ];
    }

    public void See(Sighting sighting)
    {
        Chronicle.Take(sighting);
        if (Violation is not null)
        {
            return;
        }

        var topic = sighting.Topic;
        var panel = panels[(2 * BitOperations.Log2((uint)topic)) + (int)(topic & Topic.Step)] ??= PanelOf(topic);
        if (panel.Ask(sighting, Chronicle) is { } broken)
        {
            Violation = broken;
        }
    }

    private static EquatableArray<TimeSpan> TimingsOf(ProtocolOptions options) =>
        [
            options.BeatEvery,
            options.ElectionTimeoutMin,
            options.ElectionTimeoutMax,
            options.SeatDelay,
            options.SilentAfter,
            options.LinkAckWithin,
            options.ResendEvery,
        ];

    private Panel PanelOf(Topic topic) => new(Shown(registers, topic), Shown(oracles, topic));

    private static T[] Shown<T>((T Reader, Topic Sees)[] all, Topic topic) =>
        [.. all.Where(one => topic == Topic.None || (one.Sees & topic) != 0).Select(one => one.Reader)];
}
