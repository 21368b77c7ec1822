using System.Collections.Concurrent;
using System.Net;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>Storms, and what goes first.</summary>
public sealed class GroupingTests
{
    private static readonly ChannelPolicy Grouping = new() { GroupWait = ChannelPolicy.DefaultGroupWait };

    private readonly NotificationFixture chat = new(Grouping);

    [Fact]
    public void FiftyNodesCutOff_AreOneMessage_AndSoIsTheirReturn()
    {
        var incidents = new List<IncidentId>();
        foreach (var rack in Enumerable.Range(2, 50).Chunk(10))
        {
            incidents.AddRange(rack.Select(node => chat.Open(node, EventKind.Silent)));
            chat.Run(1);
        }

        chat.Run(3);
        incidents.ForEach(chat.Close);
        chat.Run(3);

        chat.Summaries.ShouldBe(["50 nodes of test: unresponsive", "50 nodes of test: resolved, back after a reboot"]);
        chat.Sent[0].Message.Incidents.ShouldBe(incidents);
    }

    [Fact]
    public void FullGroupsOfPanics_AreNotSpacedOut()
    {
        for (var panic = 0; panic < 5 * 1024; panic++)
        {
            chat.Open(2 + (panic % 50), EventKind.Panic);
        }

        chat.Run(0.25);

        chat.Sent.Select(one => one.Message.Incidents.Count()).ShouldBe([1024, 1024, 1024, 1024, 1024]);
    }

    [Fact]
    public void BetweenRounds_FreedSlotsGoToWhatWasReady_OnceEach_AndOnlyOnTheMaster()
    {
        var each = new NotificationFixture(new ChannelPolicy());
        var queue = new ChannelQueue(each.Channel, each);
        var ids = Enumerable.Range(2, 7).Select(node => each.Open(node, EventKind.Panic)).ToList();
        var state = each.Known.Status().State;
        ids.ForEach(id =>
            queue.Offer(new(state.Incidents[id], NotificationMoment.Opened, new NotificationStep.Send(1)))
        );
        var started = queue.Take().Batches;
        queue.Refill().ShouldBeEmpty();

        started.Take(2).ToList().ForEach(queue.End);
        queue.Refill().Select(batch => batch.Items.Single().Incident.Id).ShouldBe(ids[4..6]);

        queue.End(started[2]);
        queue.Clear();
        queue.Refill().ShouldBeEmpty();
    }

    [Fact]
    public void OomKillsOfOneJob_AreOneMessage_BehindThePanic()
    {
        for (var task = 0; task < 50; task++)
        {
            chat.Open(2, EventKind.OutOfMemory);
        }

        chat.Run(1.75);
        chat.Open(3, EventKind.Panic);
        chat.Run(5);

        chat.Summaries.ShouldBe(["n03 of test: kernel panic", "n02 of test: out of memory"]);
        chat.Sent[0].At.TotalSeconds.ShouldBe(2.75);
        chat.Sent[1].Message.Summary.ShouldEndWith("(50 incidents, 1 to 50)");
    }

    [Theory]
    [InlineData(EventKind.OutOfMemory, 3, 7)]
    [InlineData(EventKind.OutOfMemory, 1, 7)]
    [InlineData(EventKind.Panic, 3, 15)]
    public void SteadyTrickle_IsSpacedOut_AndNothingIsLost(EventKind kind, int everySeconds, int messagesMax)
    {
        for (var second = 0; second < 120; second += everySeconds)
        {
            chat.Open(2 + (second % 50), kind);
            chat.Run(everySeconds);
        }

        chat.Run(31);

        chat.Sent.Count.ShouldBeInRange(4, messagesMax);
        chat.Sent.Sum(one => one.Message.Incidents.Count()).ShouldBe(120 / everySeconds);
    }

    [Fact]
    public void Panics_SayWhetherTheyAreTheSameCrash_AndHideNoOther()
    {
        Enumerable.Range(2, 40).ToList().ForEach(node => chat.AttachTrace(chat.Open(node, EventKind.Panic)));
        chat.Run(2);
        chat.AttachTrace(chat.Open(12, EventKind.Panic), "other", "Machine check");
        chat.AttachTrace(chat.Open(13, EventKind.Panic));
        chat.AttachTrace(chat.Open(14, EventKind.Panic));
        chat.Run(2);

        chat.Summaries.ShouldBe(["40 nodes of test: kernel panic, same crash", "3 nodes of test: kernel panic"]);
        MessageLines
            .Of(chat.Sent[1].Message)
            .Take(3)
            .ShouldBe(["nodes: n12, n13, n14", "2 with Oops in nic_poll: n13, n14", "1 with Machine check: n12"]);
        chat.Sent[1].Message.Details.Occurrences.ShouldBe(42);
    }

    [Fact]
    public void DrillsAndPowerOffs_JoinNoOtherGroup()
    {
        chat.Open(2, EventKind.KernelReboot);
        chat.Open(3, EventKind.KernelReboot, origin: ReportOrigin.Drill);
        chat.Open(4, EventKind.KernelReboot, "systemd: poweroff");
        chat.Run(3);

        chat.Summaries.ShouldBe([
            "n02 of test: kernel reboot",
            "[drill] n03 of test: kernel reboot",
            "n04 of test: powering off",
        ]);
    }

