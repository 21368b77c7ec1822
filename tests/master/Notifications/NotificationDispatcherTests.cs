using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>The desk beside a core that goes on while it reads.</summary>
public sealed class NotificationDispatcherTests
{
    private const int Victim = 2;

    [Fact]
    public async Task IncidentThatIsOpenedWhileTheStateIsRead_IsNotified()
    {
        var known = new Known();
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        var started = new TaskCompletionSource<EntryPayload.Notified>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        var reads = 0;
        NotificationDispatcher? dispatcher = null;
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () =>
            {
                var read = known.Status();
                if (++reads == 1)
                {
                    // It looks again.
                    dispatcher!.Note(new DiagnosticEvent.HealthChanged(Known.Node(Victim), NodeHealth.Up));
                }
                else if (reads == 2)
                {
                    var report = Known.Report(3, Victim, EventKind.Panic);
                    var opened = new Entry(
                        new LogIndex(known.Open(Victim, EventKind.Panic, report)),
                        new Term(3),
                        new EntryPayload.Opened(
                            Known.Node(Victim),
                            Known.BootOf(Victim),
                            0,
                            EventKind.Panic,
                            report,
                            120,
                            null,
                            []
                        )
                    );
                    dispatcher!.Note(new DiagnosticEvent.EntryCommitted(opened));
                }

                return Task.FromResult(read);
            },
            RecordAsync = (entry, _) =>
            {
                if (entry is EntryPayload.Notified notified)
                {
                    started.TrySetResult(notified);
                }

                return Task.FromResult("");
            },
        };
        dispatcher = new NotificationDispatcher(
            [new NotificationChannel("pager", [EventKind.Panic], false, new NoDelivery())],
            dependencies,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        dispatcher.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(3)));
        var running = dispatcher.RunAsync(stop.Token);

        (await started.Task.WaitAsync(TimeSpan.FromSeconds(30), stop.Token)).Stage.ShouldBe(NotificationStage.Started);
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task Master_RecordsItsTopicsFromItsFirstIncidentOn_AndAChannelThatItLacksAsRemoved()
    {
        var known = new Known();
        known.Log(new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported));
        known.Log(new EntryPayload.ChannelDeclared("old"));
        known.Log(new EntryPayload.ChannelDeclared("pager") { Topics = [new("panic", new LogIndex(2))] });
        var past = known.Open(Victim, EventKind.OutOfMemory, Known.Report(3, Victim, EventKind.OutOfMemory));
        var first = known.Open(Victim, EventKind.OutOfMemory, Known.Report(3, Victim, EventKind.OutOfMemory, 8));
        var sent = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        var (gate, missing) = (new Lock(), new List<string>());
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () =>
            {
                lock (gate)
                {
                    return Task.FromResult(known.Status());
                }
            },
            RecordAsync = (entry, _) =>
            {
                lock (gate)
                {
                    known.Log(entry);
                }

                if (entry is EntryPayload.Notified { Stage: NotificationStage.Sent } notified)
                {
                    sent.TrySetResult(notified.Incident.Index.Value);
                }

                return Task.FromResult("");
            },
            NoChannel = missing.Add,
        };
        var dispatcher = new NotificationDispatcher(
            [new NotificationChannel("pager", [EventKind.Panic, EventKind.OutOfMemory], false, new NoDelivery())],
            dependencies,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        dispatcher.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(3)));
        var opened = new EntryPayload.Opened(Known.Node(Victim), default, 0, EventKind.OutOfMemory, null, 0, null, []);
        dispatcher.Note(new DiagnosticEvent.EntryCommitted(new Entry(new LogIndex(past), new Term(2), opened)));
        dispatcher.Note(new DiagnosticEvent.EntryCommitted(new Entry(new LogIndex(first), new Term(3), opened)));
        var running = dispatcher.RunAsync(stop.Token);

        (await sent.Task.WaitAsync(TimeSpan.FromSeconds(30), stop.Token)).ShouldBe(first);
        await stop.CancelAsync();
        await running;

        var state = known.Status().State;
        state.Incidents[new(new LogIndex(past))].Notifications.ShouldBeEmpty();
        state
            .NotificationRules.TopicsOf("pager")
            .GetValueOrDefault()
            .ToArray()
            .ShouldBe([new("oom", new(past)), new("panic", new(2))]);
        state.NotificationRules.ActiveChannels.ShouldBe(["pager"]);
        missing.ShouldBe(["old"]);
    }

    [Fact]
    public async Task AuditChannel_WhoseDeclarationIsLate_HasItsPositionRecordedBeforeAnyEntryIsSent()
    {
        var known = new Known();
        var start = known.Log(new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported));
        var read = new TaskCompletionSource<NotificationRules>(TaskCreationOptions.RunContinuationsAsynchronously);
        EntryPayload? position = null;
        var reads = 0;
        NotificationDispatcher? dispatcher = null;
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () =>
            {
                // The operator acts in the second round, and the position is committed in the fifth.
                if (++reads == 2)
                {
                    known.Log(new EntryPayload.Audited("rotate", Known.Node(Victim), "", new("ana", "", 1)));
                }
                else if (reads == 5)
                {
                    known.Log(position.ShouldNotBeNull());
                }

                dispatcher!.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(3)));
                return Task.FromResult(known.Status());
            },
            RecordAsync = async (entry, stop) =>
            {
                position = entry is EntryPayload.ChannelDeclared { Topics: not null } ? entry : position;
                await new TaskCompletionSource().Task.WaitAsync(stop);
                return "";
            },
            ReadAuditAsync = (_, _) =>
            {
                read.TrySetResult(known.Status().State.NotificationRules);
                return Task.FromResult<IReadOnlyList<AuditEvent>>([]);
            },
        };
        var channel = new NotificationChannel("siem", [], false, new NoDelivery())
        {
            Policy = new() { SendsAudit = true, SendsUpdates = false },
        };
        dispatcher = new NotificationDispatcher([channel], dependencies, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = dispatcher.RunAsync(stop.Token);

        await Task.WhenAny(running, read.Task).Unwrap().WaitAsync(TimeSpan.FromSeconds(30), stop.Token);
        await stop.CancelAsync();
        await running;

        (await read.Task).TopicsOf("siem").GetValueOrDefault().ToArray().ShouldBe([new("audit", new(start))]);
    }

    [Fact]
    public async Task IncidentOfAnotherMaster_BetweenTwoReadsAsMaster_IsNotified()
    {
        var known = new Known();
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        var before = known.Status();
        var incident = known.Open(Victim, EventKind.Panic, Known.Report(3, Victim, EventKind.Panic));
        var after = known.Status() with { Term = new Term(before.Term.Value + 2) };
        var started = new TaskCompletionSource<EntryPayload.Notified>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        var reads = 0;
        NotificationDispatcher? dispatcher = null;
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () =>
            {
                if (++reads > 1)
                {
                    return Task.FromResult(after);
                }

                dispatcher!.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, after.Term));
                return Task.FromResult(before);
            },
            RecordAsync = (entry, _) =>
            {
                if (entry is EntryPayload.Notified notified)
                {
                    started.TrySetResult(notified);
                }

                return Task.FromResult("");
            },
        };
        dispatcher = new NotificationDispatcher(
            [new NotificationChannel("pager", [EventKind.Panic], false, new NoDelivery())],
            dependencies,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        dispatcher.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, before.Term));
        var running = dispatcher.RunAsync(stop.Token);

        (await started.Task.WaitAsync(TimeSpan.FromSeconds(30), stop.Token)).Incident.Index.ShouldBe(
            new LogIndex(incident)
        );
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task DeliveryThatThrows_IsObserved()
    {
        var known = new Known();
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager") { Topics = [new("panic", new(1))] });
        known.Open(Victim, EventKind.Panic, Known.Report(3, Victim, EventKind.Panic));
        var observed = System.Threading.Channels.Channel.CreateUnbounded<Task>();
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () => Task.FromResult(known.Status()),
            RecordAsync = (entry, _) =>
                entry is EntryPayload.Notified ? throw new FormatException() : Task.FromResult(""),
            Observe = task => observed.Writer.TryWrite(task),
        };
        var dispatcher = new NotificationDispatcher(
            [new NotificationChannel("pager", [EventKind.Panic], false, new NoDelivery())],
            dependencies,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        stop.CancelAfter(TimeSpan.FromSeconds(30));
        var running = dispatcher.RunAsync(stop.Token);

        var (declaration, delivery) = (
            await observed.Reader.ReadAsync(stop.Token),
            await observed.Reader.ReadAsync(stop.Token)
        );

        await declaration;
        await Should.ThrowAsync<FormatException>(delivery);
        running.IsCompleted.ShouldBeFalse();
        await stop.CancelAsync();
        await Task.WhenAny(running);
    }

    private sealed class NoDelivery : INotificationDelivery
    {
        public TimeSpan Patience => TimeSpan.FromSeconds(5);

        public Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop) =>
            Task.FromResult<DeliveryOutcome>(new DeliveryOutcome(true, ""));
    }
}
