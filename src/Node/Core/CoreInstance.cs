using ClusterRas.Etcd;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Master.Handlers;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Transport;

namespace ClusterRas.Node;

/// <summary>One run of the state machine with fixed timing: its loop, ledger, peer links and service scope.</summary>
internal sealed class CoreInstance : IAsyncDisposable
{
    private static readonly TimeSpan RecordingEndsWithin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HandlersEndWithin = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Limits the handover at shutdown. It is below the service manager's stop timeout, and a longer wait would not help.
    /// </summary>
    private static readonly TimeSpan LeaveWithin = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource stopping = new();
    private readonly TaskCompletionSource<string> failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource diskLost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly AsyncServiceScope scope;
    private readonly NodeOptions options;
    private readonly ILogger log;
    private readonly Ledger ledger;
    private readonly EtcdBackend? etcd;
    private readonly CurrentTopology currentTopology;
    private readonly CoreGateway gateway;
    private readonly StatusFeed feed;
    private readonly NodeTransports transports;
    private readonly EffectRunner runner;
    private readonly NodeLoop loop;
    private readonly JobThread jobs;
    private readonly TimingWatch timing;
    private readonly RunRecording? recording;
    private readonly CoreObserver[] observers;
    private readonly FeatureSupervisor supervisor;
    private readonly Action logStarted;
    private Task observing = Task.CompletedTask;

    /// <summary>Builds the core without starting it.</summary>
    /// <exception cref="IOException">The recording cannot be created.</exception>
    public CoreInstance(CoreState state, IEnumerable<IEventSource> sources, IServiceProvider services)
    {
        (options, ledger, var boot, var start, var topology, var fileStatus, var listening) = state;
        scope = services.CreateAsyncScope();
        log = services.Logger("rasd");
        gateway = Service<CoreGateway>();
        feed = Service<StatusFeed>();
        currentTopology = Service<CurrentTopology>();
        currentTopology.Take(topology);
        observers = [.. scope.ServiceProvider.GetServices<CoreObserver>()];
        supervisor = Service<FeatureSupervisor>();
        transports = Service<NodeLinks>().Create(options, listening);
        NextOptions = options with { ListensAlready = listening };
        timing = new TimingWatch(
            options.Node.Id,
            topology.Topology,
            currentTopology,
            MayRestartAsync,
            () => MonotonicClock.Now,
            (span, stop) => Task.Delay(span, TimeProvider.System, stop)
        );

        // Startup time must not count towards the peers' heartbeat timeouts.
        start = start with { Now = MonotonicClock.Now };
        recording = RunRecording.Begin(options, start, log);
        etcd = EtcdWiring.Create(options, start.Stored.HardState.Cluster, Post);
        jobs = new JobThread(Post);
        var machine = start.NewMachine();
        runner = NewRunner(sources);
        runner.Archive?.Follow(start.Stored, options.Protocol, ledger);
        var revocations = services.GetService<Security.RevocationKeeper>();
        revocations?.Follow(machine.State);
        var current = services.GetRequiredService<CurrentTopology>();
        current.Follow(machine);
        loop = new NodeLoop(
            machine,
            effects =>
            {
                revocations?.Follow(machine.State);
                current.Follow(machine);
                runner.Run(effects);
                if (machine.NeedsNewDiskId)
                {
                    diskLost.TrySetResult();
                }
            },
            error => Fail($"internal error, please report it: {error}"),
            recording
        )
        {
            WallClock = new WallClockWatch(ClusterTime.Clock, () => MonotonicClock.Now),
        };
        logStarted = () =>
        {
            log.Started(
                RasdHost.Version,
                options.Node.Name,
                currentTopology.Topology.Cluster,
                currentTopology.Topology.Nodes.Length,
                boot.Id,
                boot.Counter,
                string.Join(", ", listening)
            );
            StartupTopology.Tell(log, options, fileStatus, topology);
        };
    }

    /// <summary>The options of the core that follows this one.</summary>
    public NodeOptions NextOptions { get; }

    /// <summary>Completes with the reason when the process must exit.</summary>
    public Task<string> Failure => failure.Task;

    /// <summary>Completes when the topology's timing or limits have changed. They are fixed for a core, so it must be replaced.</summary>
    public Task OtherTiming { get; private set; } = Task.CompletedTask;

    /// <summary>Whether this core restarts for the new timing well after the other nodes did.</summary>
    public bool IsLate => timing.IsLate;

    /// <summary>Ends when the core is to restart with a new disk id; see <see cref="NodeMachine.NeedsNewDiskId"/>.</summary>
    public Task DiskRenewalDue { get; private set; } = Task.CompletedTask;

    /// <summary>Starts the ledger, the observers and the loop.</summary>
    public void Start()
    {
        ledger.Start(new LedgerSignals(OnPersisted, reason => Post(new Input.StorageStalled(reason)), Fail));
        gateway.Attach(loop);

        // Before the loop, so that notification channels are declared before any incident.
        observing = Task.WhenAll(
            observers
                .Where(observer => observer.RunAsync is not null)
                .Select(observer => supervisor.RunAsync(observer.Feature, observer.RunAsync!, stopping.Token))
        );
        etcd?.Start();
        jobs.Start();
        loop.Start();
        feed.Touch();
    }

