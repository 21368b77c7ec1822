using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests.KernelLogs;

public sealed class LogFollowerTests
{
    private const string Panic = "Kernel panic - not syncing: ";

    private readonly RecordingSink sink = new();
    private LogFollower follower;

    public LogFollowerTests() => follower = Start();

    [Fact]
    public async Task Lines_AttachOnlyToAnIncident_AndUpdateIt()
    {
        await StepAsync("before");
        sink.Writes.ShouldBeEmpty();
        sink.Open();
        await StepAsync();
        await StepAsync();
        sink.Writes.ShouldHaveSingleItem().Text.ShouldBe("before\n");
        await StepAsync(Panic + "late");
        (sink.Cause, sink.Writes[^1].Text).ShouldBe(("late", $"before\n{Panic}late\n"));
        sink.Writes.ShouldAllBe(write => write.Attachment.IsUnauthenticated);
    }

    [Theory]
    [InlineData("current", "old")]
    [InlineData("rebooted", "")]
    [InlineData("heard again", "")]
    [InlineData("long ago", "")]
    [InlineData("backlog", "")]
    public async Task APanic_IsOnlyTheCauseOfItsOwnIncident(string history, string cause)
    {
        follower.Append(RecordingSink.Victim, Panic + "old", "", isBacklog: history == "backlog");
        sink.UnixMs += history == "long ago" ? 600_000 : 0;
        if (history == "rebooted")
        {
            sink.Boot();
        }
        else if (history == "heard again")
        {
            sink.Open();
            await StepAsync();
            sink.Close(CloseReason.HeardAgain);
        }

        sink.Open();
        await StepAsync("new");
        (sink.Cause, sink.Writes[^1].Incident).ShouldBe((cause, sink.Last.Id));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task TheCrashKernel_DoesNotReplaceTheCause(int linesBeforeTheIncident)
    {
        string[] lines = [$"[  900.000000] {Panic}first", "[    1.000000] quiet boot", $"[    2.000000] {Panic}second"];
        await StepAsync(lines[..linesBeforeTheIncident]);
        sink.Open();
        await StepAsync(lines[linesBeforeTheIncident..]);
        sink.Cause.ShouldBe("first");
    }

    [Fact]
    public async Task AnOrderlyReboot_IsNotBlamedOnAHungTask()
    {
        sink.Open(EventKind.KernelReboot);
        await StepAsync("INFO: task a:1 blocked for more than 120 seconds.");
        sink.Writes.ShouldHaveSingleItem().Attachment.Cause.ShouldBeEmpty();
    }

    [Fact]
    public async Task ARestartedCollector_KeepsTheBetterAttachment()
    {
        sink.Open();
        await StepAsync(Panic + "first");
        sink.UnixMs++;
        follower = Start();
        await StepAsync(new string('x', 500));
        sink.Writes.Count.ShouldBe(2);
    }

    [Theory]
    [InlineData("x", "first", 6)]
    [InlineData("a longer reason than ours", "a longer reason than ours", 4)]
    public async Task LogThatAnotherCollectorReplaces_IsAttachedAgain_IfItWasFuller(
        string other,
        string cause,
        int writes
    )
    {
        sink.Open();
        await StepAsync(Panic + "first");
        var theirs = sink.Writes[^1].Attachment with { Collector = new(2) };
        await sink.AttachLogAsync(
            sink.Last.Id,
            theirs,
            $"{Panic}{other}\n",
            KernelLogClassifier.BuiltIn,
            TestContext.Current.CancellationToken
        );

        await StepAsync();
        await StepAsync();

        (sink.Cause, sink.Writes.Count).ShouldBe((cause, writes));
    }

    [Fact]
    public async Task AChattyConsole_IsBoundedInSizeAndUpdates_AndStillGivesItsPanic()
    {
        var noise = Enumerable.Repeat(new string('é', 500), 200).ToArray();
        await StepAsync([.. noise, "last before"]);
        sink.Open();
        for (var step = 0; step < 1000; step++)
        {
            await StepAsync(noise[0]);
        }

        await StepAsync(Panic + "at last");
        sink.Cause.ShouldBe("at last");
        sink.Writes.Count.ShouldBeLessThan(60);
        sink.Writes[^1].Text.ShouldMatch(@"last before\n\*\* \d+ lines omitted");
        Encoding.UTF8.GetByteCount(sink.Writes[^1].Text).ShouldBeInRange(200_000, Attachment.MaxTextBytes);
    }

    [Fact]
    public void ATail_HoldsTheNewestLines_WhileItsLimitChanges()
    {
        var (random, tail, all) = (new Random(1), new LogTail(), new List<string>());
        for (var count = 0; count < 3000; count++)
        {
            all.Add(count + new string('é', random.Next(200)));
            tail.Add(all[^1], count, limit: random.Next(10) == 0 ? random.Next(3000) : 3000);
            tail.Dropped.ShouldBeLessThan(all.Count);
            tail.From(0).Select(line => line.Text).ShouldBe(all[(int)tail.Dropped..]);
        }
    }

    [Theory]
    [InlineData(Panic + "real", null, true)]
    [InlineData(Panic + "real", CloseReason.Rebooted, true)]
    [InlineData(Panic + "forged", CloseReason.HeardAgain, false)]
    [InlineData("<8>[    5.000000] " + Panic + "from user space", null, false)]
    [InlineData("watchdog: BUG: soft lockup - CPU#0 stuck for 22s! [spin:7]", null, false)]
    public async Task PanicOnNetconsole_IsAnUnauthenticatedPanic_IfTheNodeStopsAnswering(
        string line,
        CloseReason? closed,
        bool expected
    )
    {
        follower = Netconsole();
        await StepAsync(line);
        sink.Open();
        await StepAsync();
        if (closed is { } reason)
        {
            sink.Close(reason);
        }

        (sink.Last.IsUnauthenticatedPanic(), sink.Last.Kind).ShouldBe((expected, EventKind.Silent));
        sink.Writes.ShouldAllBe(write => write.Attachment.IsUnauthenticated);
    }

    [Fact]
    public async Task PanicOnNetconsole_FitsInItsTail_AtTheLargestSite()
    {
        follower = Netconsole();
        for (var agent = 100; agent < 20_100; agent++)
        {
            follower.Append(new(agent), "", "");
        }

        await StepAsync([Panic + "at scale", .. Enumerable.Repeat(new string('x', 80), 100)]);
        sink.Open();
        await StepAsync();

        sink.Cause.ShouldBe("at scale");
    }

    private LogFollower Netconsole() =>
        new(sink, KernelLogClassifier.BuiltIn, AttachmentTypes.KernelLog, AttachmentSources.Netconsole, sink)
        {
            MarksPanics = true,
            TailBytesMin = 16 * 1024,
        };

    private LogFollower Start()
    {
        var started = new LogFollower(
            sink,
            KernelLogClassifier.BuiltIn,
            AttachmentTypes.Console,
            AttachmentSources.Conman,
            sink
        );
        started.Observe(default, sink.State);
        return started;
    }

    private Task StepAsync(params string[] lines)
    {
        follower.Observe(default, sink.State);
        Array.ForEach(lines, line => follower.Append(RecordingSink.Victim, line, "ttyS0"));
        sink.UnixMs += 2000;
        return follower.PublishAsync(TestContext.Current.CancellationToken);
    }
}
