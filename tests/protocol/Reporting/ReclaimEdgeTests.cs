using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A task that waits for memory, to the millisecond: who is asked, for how long, and which copy is answered (protocol.md 9).</summary>
public class ReclaimEdgeTests
{
    private static readonly DeviceRef Device = new(0, 1);

    private readonly List<Effect> effects = [];
    private readonly StepContext step = new(null!);
    private readonly LocalReclaim reclaim;
    private Instant now = At(100_000);

    public ReclaimEdgeTests()
    {
        step.Begin(now, effects);
        reclaim = new LocalReclaim(step, now, process: 8)
        {
            Handlers = static () =>
                [Shrinks("shrink"), Shrinks("drop", seconds: 5), Shrinks("away"), Shrinks("other", EventKind.Panic)],
        };
    }

    private static Instant At(double ms) => new((long)(ms * 1_000_000));

    private static HandlerDeclaration Shrinks(string name, EventKind kind = EventKind.OutOfMemory, int seconds = 20) =>
        new(name, [kind], TimeSpan.FromSeconds(seconds), false, false, false);

    private void After(double ms, Action? what = null)
    {
        now = new Instant(now.Nanoseconds + (long)Math.Round(ms * 1_000_000));
        effects.Clear();
        step.Begin(now, effects);
        (what ?? reclaim.Wake)();
    }

    private Input.Raised Task(ulong msgid = 1, double windowMs = 10_000, double ageMs = 0, DeviceRef? device = null)
    {
        var raisedAt = new Instant(now.Nanoseconds - (long)Math.Round(ageMs * 1_000_000));
        var report = new EventReport(
            ReportId.ForDevice(new NodeId(1), default, EventKind.OutOfMemory, msgid, 3),
            null,
            null,
            new NodeId(1),
            default,
            0,
            Waiter.StockLocal,
            (long)windowMs,
            new EventDetail.OutOfMemory([0], true, (int)windowMs, 1)
        );
        return new Input.Raised(
            new Report(report, raisedAt, raisedAt + TimeSpan.FromMilliseconds(windowMs)),
            device ?? Device
        );
    }

    private bool Takes(Input.Raised task, double afterMs = 0)
    {
        var isTaken = false;
        After(afterMs, () => isTaken = reclaim.TryTake(task, ["shrink", "drop", "other"]));
        return isTaken;
    }

    private HandlerCall[] Calls() => [.. effects.OfType<Effect.StartHandler>().Select(start => start.Call)];

    private Effect.Release[] Releases() => [.. effects.OfType<Effect.Release>()];

    private void Answers(
        HandlerCall call,
        ulong pages,
        HandlerOutcome outcome = HandlerOutcome.Done,
        double afterMs = 0
    ) =>
        After(afterMs, () =>
            reclaim.OnAnswered(call.Incident, new HandlerResult(call.Handler, outcome, pages, "")).ShouldBeTrue()
        );

    /// <summary>A task that has been let go.</summary>
    private Input.Raised Answered()
    {
        var task = Task();
        Takes(task);
        foreach (var call in Calls())
        {
            Answers(call, 8);
        }

        Releases().Length.ShouldBe(1);
        return task;
    }

    [Fact]
    public void Report_ThatNobodyHereWaitsFor_IsTheClusters()
    {
        var task = Task();
        var report = task.Report.Event;
        Takes(task with { Report = task.Report with { WindowEnds = null } }).ShouldBeFalse();
        Takes(task with { Report = task.Report with { Event = report with { Waiter = Waiter.Nobody } } })
            .ShouldBeFalse();
        Takes(task with { Report = task.Report with { Event = report with { Detail = null } } }).ShouldBeFalse();
        var isAsync = new EventDetail.OutOfMemory([0], false, 0, 1);
        Takes(task with { Report = task.Report with { Event = report with { Detail = isAsync } } }).ShouldBeFalse();
        Takes(task).ShouldBeTrue();
    }

    [Fact]
    public void Handlers_ThatAreHereAndWantIt_AreAskedAtOnce_AndTheirPagesAddedUp()
    {
        Takes(Task());
        var calls = Calls();
        calls.Select(call => (call.Handler, call.Deadline.TotalSeconds)).ShouldBe([("shrink", 9), ("drop", 5)]);
        reclaim.NextWake.ShouldBe(At(109_000));
        Answers(calls[0], 30);
        Answers(calls[0], 30);
        Releases().ShouldBeEmpty();
        Answers(calls[1], 12);
        var release = Releases().ShouldHaveSingleItem();
        (release.Result, release.Device, release.Incident).ShouldBe((42ul, Device, null));
        reclaim.NextWake.ShouldBe(Instant.Never);
        reclaim
            .OnAnswered(new IncidentId(new LogIndex(0)), new HandlerResult("shrink", default, 0, ""))
            .ShouldBeFalse();
        reclaim
            .OnAnswered(new IncidentId(new LogIndex(-9)), new HandlerResult("shrink", default, 0, ""))
            .ShouldBeTrue();
    }