    /// <summary>Starts the peer links.</summary>
    public async Task ConnectAsync()
    {
        var sink = new LoopSink(
            loop,
            Service<PeerClocks>(),
            Service<PanicReportingTracker>(),
            Service<ProblemBoard>(),
            log
        );
        await transports.All.StartAsync(sink, stopping.Token);
        OtherTiming = timing.ChangedAsync(stopping.Token);
        DiskRenewalDue = WaitForDiskRenewalAsync(stopping.Token);
        logStarted();
    }

    /// <inheritdoc cref="Ledger.FlushAsync"/>
    public Task<bool> FlushLedgerAsync(CancellationToken stop) => ledger.FlushAsync(stop);

    /// <summary>Flushes the recording, whose last step matters most, but does not wait long for a slow disk.</summary>
    public async Task EndRecordingAsync()
    {
        try
        {
            var end = recording?.DisposeAsync().AsTask() ?? Task.CompletedTask;
            await end.WaitAsync(RecordingEndsWithin);
        }
        catch (TimeoutException)
        {
            // The part that was written can still be replayed.
        }
    }

    /// <summary>Hands over the master role before a planned stop, so that the cluster need not wait for an election timeout.</summary>
    public async Task LeaveAsync(string why)
    {
        var before = await feed.ReadAsync().WaitAsync(LeaveWithin);
        if (before.Role != RaftRole.Leader)
        {
            return;
        }

        var audit = new AuditDetails($"rasd on {options.Node.Name}", why, ClusterTime.UnixMs);
        var (refusal, after) = await Service<Handover>().LeaveAsync(before.Term, audit, LeaveWithin, stopping.Token);
        if (refusal.Length > 0)
        {
            log.NotHandedOver(refusal);
        }
        else
        {
            var master = after.Master is { } node ? currentTopology.Name(node) : "nobody";
            log.HandedOver(master, after.Term.Value);
        }
    }

    /// <summary>Ends handler calls, observers and peer links. The loop still takes reports into the outbox.</summary>
    public async Task DisconnectAsync()
    {
        if (!stopping.IsCancellationRequested)
        {
            await stopping.CancelAsync();
            await Task.WhenAll(OtherTiming, DiskRenewalDue).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await observing;
            await transports.All.DisposeAsync();
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await DisconnectAsync();
        gateway.Detach();
        loop.Dispose();
        jobs.Dispose();
        if (etcd is not null)
        {
            await etcd.DisposeAsync();
        }

        await scope.DisposeAsync();
        await EndRecordingAsync();
        ledger.Dispose();
        stopping.Dispose();
        log.Stopped();
    }

    private T Service<T>()
        where T : notnull => scope.ServiceProvider.GetRequiredService<T>();

    private EffectRunner NewRunner(IEnumerable<IEventSource> sources)
    {
        var (panicReporting, problems) = (Service<PanicReportingTracker>(), Service<ProblemBoard>());
        var runner = new EffectRunner(
            currentTopology,
            options.Protocol,
            log,
            new DiagnosticLog(log, currentTopology),
            transports.All,
            ledger,
            Service<CallerRegistry>(),
            Service<ProposalRegistry>(),
            () => MonotonicClock.Now,
            stopping.Token
        )
        {
            Post = Post,
            RunJob = jobs.Add,
            Etcd = etcd,
            Archive = Service<Archive.ArchiveWorker>(),
            Roster = Service<HandlerRoster>(),
            Clocks = Service<PeerClocks>(),
            Stamp = frame => problems.Stamp(panicReporting.Stamp(frame)),
            TopologyTaken = Follow,
            Noted = Note,
            Touched = feed.Touch,
            Failed = Fail,
        };
        foreach (var source in sources)
        {
            runner.Add(source);
        }

        return runner;
    }

    private void OnPersisted(Ticket ticket)
    {
        if (runner.TakeReply(ticket) is { } reply)
        {
            loop.Post(new Input.Persisted(ticket, IsReplied: true), () => transports.All.Send(reply.Link, reply.Frame));
        }
        else
        {
            loop.Post(new Input.Persisted(ticket));
        }
    }

    private void Post(Input input)
    {
        if (input is Input.Released)
        {
            // The gateway tracks which reports are acked. Everything else means something to this core only.
            gateway.Post(input);
        }
        else
        {
            loop.Post(input);
        }
    }

    private void Note(DiagnosticEvent diagnostic)
    {
        foreach (var observer in observers)
        {
            try
            {
                observer.Note(diagnostic);
            }
            catch (Exception error) when (supervisor.Contain(observer.Feature, error))
            {
                // The exception is contained, so the other observers still get the event.
            }
        }
    }

    private void Follow(Effect.TopologyTaken taken)
    {
        transports.Follow(taken);
        timing.Look();
    }

    private async Task<bool> MayRestartAsync(CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (
            status.StorageStalled is not null
            || status.State.TopologyRecord.Newest is not { } newest
            || !ledger.Reader.HasCommitted(newest.Index)
        )
        {
            return false;
        }

        // Let running handlers finish, because their work for a dead machine might not be repeated after the restart. The wait is bounded,
        // because the next failure can go undetected while nodes run with different timings.
        await DrainHandlersAsync(stop);
        return true;
    }

    private async Task WaitForDiskRenewalAsync(CancellationToken stop)
    {
        await diskLost.Task.WaitAsync(stop);
        await DrainHandlersAsync(stop);
    }

    private Task<Task> DrainHandlersAsync(CancellationToken stop) =>
        Task.WhenAny(Service<HandlerRoster>().DrainAsync(), Task.Delay(HandlersEndWithin, stop));

    private void Fail(string reason) => failure.TrySetResult(reason);
}
