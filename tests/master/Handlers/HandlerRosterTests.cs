using System.Collections.Concurrent;
using System.Runtime.Versioning;
using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Handlers;

/// <summary>Calls of handlers, and what is told of those that get no answer.</summary>
[SupportedOSPlatform("linux")]
public sealed class HandlerRosterTests : IDisposable
{
    // Its result is the pipe that it was given.
    private const string TellPipe = "readlink /proc/$$/fd/1 | tr -dc 0-9";

    private readonly ConcurrentQueue<HandlerResult> answers = new();
    private readonly CancellationTokenSource stopping = new();
    private readonly HandlerRoster roster;

    public HandlerRosterTests() => roster = new HandlerRoster(Hear, TimeProvider.System);

    [Fact]
    public async Task Start_OfAProgramThatDoesNotBegin_HoldsNobodyUpAndIsTimedOut()
    {
        using var disk = new ManualResetEventSlim();
        var hasBegun = false;
        roster.Add(Program(["/bin/true"], () => hasBegun = disk.Wait(TimeSpan.FromSeconds(20)) || true));

        roster.Start(Call(TimeSpan.FromMilliseconds(100)), stopping.Token);
        await roster.DrainAsync();

        hasBegun.ShouldBeFalse();
        answers.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.TimedOut);
        disk.Set();
    }

    [Fact]
    public async Task Start_ForManyTasksThatWaitForMemory_RunsEightProgramsAtOnce_AndAllInTheEnd()
    {
        using var go = new ManualResetEventSlim();
        using var eight = new CountdownEvent(8);
        var begun = 0;
        roster.Add(Program(["/bin/true"], () =>
            {
                if (Interlocked.Increment(ref begun) <= 8)
                {
                    eight.Signal();
                }

                go.Wait(stopping.Token);
            }));
        for (var count = 0; count < 20; count++)
        {
            roster.Start(Call(TimeSpan.FromSeconds(60)) with { Term = default }, stopping.Token);
        }

        eight.Wait(TimeSpan.FromSeconds(60), stopping.Token);
        var atOnce = begun;
        go.Set();
        await roster.DrainAsync();

        atOnce.ShouldBe(8);
        answers.Count(answer => answer.Outcome == HandlerOutcome.Done).ShouldBe(20);
    }

    [Fact]
    public async Task Start_OfAProgramThatRunsWhenTheDaemonStops_HasNoAnswer()
    {
        roster.Add(Program(["/bin/sleep", "1000"]));
        roster.Start(Call(TimeSpan.FromSeconds(30)), stopping.Token);

        await stopping.CancelAsync();
        await roster.DrainAsync();

        answers.ShouldBeEmpty("the next process is asked anew");
    }

    [Theory]
    [InlineData("kill -TERM $$", 0)]
    [InlineData("exit 0", 1)]
    public async Task Start_OfAProgramThatEndsWhileTheDaemonLeaves_IsAnsweredOnlyIfDone(string script, int count)
    {
        var leaving = new HandlerRoster(Hear, TimeProvider.System) { Signalled = Task.CompletedTask };
        leaving.Add(Program(["/bin/sh", "-c", script]));
        leaving.Start(Call(TimeSpan.FromSeconds(30)), stopping.Token);
        await leaving.DrainAsync();

        answers.Count.ShouldBe(count);
    }

    [Theory]
    [InlineData("kill -TERM $$", 30_000, 250)]
    [InlineData("trap 'exit 1' TERM; kill -TERM $$", 30_000, 250)]
    [InlineData("kill -TERM $$", 200, 100)]
    public async Task Start_OfAProgramThatEndsBeforeTheDaemonHearsTheSignal_HasNoAnswer(
        string script,
        int deadlineMs,
        int waitMs
    )
    {
        var (signal, time) = (new TaskCompletionSource(), new StandingTime());
        var leaving = new HandlerRoster(Hear, time) { Signalled = signal.Task };
        leaving.Add(Program(["/bin/sh", "-c", script]));
        leaving.Start(Call(TimeSpan.FromMilliseconds(deadlineMs)), stopping.Token);
        Until.True(() => !answers.IsEmpty || time.Timers.Contains(TimeSpan.FromMilliseconds(waitMs)), "its end");

        signal.SetResult();
        await leaving.DrainAsync();

        answers.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(HandlerOutcome.Failed)]
    [InlineData(HandlerOutcome.Absent)]
    public async Task Start_OfASubscriberThatFailsWhileTheDaemonLeaves_IsAnswered(HandlerOutcome outcome)
    {
        var leaving = new HandlerRoster(Hear, TimeProvider.System) { Signalled = Task.CompletedTask };
        var subscriber = new SlowHandler("fence");
        leaving.Add(subscriber);
        leaving.Start(Call(TimeSpan.FromSeconds(30)), stopping.Token);

        subscriber.End(outcome);
        await leaving.DrainAsync();

        answers.ShouldHaveSingleItem().Outcome.ShouldBe(outcome);
    }

    // It had lost its connection, and its master did not know that yet.
    [Theory]
    [InlineData(true, HandlerOutcome.Done)]
    [InlineData(false, HandlerOutcome.Absent)]
    public async Task Start_OfWhoHasJustLeft_WaitsUntilItIsBack(bool isBack, HandlerOutcome outcome)
    {
        roster.Add(Program(["/bin/true"], name: "page")).Dispose();
        roster.Start(Call(TimeSpan.FromSeconds(20), "page"), stopping.Token);
        answers.ShouldBeEmpty();
        if (isBack)
        {
            roster.Add(Program(["/bin/true"], name: "tell"));
            roster.Add(Program(["/bin/true"], name: "page"));
        }

        await roster.DrainAsync();
        answers.ShouldHaveSingleItem().Outcome.ShouldBe(outcome);
    }

    [Fact]
    public async Task Start_OfAProgramWhoseDiskHangs_HoldsNoOtherProgramUp()
    {
        using var hanging = new HangingProgram();
        roster.Add(Program([hanging.Path]));
        roster.Add(Program(["/bin/true"], name: "tell"));

        roster.Start(Call(TimeSpan.FromSeconds(20)), stopping.Token);
        hanging.UntilItIsToBegin();
        roster.Start(Call(TimeSpan.FromSeconds(10), "tell"), stopping.Token);
        Until.True(() => !answers.IsEmpty, "an answer");

        answers.ShouldHaveSingleItem().ShouldBe(new HandlerResult("tell", HandlerOutcome.Done, 0, ""));
        hanging.GoOn();
        await roster.DrainAsync();
        answers.Last().ShouldBe(new HandlerResult("fence", HandlerOutcome.Done, 42, ""));
    }

    [Theory]
    [InlineData("/nowhere/fence", "exit status 127: the program, or one that it calls, was not found")]
    [InlineData("/etc/passwd", "exit status 126: the program, or one that it calls, cannot be executed")]
    public async Task Start_OfWhatIsNoProgram_IsFailedAndSaysWhy(string program, string message)
    {
        roster.Add(Program([program]));
        roster.Start(Call(TimeSpan.FromSeconds(10)), stopping.Token);
        await roster.DrainAsync();

        answers.ShouldHaveSingleItem().ShouldBe(new HandlerResult("fence", HandlerOutcome.Failed, 0, message));
    }

    [Theory]
    [InlineData("sleep 20 & echo 42", HandlerOutcome.Done, 42)]
    [InlineData("sleep 20 & printf 42", HandlerOutcome.Done, 42)]
    [InlineData("sleep 20 & exit 3", HandlerOutcome.Failed, 0)]
    public async Task Start_OfAProgramThatLeavesSomethingRunning_IsAnsweredAtItsOwnEnd(
        string script,
        HandlerOutcome outcome,
        ulong result
    )
    {
        roster.Add(Program(["/bin/sh", "-c", script]));
        roster.Start(Call(TimeSpan.FromSeconds(10)), stopping.Token);
        await roster.DrainAsync();

        var answer = answers.ShouldHaveSingleItem();
        answer.Outcome.ShouldBe(outcome);
        answer.Result.ShouldBe(result);
    }

    [Theory]
    [InlineData("sleep 20 & exit 0", HandlerOutcome.Failed, 0)]
    [InlineData("sleep 20 & echo 0", HandlerOutcome.Done, 0)]
    [InlineData("sleep 20 & echo 1", HandlerOutcome.Done, 1)]
    [InlineData("exit 0", HandlerOutcome.Done, 0)]
    public async Task Start_OfAPowerOffsProgramWhoseOutputGoesOn_IsFailedUnlessItHasSaidANumber(
        string script,
        HandlerOutcome outcome,
        ulong result
    )
    {
        roster.Add(Program(["/bin/sh", "-c", script]));
        roster.Start(Call(TimeSpan.FromSeconds(10)) with { Kind = EventKind.PowerOff }, stopping.Token);
        await roster.DrainAsync();

        var answer = answers.ShouldHaveSingleItem();
        answer.Outcome.ShouldBe(outcome);
        answer.Result.ShouldBe(result);
    }

    [Theory]
    [InlineData(ReportOrigin.Drill, 1)]
    [InlineData(ReportOrigin.Device, 0)]
    [InlineData(null, 0)]
    public async Task Start_OfAProgram_TellsItWhetherThisIsADrill(ReportOrigin? origin, ulong reported)
    {
        var report = origin is { } said
            ? new EventReport(
                new ReportId(default, default, said, EventKind.Panic, 7, 3),
                null,
                null,
                new NodeId(2),
                default,
                0,
                default,
                null,
                null
            )
            : null;
        roster.Add(Program(["/bin/sh", "-c", "echo $CLUSTERRAS_DRILL"]));
        roster.Start(Call(TimeSpan.FromSeconds(10)) with { Report = report }, stopping.Token);
        await roster.DrainAsync();

        var answer = answers.ShouldHaveSingleItem();
        (answer.Outcome, answer.Result).ShouldBe((HandlerOutcome.Done, reported));
    }

    [Fact]
    public async Task Start_OfAProgram_LeavesNoPipeOpen()
    {
        roster.Add(Program(["/bin/sh", "-c", TellPipe]));
        roster.Start(Call(TimeSpan.FromSeconds(10)), stopping.Token);
        await roster.DrainAsync();

        IsOpen(answers.ShouldHaveSingleItem().Result).ShouldBeFalse();
    }

    [Fact]
    public async Task Start_OfAProgramThatLeavesSomethingRunning_LetsItSpeakToItsEnd()
    {
        using var folder = new TempFolder();
        var (answered, spoken) = (Path.Combine(folder.Path, "answered"), Path.Combine(folder.Path, "spoken"));

        // More than a pipe holds: it is read, and not only left open.
        var later = $"(until [ -e {answered} ]; do sleep 0.05; done; head -c 200000 /dev/zero && touch {spoken}) & ";
        roster.Add(Program(["/bin/sh", "-c", later + TellPipe]));
        roster.Start(Call(TimeSpan.FromSeconds(10)), stopping.Token);
        await roster.DrainAsync();
        var pipe = answers.ShouldHaveSingleItem().Result;

        // It closes what is held by nobody.
        GC.Collect();
        GC.WaitForPendingFinalizers();
        File.Create(answered).Dispose();

        Until.True(() => File.Exists(spoken), "what is left running has said all");
        Until.True(() => !IsOpen(pipe), "its output is closed");
    }

    [Fact]
    public async Task Drain_WaitsAlsoForCallsThatBeginMeanwhile()
    {
        var (first, second) = (new SlowHandler("first"), new SlowHandler("second"));
        roster.Add(first);
        roster.Add(second);
        roster.Start(Call(TimeSpan.FromSeconds(30), "first"), stopping.Token);
        var answersAtItsEnd = AnswersAtItsEndAsync();

        roster.Start(Call(TimeSpan.FromSeconds(30), "second"), stopping.Token);
        first.End();
        Until.True(() => !answers.IsEmpty, "an answer");
        second.End();

        (await answersAtItsEnd).ShouldBe(2);

        async Task<int> AnswersAtItsEndAsync()
        {
            await roster.DrainAsync();
            return answers.Count;
        }
    }

    public void Dispose() => stopping.Dispose();

    private void Hear(Input input)
    {
        if (input is Input.HandlerAnswered answered)
        {
            answers.Enqueue(answered.Result);
        }
    }

    private static bool IsOpen(ulong pipe)
    {
        pipe.ShouldNotBe(0u);
        return new DirectoryInfo("/proc/self/fd").GetFiles().Any(file => file.LinkTarget == $"pipe:[{pipe}]");
    }

    /// <param name="beginning">Takes place where the program is started.</param>
    private static ExecutableHandler Program(string[] command, Action? beginning = null, string name = "fence") =>
        new(
            new HandlerDeclaration(name, [EventKind.Panic], TimeSpan.FromSeconds(30), true, true, false),
            [.. command],
            _ =>
            {
                beginning?.Invoke();
                return "n2";
            }
        );

    private static HandlerCall Call(TimeSpan deadline, string handler = "fence") =>
        new(new IncidentId(new LogIndex(9)), handler, new NodeId(2), EventKind.Panic, null, deadline, new Term(5));

    private sealed class StandingTime : TimeProvider
    {
        public ConcurrentQueue<TimeSpan> Timers { get; } = new();

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Timers.Enqueue(dueTime);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private sealed class SlowHandler(string name) : IHandler
    {
        private readonly TaskCompletionSource<HandlerResult> end = new();

        public HandlerDeclaration Declaration { get; } =
            new(name, [EventKind.Panic], TimeSpan.FromSeconds(30), true, true, false);

        public void End(HandlerOutcome outcome = HandlerOutcome.Done) =>
            end.SetResult(new HandlerResult(name, outcome, 0, ""));

        public Task<HandlerResult> RunAsync(HandlerCall call, CancellationToken stop) => end.Task;
    }
}
