using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Store;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using Google.Protobuf;

namespace ClusterRas.Node.Tests.Restoring;

/// <summary>A cluster of one server in simulated time, with its real core, ledger and archive, on Raft or on a model of etcd.</summary>
internal sealed class SteppedServer : IDisposable
{
    private const long StartUnixMs = 1_811_808_000_000;

    private readonly string root = Directory.CreateTempSubdirectory("restore-").FullName;
    private readonly Topology topology;
    private readonly bool usesEtcd;
    private readonly Queue<Input> inputs = [];
    private readonly Dictionary<ulong, string> answers = [];
    private StoreModel store = new(batchMax: 5);
    private Instant now = new(1_000_000_000);
    private NodeMachine machine = null!;
    private Ledger ledger = null!;
    private ulong serial;

    public SteppedServer(bool usesEtcd)
    {
        this.usesEtcd = usesEtcd;
        HostPort.TryParse("192.0.2.1:7400", out var address).ShouldBeTrue();
        TopologyNode node = new(new(0), "mgmt", null, [new(new(0), new(1, 1), address)]);
        topology = Topology.Create("lab", [node], tuning: new([new(ClusterOption.AgentPort, 7401)]));
        Folder = NewPath();
        Start();
    }

    public string Folder { get; private set; }

    public ArchiveFile Archive { get; private set; } = null!;

    public NodeStatus Status => machine.Status(now);

    public long UnixMs => StartUnixMs + (now.Nanoseconds / 1_000_000);

    /// <summary>Commits a request, and lets a second pass.</summary>
    public void Ask(EntryPayload request)
    {
        var nonce = ++serial;
        inputs.Enqueue(new Input.Asked(nonce, request));
        Run(seconds: 1);
        answers.GetValueOrDefault(nonce).ShouldBe("", $"{request}");
    }

    public void Order(Func<AuditDetails, Order> make)
    {
        var order = make(new("ana", "", UnixMs)) with { Id = ++serial };
        Ask(new EntryPayload.OrderRequested(order, Status.CommitIndex));
    }

    /// <summary>Brings the ledger's database and the archive up to date.</summary>
    public async Task FlushAsync()
    {
        (await ledger.FlushAsync(default)).ShouldBeTrue();
        while (Archive.CatchUp(Status.CommitIndex.Value)) { }
    }

    public async Task<string> BackUpAsync()
    {
        await FlushAsync();
        var path = NewPath();
        using var copy = LedgerBackup.Create(Folder);
        await LedgerBackup.SaveAsync(path, overwrite: false, copy.CopyToAsync, AddArchiveAsync, (_, _) => { });
        return path;

        Task AddArchiveAsync(BackupExtras extras)
        {
            using var reader = new ArchiveReader(Folder);
            reader.Export(0, 0).ToList().ForEach(part => extras.AddHistory(part.ToByteArray()));
            return Task.CompletedTask;
        }
    }

    public void Restart()
    {
        Stop();
        Start();
    }

    /// <summary>Loses the data directory and what etcd had. With a backup, it then does what <c>rasctl ledger restore</c> does.</summary>
    public void Replace(string? backup)
    {
        Stop();
        (Folder, store) = (Directory.CreateDirectory(NewPath()).FullName, new(batchMax: 5));
        if (backup is not null)
        {
            Restore(backup);
        }

        Start();
    }

    public void Dispose()
    {
        Stop();
        Directory.Delete(root, recursive: true);
    }

    private string NewPath() => Path.Combine(root, $"{++serial}");

    private void Restore(string backup)
    {
        var replacement = new LedgerReplacement(Folder);
        replacement.Begin();
        var options = new NodeOptions
        {
            Topology = topology,
            TopologyPath = "",
            Node = topology.Nodes[0],
            DataFolder = replacement.Draft,
            Listen = [],
            Listening = new([], isInsecure: true),
            Boot = new(1),
            BootCounterPath = "",
            Protocol = new(),
        };
        var state = BackupRestore.Run(backup, options).State;
        var log = new BackupLog(state);
        var write = log.Continuation(new(new(0), state.Disk), topology, new("ana", "", UnixMs));
        replacement.Commit(write, isCommitted: true);
        replacement.Finish(DateTimeOffset.UnixEpoch);

        var whole = log.Whole(write);
        var uploaded = (StoreEvent.Uploaded)store.Upload(whole);
        var head = new StoreHead(state.HardState.Cluster, 1, whole.LastTerm, whole.LastIndex)
        {
            Snapshot = uploaded.Snapshot,
        };
        store.Swap(new(null, head, []));
    }

    private void Start()
    {
        var opening = Ledger.Open(
            new()
            {
                Folder = Folder,
                QueuedMax = int.MaxValue,
                Archive = new(),
            }
        );
        (ledger, Archive) = (opening.Ledger, new(Folder));
        ledger.Start(new(_ => { }, _ => { }, _ => { }));
        var self = new NodeIdentity(new(0), new(new(1), 1), ++serial) { UsesStore = usesEtcd };
        machine = new(self, topology, new() { LogEntriesMax = 24, ClosedIncidentsMax = 2 }, opening.State, now);
        inputs.Enqueue(new Input.WallClockSet(StartUnixMs));
        Run(seconds: 5);
        Status.IsReady.ShouldBeTrue();
    }

    private void Stop()
    {
        inputs.Clear();
        Archive.Dispose();
        ledger.Dispose();
    }

    private void Run(int seconds)
    {
        var end = now + TimeSpan.FromSeconds(seconds);
        while (inputs.Count > 0 || machine.NextWake <= end)
        {
            var input = inputs.TryDequeue(out var next) ? next : new Input.Woke();
            now = input is Input.Woke ? machine.NextWake : now;
            List<Effect> effects = [];
            machine.Step(now, input, effects);
            effects.ForEach(Carry);
        }

        now = end;
    }

    private void Carry(Effect effect)
    {
        switch (effect)
        {
            case Effect.Persist persist:
                ledger.Enqueue(persist.Ticket, persist.Write).ShouldBeTrue();
                inputs.Enqueue(new Input.Persisted(persist.Ticket));
                break;
            case Effect.Committed committed:
                ledger.Enqueue(committed);
                break;
            case Effect.Send send:
                inputs.Enqueue(new Input.Arrived(send.Link, send.Frame));
                break;
            case Effect.RunJob job:
                job.Run();
                inputs.Enqueue(new Input.JobDone(job.Kind));
                break;
            case Effect.Granted granted:
                answers[granted.Nonce] = granted.Refusal;
                break;
            case Effect.ToStore { Request: var request }:
                inputs.Enqueue(new Input.FromStore(Execute(request)));
                inputs.Enqueue(new Input.FromStore(new StoreEvent.Finished(request.Operation, null)));
                break;
            default:
                break;
        }
    }

    private StoreEvent Execute(StoreRequest request) =>
        request switch
        {
            StoreRequest.Read read => store.Read(read),
            StoreRequest.Swap swap => store.Swap(swap),
            StoreRequest.Signal signal => store.Signal(signal.Value),
            _ => store.Upload(((StoreRequest.Upload)request).Snapshot),
        };
}