    // Seed 736000000030051: the process stood still for seconds, and the task went on without the handler that was to free its memory.
    [Theory]
    [InlineData(4_000, 5_000, 5_000)]
    [InlineData(8_000, 1_000, 1_000)]
    public void Handler_ThatTheRunnerGivesBackAsTooLate_IsRestarted_WithTheTimeThatIsLeft(
        double afterMs,
        double shrinkMs,
        double dropMs
    )
    {
        Takes(Task());
        var starts = effects.OfType<Effect.StartHandler>().ToArray();
        After(afterMs, () => starts.ShouldAllBe(start => reclaim.OnReturned(start)));
        Releases().ShouldBeEmpty();
        Calls()
            .Select(call => (call.Handler, call.Deadline.TotalMilliseconds))
            .ShouldBe([("shrink", shrinkMs), ("drop", dropMs)]);
        Calls().Select(call => call.Incident).ShouldBe(starts.Select(start => start.Call.Incident));
        Answers(Calls()[0], 30);
        Releases().ShouldBeEmpty();
    }

    [Fact]
    public void Handler_ThatIsGivenBackWhenItsTimeIsOver_IsNotStarted()
    {
        Takes(Task());
        var start = effects.OfType<Effect.StartHandler>().First();
        After(9_000, () => reclaim.OnReturned(start).ShouldBeTrue());
        Calls().ShouldBeEmpty();
        After(0);
        Releases().Length.ShouldBe(1);
        var ofTheCluster = start with { Call = start.Call with { Incident = new IncidentId(new LogIndex(3)) } };
        After(0, () => reclaim.OnReturned(ofTheCluster).ShouldBeFalse());
    }

    [Theory]
    [InlineData(HandlerOutcome.Done, 42)]
    [InlineData(HandlerOutcome.Failed, 30)]
    public void Task_IsLetGoASecondBeforeItsKernelGoesOn_WithWhatWasFreedByThen(HandlerOutcome outcome, ulong pages)
    {
        Takes(Task());
        var calls = Calls();
        Answers(calls[0], 30);
        After(8_999.999);
        Releases().ShouldBeEmpty();
        if (outcome == HandlerOutcome.Done)
        {
            Answers(calls[1], 12, outcome);
        }
        else
        {
            After(0.001);
        }

        Releases().ShouldHaveSingleItem().Result.ShouldBe(pages);
        After(1);
        Releases().ShouldBeEmpty();
    }

    [Theory]
    [InlineData(8_999, 2, 1)]
    [InlineData(9_000, 0, 1)]
    [InlineData(10_000, 0, 1)]
    [InlineData(10_000.000_001, 0, 0)]
    public void Record_ThatIsReadLate_LeavesHandlersNoTime_AndThenNobodyIsLetGo(double ageMs, int calls, int releases)
    {
        Takes(Task(ageMs: ageMs) with { Device = Device with { KeepsCopies = false } });
        Calls().Length.ShouldBe(calls);
        if (calls > 0)
        {
            After(1);
        }

        Releases().Length.ShouldBe(releases);
    }

    [Theory]
    [InlineData(1, true, 0)]
    [InlineData(0, true, 2)]
    [InlineData(1, false, 2)]
    public void Record_FromBeforeThisProcess_IsTakenWhenItIsShownAgain(double ageMs, bool keepsCopies, int calls)
    {
        var task = Task(ageMs: ageMs, device: Device with { KeepsCopies = keepsCopies });
        Takes(task).ShouldBeTrue();
        Calls().Length.ShouldBe(calls);
        Takes(task, 1_400);
        Calls().ShouldBeEmpty("one may have been unread at an ack of the process before, and this one left behind it");
        Takes(task, 0.001);
        Calls().Length.ShouldBe(2 - calls, "and only once");
    }

