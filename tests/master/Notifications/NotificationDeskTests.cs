using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>The desk beside a core that goes on while it reads.</summary>
public sealed class NotificationDeskTests
{
    private const int Victim = 2;

    [Fact]
    public async Task IncidentThatIsOpenedWhileTheStateIsRead_IsTold()
    {
        var known = new Known();
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        var started = new TaskCompletionSource<EntryPayload.Notified>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        var reads = 0;
        NotificationDesk? desk = null;
        var doors = new NotificationDoors
        {
            ReadAsync = () =>
            {
                var read = known.Status();
                if (++reads == 1)
                {
                    // It looks again.
                    desk!.Note(new Fact.HealthChanged(Known.Node(Victim), NodeHealth.Up));
                }
                else if (reads == 2)
                {
                    var word = Known.Word(3, Victim, EventKind.Panic);
                    var opened = new Entry(
                        new LogIndex(known.Open(Victim, EventKind.Panic, word)),
                        new Term(3),
                        new EntryPayload.Opened(
                            Known.Node(Victim),
                            Known.LifeOf(Victim),
                            0,
                            EventKind.Panic,
                            word,
                            120,
                            null,
                            []
                        )
                    );
                    desk!.Note(new Fact.EntryCommitted(opened));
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
        desk = new NotificationDesk(
            [new NotificationChannel("pager", [EventKind.Panic], false, new NoDelivery())],
            doors,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        desk.Note(new Fact.RoleChanged(RaftRole.Leader, new Term(3)));
        var running = desk.RunAsync(stop.Token);

        (await started.Task.WaitAsync(TimeSpan.FromSeconds(30), stop.Token)).Stage.ShouldBe(NoticeStage.Started);
        await stop.CancelAsync();
        await running;
    }

    // Told once, however often this node becomes master; and no list is kept of all that there ever was.
    [Fact]
    public async Task IncidentWithoutItsChannel_IsToldOnceUntilTheBookHasForgottenIt()
    {
        var known = new Known();
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        known.Open(Victim, EventKind.Panic, Known.Word(3, Victim, EventKind.Panic));
        var there = known.Status();
        var follower = there with { IsReady = false };
        var forgotten = there with { Book = IncidentBook.Empty };
        var states = new Queue<NodeStatus>([there, follower, there, forgotten, follower, there]);
        var (told, toldByState) = (0, new List<int>());
        var isOver = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        NotificationDesk? desk = null;
        var doors = new NotificationDoors
        {
            ReadAsync = () =>
            {
                toldByState.Add(told);
                if (!states.TryDequeue(out var state))
                {
                    isOver.TrySetResult();
                    return Task.FromResult(follower);
                }

                // It looks again.
                desk!.Note(new Fact.HealthChanged(Known.Node(Victim), NodeHealth.Up));
                return Task.FromResult(state);
            },
            RecordAsync = (_, _) => Task.FromResult(""),
            NoChannel = (_, _) => told++,
        };
        desk = new NotificationDesk([], doors, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        desk.Note(new Fact.RoleChanged(RaftRole.Leader, new Term(3)));
        var running = desk.RunAsync(stop.Token);

        await isOver.Task.WaitAsync(TimeSpan.FromSeconds(30), stop.Token);
        await stop.CancelAsync();
        await running;

        toldByState.ShouldBe([0, 1, 1, 1, 1, 1, 2]);
    }

    [Fact]
    public async Task IncidentOfAnotherMaster_BetweenTwoReadsAsMaster_IsNotified()
    {
        var known = new Known();
        known.Join(Victim);
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        var before = known.Status();
        var incident = known.Open(Victim, EventKind.Panic, Known.Word(3, Victim, EventKind.Panic));
        var after = known.Status() with { Term = new Term(before.Term.Value + 2) };
        var started = new TaskCompletionSource<EntryPayload.Notified>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        var reads = 0;
        NotificationDesk? desk = null;
        var doors = new NotificationDoors
        {
            ReadAsync = () =>
            {
                if (++reads > 1)
                {
                    return Task.FromResult(after);
                }

                desk!.Note(new Fact.RoleChanged(RaftRole.Leader, after.Term));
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
        desk = new NotificationDesk(
            [new NotificationChannel("pager", [EventKind.Panic], false, new NoDelivery())],
            doors,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        desk.Note(new Fact.RoleChanged(RaftRole.Leader, before.Term));
        var running = desk.RunAsync(stop.Token);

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
        known.Log(new EntryPayload.ChannelDeclared("pager"));
        known.Open(Victim, EventKind.Panic, Known.Word(3, Victim, EventKind.Panic));
        var observed = System.Threading.Channels.Channel.CreateUnbounded<Task>();
        var doors = new NotificationDoors
        {
            ReadAsync = () => Task.FromResult(known.Status()),
            RecordAsync = (entry, _) =>
                entry is EntryPayload.Notified ? throw new FormatException() : Task.FromResult(""),
            Observe = task => observed.Writer.TryWrite(task),
        };
        var desk = new NotificationDesk(
            [new NotificationChannel("pager", [EventKind.Panic], false, new NoDelivery())],
            doors,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        stop.CancelAfter(TimeSpan.FromSeconds(30));
        var running = desk.RunAsync(stop.Token);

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
        public bool IsAtMostOnce => false;

        public TimeSpan Patience => TimeSpan.FromSeconds(5);

        public Task<DeliveryOutcome?> DeliverAsync(
            Notification notification,
            Func<bool> goesOn,
            Action<FailedTry> failed,
            CancellationToken stop
        ) => Task.FromResult<DeliveryOutcome?>(new DeliveryOutcome(true, ""));
    }
}
