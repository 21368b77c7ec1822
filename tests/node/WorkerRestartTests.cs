using System.Net;
using System.Net.Sockets;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

/// <summary>A worker shows its failure to the supervisor, and works when the supervisor runs it again.</summary>
public sealed class WorkerRestartTests : IEvidenceSink, IAsyncLifetime
{
    private readonly Scratch scratch = new();
    private readonly KnownSite site = new(1);
    private readonly PowerAgent agent;
    private readonly BmcMonitor monitor;
    private ClusterView? view;
    private volatile bool isFailing;
    private int views;
    private Action? onWatch;
    private TimeSpan timePerView;

    public WorkerRestartTests()
    {
        agent = new(scratch.Path("fence_hang"), [], scratch.Path(""));
        monitor = new(this, new([scratch.Path("sol.conf")], ""), agent, readsLogs: false, testsAgent: false);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        // A stand-in for the fence agent, which contacts nothing and never answers.
        await Processes.ProcessRunner.RunAsync(
            new("/bin/sh", ["-c", "cat >$0; chmod +x $0", scratch.Path("fence_hang")])
            {
                Input = "#!/bin/sh\n: >$0.$$.started\nexec sleep 600\n",
            },
            Eventually.Patience,
            Stop
        );
        await File.WriteAllTextAsync(
            scratch.Path("sol.conf"),
            "CONSOLE name=\"cn1\" dev=\"ipmi:cn1.invalid\" ipmiopts=\"U:ops,P:x\"\n",
            Stop
        );
    }

    public ValueTask DisposeAsync()
    {
        scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public Task BmcMonitor_RepeatsTheInterruptedTest() =>
        RestartAsync(stop => monitor.RunAsync(_ => { }, stop), AgentsStarted);

    [Fact]
    public async Task BmcCollector_RepeatsTheInterruptedRead()
    {
        site.Panic(1);
        view = ClusterView.Of(site.Status());
        using (var end = CancellationTokenSource.CreateLinkedTokenSource(Stop))
        {
            var monitoring = monitor.RunAsync(_ => { }, end.Token);
            Eventually.True(() => monitor.Has(KnownSite.Agent(1)), "the inventory was not read");
            await end.CancelAsync();
            await Should.ThrowAsync<OperationCanceledException>(monitoring);
        }

        await RestartAsync(new BmcCollector(this, monitor, agent).RunAsync, AgentsStarted);
    }

    [Fact]
    public async Task ConsoleVerifier_RepeatsTheInterruptedTest()
    {
        using var conman = new TcpListener(IPAddress.Loopback, 0);
        conman.Start();
        HostPort.TryParse($"{conman.LocalEndpoint}", out var address).ShouldBeTrue();
        timePerView = TimeSpan.FromSeconds(10);
        List<Socket> clients = [];
        var verifier = new ConsoleVerifier(
            this,
            ledger: null!,
            new ConsolePorts([address], [], ""),
            monitor,
            (_, _) => throw new NotSupportedException(),
            testsConsoles: true,
            (_, _) => { }
        );

        await RestartAsync(verifier.RunAsync, Connections);

        clients.ForEach(client => client.Dispose());

        int Connections()
        {
            clients.AddRange(conman.Pending() ? [conman.AcceptSocket()] : []);
            return clients.Count;
        }
    }

    [Fact]
    public async Task ConditionTracker_FailsWithItsSave()
    {
        using var tracker = new ConditionTracker(new([], []), scratch.Path("no/folder"), new(1), new ThrowingLogger());
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        tracker.Report(new Fault("hung-task", "", "blocked"), position: 1);

        var running = tracker.RunAsync(new SilentServers(), end.Token);

        await Should.ThrowAsync<FormatException>(running.WaitAsync(Eventually.Patience, Stop));
        await end.CancelAsync();
    }

    [Fact]
    public async Task UncleanBoots_RunsAgainAfterItHasRecorded()
    {
        site.Known.Join(1);
        view = ClusterView.Of(site.Status());
        var boots = new UncleanBoots(
            scratch.Path("boots"),
            _ => Task.FromResult(view.Boot),
            lostPrevious: true,
            new MemberEvidenceSink(this),
            (_, _) => throw new NotSupportedException(),
            NullLogger.Instance
        );

        for (var run = 0; run < 2; run++)
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
            onWatch = end.Cancel;
            await boots.RunAsync(end.Token);
            boots.Recorded.IsCompletedSuccessfully.ShouldBeTrue();
        }
    }

    IAsyncEnumerable<ClusterView> IEvidenceSink.WatchViewAsync(CancellationToken stop)
    {
        onWatch?.Invoke();
        return new[] { view! }.ToAsyncEnumerable();
    }

    Task<ClusterView> IEvidenceSink.ViewAsync(CancellationToken stop)
    {
        var at = view!.At + (timePerView * Interlocked.Increment(ref views));
        return isFailing ? throw new FormatException() : Task.FromResult(view with { At = at });
    }

    Task<string?> IEvidenceSink.AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    ) => throw new NotSupportedException();

    Task<bool> IEvidenceSink.ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        throw new NotSupportedException();

    Task<string?> IEvidenceSink.AuditAsync(
        string action,
        NodeId node,
        string detail,
        AuditDetails audit,
        CancellationToken stop
    ) => throw new NotSupportedException();

    private int AgentsStarted() => Directory.GetFiles(scratch.Path(""), "*.started").Length;

    private async Task RestartAsync(Func<CancellationToken, Task> run, Func<int> jobsStarted)
    {
        view ??= ClusterView.Of(site.Status());
        using var first = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var running = run(first.Token);
        Eventually.True(() => jobsStarted() == 1, "no job was started");
        isFailing = true;
        await Should.ThrowAsync<FormatException>(running);
        await first.CancelAsync();

        isFailing = false;
        var before = Volatile.Read(ref views);
        using var second = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        running = run(second.Token);
        Eventually.True(
            () => running.IsCompleted || (jobsStarted() == 2 && Volatile.Read(ref views) > before + 2),
            "the job was not repeated"
        );

        var hasEnded = running.IsCompleted;
        await second.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(running);
        hasEnded.ShouldBeFalse();
    }

    /// <summary>Turns an error that a worker handles into one that it does not expect.</summary>
    private sealed class ThrowingLogger : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => throw new FormatException();

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => throw new FormatException();
    }

    private sealed class SilentServers : IConditionSink
    {
        public Task<ConditionLog> ReadAsync(IReadOnlyList<long> incidents, CancellationToken stop) =>
            new TaskCompletionSource<ConditionLog>().Task.WaitAsync(stop);

        public Task<HistoryId> WhenHistoryDiffersAsync(HistoryId known, CancellationToken stop) =>
            new TaskCompletionSource<HistoryId>().Task.WaitAsync(stop);

        public Task<(string Refusal, ConditionIncident? Incident)> SetAsync(
            Condition condition,
            string? trace,
            CancellationToken stop
        ) => throw new NotSupportedException();

        public Task<string> ClearAsync(string type, string subject, CancellationToken stop) =>
            throw new NotSupportedException();
    }
}