    [Theory]
    [InlineData(1_400, 0)]
    [InlineData(1_400.001, 1)]
    public void Copy_BehindAnAck_IsTheKernelsOwn_ForALittleWhile(double afterMs, int releases)
    {
        var task = Answered();
        Takes(task, 1_400);
        Releases().ShouldBeEmpty("its ack is under way");
        After(0, () => reclaim.OnReleased(task.Report.Id, ReleaseOutcome.Acked).ShouldBeTrue());
        Takes(task, afterMs);
        Releases().Select(release => release.Result).ShouldBe(Enumerable.Repeat(16ul, releases));
        Calls().ShouldBeEmpty();
    }

    [Fact]
    public void Pages_FreedAfterAnAckThatFailed_AreInTheNext()
    {
        var task = Task();
        Takes(task);
        var calls = Calls();
        After(9_000);
        Releases().ShouldHaveSingleItem().Result.ShouldBe(0ul);
        After(0, () => reclaim.OnReleased(task.Report.Id, ReleaseOutcome.Failed));
        Answers(calls[0], 4096);
        Releases().ShouldBeEmpty();
        Takes(task);
        Releases().ShouldHaveSingleItem().Result.ShouldBe(4096ul);
    }

    [Fact]
    public void Copy_AfterAnAckThatFailedOrTookTooLong_IsAnsweredAgain()
    {
        var task = Answered();
        Takes(task, 1_400.001);
        Releases().Length.ShouldBe(1);
        After(0, () => reclaim.OnReleased(task.Report.Id, ReleaseOutcome.Failed));
        Takes(task);
        Releases().Length.ShouldBe(1);
        After(0, () => reclaim.OnReturned(task.Report.Id).ShouldBeTrue());
        Releases().Length.ShouldBe(1);
        reclaim.OnReturned(Task(msgid: 2).Report.Id).ShouldBeFalse();
        reclaim.OnReleased(Task(msgid: 2).Report.Id, ReleaseOutcome.Acked).ShouldBeFalse();
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(1, 2, false)]
    [InlineData(0, 1, false)]
    public void Device_ThatIsReopened_GetsNoAckOfItsOldOpening(int source, int epoch, bool isLost)
    {
        var task = Task();
        Takes(task);
        var calls = Calls();
        After(0, () => reclaim.OnDeviceReopened(new DeviceRef(source, epoch)));
        Answers(calls[0], 1);
        Answers(calls[1], 1);
        Releases().Length.ShouldBe(isLost ? 0 : 1);
        if (isLost)
        {
            Takes(task with { Device = new DeviceRef(source, epoch) });
            Releases().ShouldHaveSingleItem().Device.ShouldBe(new DeviceRef(source, epoch));
        }
    }

    [Fact]
    public void Copy_BehindAnAck_IsTheKernelsOwnAlsoTwoOpeningsLater()
    {
        var task = Answered() with { Device = new DeviceRef(0, 3) };
        After(0, () => reclaim.OnReleased(task.Report.Id, ReleaseOutcome.Acked));
        After(2_000, () => reclaim.OnDeviceReopened(new DeviceRef(0, 2)));
        After(2_000, () => reclaim.OnDeviceReopened(new DeviceRef(0, 3)));
        Takes(task, 1_400);
        Releases().ShouldBeEmpty();
        Takes(task, 0.001);
        Releases().ShouldHaveSingleItem().Device.ShouldBe(task.Device);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 2)]
    public void Record_FromBeforeThisProcess_WaitsAgainWhenItsDeviceWasClosed(int source, int calls)
    {
        var task = Task(ageMs: 1);
        Takes(task);
        After(2_000, () => reclaim.OnDeviceReopened(new DeviceRef(source, 2)));
        Takes(task, 1_400);
        Calls().Length.ShouldBe(calls);
        Takes(task, 0.001);
        Calls().Length.ShouldBe(2 - calls);
    }

    [Fact]
    public void TimeInWhichThisProcessStoodStill_IsNotTheKernels()
    {
        var task = Answered();
        After(0, () => reclaim.OnReleased(task.Report.Id, ReleaseOutcome.Acked));
        After(5_000, () => reclaim.OnPaused(TimeSpan.FromSeconds(4)));
        Takes(task);
        Releases().ShouldBeEmpty();
    }

    [Fact]
    public void Answers_AreRememberedForAsManyTasksAsMayWait()
    {
        for (ulong msgid = 1; msgid <= 257; msgid++)
        {
            Takes(Task(msgid, ageMs: 9_500) with { Device = Device with { KeepsCopies = false } });
        }

        reclaim.OnReleased(Task(2).Report.Id, ReleaseOutcome.Acked).ShouldBeTrue();
        reclaim.OnReleased(Task(1).Report.Id, ReleaseOutcome.Acked).ShouldBeFalse();
    }
}