    [Fact]
    public void Failover_RepeatsAGroupOnce_UnderItsKey_AndSendsNewIncidentsUnderAnother()
    {
        chat.Hangs = true;
        chat.Open(2, EventKind.Silent);
        chat.Open(3, EventKind.Silent);
        chat.Run(3);
        chat.Open(4, EventKind.Silent);
        chat.FailOver();
        chat.Run(60);

        var sent = chat.Sent.ConvertAll(one => one.Message);
        sent.Select(one => (string.Join(' ', one.Nodes), one.Attempt))
            .ShouldBe([("n02 n03", 1), ("n02 n03", 2), ("n04", 1)]);
        sent[1].Key.ShouldBe(sent[0].Key);
        (sent[0] with { Group = [sent[0].Group[0], sent[2]] }).Key.ShouldNotBe(sent[0].Key);
    }

    [Fact]
    public void WithoutGrouping_EachIncidentHasItsMessage_AndAHungReceiverHoldsUpNoPanic()
    {
        var plain = new NotificationFixture(new()) { Hangs = true };
        Enumerable.Range(2, 10).ToList().ForEach(node => plain.Open(node, EventKind.OutOfMemory));
        plain.Run(1);
        plain.Open(20, EventKind.Panic);
        plain.Run(0.25);

        plain.Sent.Select(one => one.Message.Node).ShouldBe(["n02", "n03", "n04", "n05", "n20"]);
    }

    [Fact]
    public void PanicThatNeverGetsThrough_DelaysTheRestBy30Seconds()
    {
        chat.Hangs = true;
        chat.Open(2, EventKind.Panic);
        chat.Open(3, EventKind.Silent);
        chat.Run(40);

        chat.Sent.Select(one => one.At.TotalSeconds).ShouldBe([1, 30]);
    }

    [Fact]
    public void MessagesThatNeverGetThrough_FreeTheirSlots_UpToALimit_AndTheRestIsABacklog()
    {
        var plain = new NotificationFixture(new()) { Hangs = true };
        Enumerable.Range(0, 40).ToList().ForEach(_ => plain.Open(2, EventKind.MemoryFault));

        plain.Run(31);
        plain.Sent.Select(one => one.At.TotalSeconds).ShouldBe([0, 0, 0, 0, 30, 30, 30, 30]);
        plain.Run(300);

        (plain.Sent.Count, plain.Backlog.Count, (int)plain.Backlog.Waited.TotalSeconds).ShouldBe((32, 8, 330));
    }

    [Fact]
    public async Task ThousandPanics_AreOneDelivery_RecordedForEach_EvenIfTheTraceCannotBeRead()
    {
        chat.Known.Log(new EntryPayload.ChannelDeclared("chat"));
        Enumerable.Range(0, 1000).ToList().ForEach(at => chat.AttachTrace(chat.Open(2 + (at % 50), EventKind.Panic)));
        var (gate, receiver, recorded) = (new Lock(), new Receiver(), 0);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () =>
            {
                lock (gate)
                {
                    return Task.FromResult(chat.Known.Status());
                }
            },
            RecordAsync = (entry, _) =>
            {
                lock (gate)
                {
                    chat.Known.Log(entry);
                    if (
                        entry
                            is EntryPayload.Notified
                            {
                                Stage: NotificationStage.Sent,
                                Detail: "ok, 1 try, in a group of 1000"
                            }
                        && ++recorded == 1000
                    )
                    {
                        done.SetResult();
                    }
                }

                return Task.FromResult("");
            },
            ReadFramesAsync = (_, _) => throw new IOException("the disk is gone"),
        };
        var policy = Grouping with { GroupWait = TimeSpan.FromMilliseconds(1) };
        var dispatcher = new NotificationDispatcher(
            [chat.Channel with { Delivery = receiver, Policy = policy }],
            dependencies,
            TimeProvider.System
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        dispatcher.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(3)));
        var running = dispatcher.RunAsync(stop.Token);

        await done.Task.WaitAsync(TimeSpan.FromSeconds(120), stop.Token);
        await stop.CancelAsync();
        await running;

        receiver
            .Messages.ShouldHaveSingleItem()
            .Summary.ShouldStartWith("50 nodes of test: kernel panic, same crash (1000 incidents");
    }

    [Fact]
    public async Task RateLimitedReceiver_GetsThePanic_BeforeAnEarlierMessageIsRetried()
    {
        chat.Open(2, EventKind.OutOfMemory);
        chat.Open(3, EventKind.Panic);
        chat.Run(3);
        var (panic, kill) = (chat.Sent[0].Message, chat.Sent[1].Message);
        using var server = new RateLimited();
        using var http = new HttpClient(server);
        var (minute, stop) = (TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        var webhook = new Webhook(
            new(new("http://chat.test"), WebhookFormat.Slack, minute, null),
            http,
            TimeProvider.System
        );

        // The panic is refused twice, so its backoff is the longer one.
        var retries = new DeliveryRetries(webhook, minute, TimeProvider.System);
        Task? urgent = null;
        await retries.DeliverAsync(
            kill,
            () => true,
            () => true,
            _ => urgent ??= retries.DeliverAsync(panic, () => true, () => true, _ => { }, stop),
            stop
        );
        await urgent!;

        server.Keys.ShouldBe([kill.Key, panic.Key, panic.Key, panic.Key, kill.Key]);
    }

    private sealed class RateLimited : HttpMessageHandler
    {
        public ConcurrentQueue<string> Keys { get; } = new();

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            Keys.Enqueue(request.Headers.GetValues("Idempotency-Key").Single());
            return Task.FromResult(
                new HttpResponseMessage(Keys.Count <= 3 ? HttpStatusCode.TooManyRequests : HttpStatusCode.OK)
            );
        }
    }

    private sealed class Receiver : INotificationDelivery
    {
        public ConcurrentQueue<Notification> Messages { get; } = new();

        public TimeSpan Patience => TimeSpan.Zero;

        public Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop)
        {
            Messages.Enqueue(notification);
            return Task.FromResult<DeliveryOutcome>(new(true, "ok"));
        }
    }
}
