using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>The reporter of one node alone, whose clock, devices and master are the test.</summary>
public abstract class ReporterFixture : IReportRoute
{
    private static readonly NodeId Self = new(1);
    private static readonly BootIdentity Boot = new(new BootId(5), 5);
    private protected static readonly DeviceRef Device = new(0, 1);

    private protected readonly List<Effect> effects = [];
    private protected readonly List<Report> received = [];
    private protected readonly List<Message.Releasing> reported = [];
    private readonly StepContext step;
    private protected readonly ProtocolOptions options;
    private protected ReporterMachine reporter;
    private protected bool isRecorded;
    private protected bool isKnown = true;
    private protected bool hasMaster = true;
    private protected Instant now = At(100_000);

    /// <param name="given">Null: an outbox of four words.</param>
    protected ReporterFixture(ProtocolOptions? given = null)
    {
        options = given ?? new() { OutboxMax = 4 };
        var links = new LinkTable(Self, new MiniCluster(3, 3, dies: 1).Topology, options, new Prng(1), now)
        {
            SayHello = _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        step = new StepContext(links);
        step.Begin(now, effects);
        reporter = Starts();
    }

    private static Instant At(double ms) => new((long)(ms * 1_000_000));

    private protected ReporterMachine Starts(params StoredReport[] outbox) =>
        new(Self, Boot, StoredState.Empty(default) with { Outbox = [.. outbox] }, options, step, now) { Route = this };

    NodeId? IReportRoute.Master => hasMaster ? Self : null;

    int IReportRoute.AgentCount => 0;

    IEnumerable<NodeId> IReportRoute.Targets() => [Self];

    NodeId? IReportRoute.VictimOf(EventReport report) => isKnown ? report.VictimNode : null;

    void IReportRoute.ToOwnMaster(Report report) => received.Add(report);

    void IReportRoute.TellReleasing(Message.Releasing releasing) => reported.Add(releasing);

    bool IReportRoute.IsRecorded(Message.Releasing releasing) => isRecorded;

    private protected void After(double ms, Action? what = null)
    {
        now = new Instant(now.Nanoseconds + (long)Math.Round(ms * 1_000_000));
        effects.Clear();
        received.Clear();
        reported.Clear();
        step.Begin(now, effects);
        (what ?? reporter.Wake)();
        step.End();
    }

    private protected Report Report(
        int msgid = 7,
        EventKind kind = EventKind.Panic,
        double? windowMs = 10_000,
        int boot = 5
    ) =>
        new(
            new EventReport(
                ReportId.ForDevice(Self, new BootId((UInt128)(uint)boot), kind, (ulong)msgid, 3),
                null,
                null,
                new NodeId(2),
                default,
                0,
                windowMs is null ? Waiter.Nobody : Waiter.StockRemote,
                (long?)windowMs,
                null
            ),
            now,
            windowMs is { } ms ? now + TimeSpan.FromMilliseconds(ms) : null
        );

    private protected Report Raised(DeviceRef? device, double? windowMs = 10_000)
    {
        var report = Report(windowMs: windowMs);
        After(0, () => reporter.OnRaised(report, device));
        return report;
    }

    private protected void Answers(
        Report report,
        Verdict verdict = Verdict.Recorded,
        long? incident = 4,
        ulong result = 0
    ) =>
        reporter.OnAnswer(
            new Message.Answering(
                report.Id,
                incident is { } index ? new IncidentId(new LogIndex(index)) : null,
                verdict,
                result,
                new Term(1),
                now
            )
        );

    private protected Effect.Release[] Releases() => [.. effects.OfType<Effect.Release>()];

    private protected ReportId[] Dropped() =>
        [.. effects.OfType<Effect.Persist>().SelectMany(persist => persist.Write.OutboxDrop)];

    private protected ReleaseOutcome Outcome() =>
        effects
            .OfType<Effect.Note>()
            .Select(note => note.Diagnostic)
            .OfType<DiagnosticEvent.ReleaseDone>()
            .Single()
            .Outcome;
}
