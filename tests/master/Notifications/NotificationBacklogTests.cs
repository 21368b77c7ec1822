using System.Threading.Channels;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>Ten memory faults, and a receiver that is busy with four: what waits is judged when its turn comes.</summary>
public sealed class NotificationBacklogTests : INotificationDelivery, IAsyncLifetime
{
    private const int Victim = 2;

    private readonly Known known = new();
    private readonly Lock gate = new();
    private readonly Channel<EntryPayload.Notified> begun = Channel.CreateUnbounded<EntryPayload.Notified>();
    private readonly Channel<IncidentId> forgotten = Channel.CreateUnbounded<IncidentId>();
    private readonly SemaphoreSlim answers = new(0);
    private readonly CancellationTokenSource patience = new(TimeSpan.FromSeconds(30));
    private readonly List<long> faults = [];
    private readonly NotificationDispatcher dispatcher;
    private Task running = Task.CompletedTask;
    private ClusterState? compacted;

    public NotificationBacklogTests() =>
        dispatcher = new NotificationDispatcher(
            [new NotificationChannel("pager", [EventKind.Panic, EventKind.MemoryFault], false, this)],
            new NotificationDependencies
            {
                ReadAsync = ReadAsync,
                RecordAsync = RecordAsync,
                Forgotten = (id, _) => forgotten.Writer.TryWrite(id),
            },
            TimeProvider.System
        );

    TimeSpan INotificationDelivery.Patience => TimeSpan.FromSeconds(5);

    [Fact]
    public async Task Panic_BehindFaults_HasTheNextPlace()
    {
        var panic = Open(EventKind.Panic, msgid: 99);

        answers.Release();

        (await begun.Reader.ReadAsync(patience.Token)).Incident.Index.Value.ShouldBe(panic);
    }

    [Fact]
    public async Task Mute_AmidAFlood_HoldsForWhatWaits()
    {
        Commit(new EntryPayload.Muted(Known.Node(Victim), [], long.MaxValue, false, new AuditDetails("anna", "", 0)));

        answers.Release();

        (await begun.Reader.ReadAsync(patience.Token)).Stage.ShouldBe(NotificationStage.Muted);
    }

    [Fact]
    public async Task Fault_ThatTheStateForgetsWhileItWaits_IsSaidAsUnnotified()
    {
        compacted = ClusterState.Empty;

        Commit(new EntryPayload.NoOp());

        var notified = await forgotten.Reader.ReadAllAsync(patience.Token).Take(6).ToListAsync(patience.Token);
        notified.Select(id => id.Index.Value).ShouldBe(faults[4..], ignoreOrder: true);
    }

    public async ValueTask InitializeAsync()
    {
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        dispatcher.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(3)));
        faults.AddRange(Enumerable.Range(1, 10).Select(msgid => Open(EventKind.MemoryFault, (ulong)msgid)));
        running = dispatcher.RunAsync(patience.Token);
        await begun.Reader.ReadAllAsync(patience.Token).Take(4).CountAsync(patience.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await patience.CancelAsync();
        await running;
        patience.Dispose();
        answers.Dispose();
    }

    async Task<DeliveryOutcome> INotificationDelivery.AttemptAsync(Notification notification, CancellationToken stop)
    {
        await answers.WaitAsync(stop);
        return new DeliveryOutcome(true, "");
    }

    private long Open(EventKind kind, ulong msgid)
    {
        var report = Known.Report(3, Victim, kind, msgid);
        return Commit(
            new EntryPayload.Opened(Known.Node(Victim), Known.BootOf(Victim), 0, kind, report, 120, null, [])
        );
    }

    private long Commit(EntryPayload payload)
    {
        lock (gate)
        {
            var index = known.Log(payload);
            dispatcher.Note(new DiagnosticEvent.EntryCommitted(new Entry(new LogIndex(index), new Term(3), payload)));
            return index;
        }
    }

    private Task<NodeStatus> ReadAsync()
    {
        lock (gate)
        {
            var status = known.Status();
            return Task.FromResult(status with { State = compacted ?? status.State });
        }
    }

    private Task<string> RecordAsync(EntryPayload payload, CancellationToken stop)
    {
        if (payload is EntryPayload.Notified notified)
        {
            Commit(notified);
            if (notified.Stage != NotificationStage.Sent)
            {
                begun.Writer.TryWrite(notified);
            }
        }

        return Task.FromResult("");
    }
}
