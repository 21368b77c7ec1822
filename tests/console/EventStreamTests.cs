using System.IO.Pipelines;
using System.Text;
using ClusterRas.Console.Stream;
using ClusterRas.Console.View;
using ClusterRas.Protocol;

namespace ClusterRas.Console.Tests;

public sealed class EventStreamTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Known known = new();
    private TaskCompletionSource changed = new();
    private int reads;
    private volatile bool isHung;

    [Fact]
    public void LatestValues_GiveWhoeverHasSeenANumberEachLaterPartOnce_InItsNewestForm()
    {
        var latest = new LatestValues();
        latest.Put("a", [1]);
        latest.Put("b", [2]);
        var seen = latest.Sequence;
        latest.Put("c", [3]);
        latest.Put("a", [4]);
        latest.Put("a", [5]);
        latest.Put("b", [2]);

        latest.After(seen).Select(part => (part.Name, part.Json.ToArray()[0])).ShouldBe([("c", 3), ("a", 5)]);
        latest.After(0).Count.ShouldBe(3);
        latest.After(latest.Sequence).ShouldBeEmpty();
    }

    [Fact]
    public void LatestValues_DoNotGrowWithTheNumberOfChanges()
    {
        var latest = new LatestValues();
        for (var at = 0; at < 100_000; at++)
        {
            latest.Put("links", BitConverter.GetBytes(at));
        }

        latest.After(0).Count.ShouldBe(1);
    }

    [Fact]
    public async Task Stream_BeginsWithAWholePicture_GoesOnWithChanges_AndResumesById()
    {
        await using var feed = NewFeed();
        using var gone = new CancellationTokenSource();
        var (reader, writing) = Begin(feed, null, gone.Token);
        var first = await ReadUntilAsync(reader, text => text.Contains("event: age", StringComparison.Ordinal));
        first.ShouldContain("event: reset");
        foreach (var name in new[] { "overview", "links", "elections", "topology" })
        {
            first.ShouldContain($"event: {name}\n");
        }

        known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));
        Change();
        var second = await ReadUntilAsync(reader, text =>
            text.Contains("\"openIncidents\":1", StringComparison.Ordinal)
        );
        second.ShouldNotContain("event: topology\n");
        var id = second.Split('\n').Last(line => line.StartsWith("id: ", StringComparison.Ordinal))[4..];
        await gone.CancelAsync();
        await writing.ShouldThrowAsync<OperationCanceledException>();

        using var goneToo = new CancellationTokenSource();
        var (resumed, _) = Begin(feed, id, goneToo.Token);
        var third = await ReadUntilAsync(resumed, text => text.Contains("event: age", StringComparison.Ordinal));
        third.ShouldNotContain("event: reset");
        third.ShouldNotContain("event: topology\n");
        third.ShouldNotContain("event: elections\n");
        await goneToo.CancelAsync();
    }

    [Fact]
    public async Task Stream_OfAnotherProcess_IsAWholePictureAgain()
    {
        await using var feed = NewFeed();
        using var gone = new CancellationTokenSource();
        var (reader, _) = Begin(feed, "ffffffffffff:3", gone.Token);
        var first = await ReadUntilAsync(reader, text => text.Contains("event: age", StringComparison.Ordinal));
        first.ShouldContain("event: reset");
        await gone.CancelAsync();
    }

    [Fact]
    public async Task SlowReader_HoldsUpNobody_AndIsGivenTheNewestTruth()
    {
        await using var feed = NewFeed();
        using var gone = new CancellationTokenSource();
        // It takes nothing: its pipe is full at once.
        var (slow, _) = Begin(feed, null, gone.Token, pauseAt: 64);
        var (quick, _) = Begin(feed, null, gone.Token);
        await ReadUntilAsync(quick, text => text.Contains("event: age", StringComparison.Ordinal));

        known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));
        Change();

        foreach (var reader in new[] { quick, slow })
        {
            await ReadUntilAsync(reader, text => text.Contains("\"openIncidents\":1", StringComparison.Ordinal));
        }

        await gone.CancelAsync();
    }

    [Fact]
    public async Task Stream_EndsAfterOnePictureIfAsked_AndWhenTheNodeNoLongerGivesItsStatus()
    {
        await using var feed = NewFeed();
        using var once = new MemoryStream();
        await new EventStream(feed, TimeProvider.System) { IsOnce = true }
            .WriteAsync(once, null, CancellationToken.None)
            .WaitAsync(Patience);
        Encoding.UTF8.GetString(once.ToArray()).ShouldContain("event: age");

        var (reader, writing) = Begin(feed, null, CancellationToken.None);
        await ReadUntilAsync(reader, text => text.Contains("event: age", StringComparison.Ordinal));
        isHung = true;

        await writing.WaitAsync(Patience);
        feed.IsStuck.ShouldBeTrue();
    }

    [Fact]
    public async Task NobodyLooks_NothingIsRead()
    {
        await using var feed = NewFeed();
        var one = await feed.WatchAsync(CancellationToken.None);
        var other = await feed.WatchAsync(CancellationToken.None);
        one.Dispose();
        one.Dispose();
        feed.Running.IsCompleted.ShouldBeFalse();
        other.Dispose();
        await feed.Running.WaitAsync(Patience);

        var before = reads;
        using var again = await feed.WatchAsync(CancellationToken.None);
        reads.ShouldBeGreaterThan(before);
    }

    [Fact]
    public async Task FeedThatCannotRead_SaysSoToWhoeverAsks()
    {
        await using var feed = new ConsoleFeed(
            new ConsoleSource(() => throw new InvalidOperationException("gone"), () => changed.Task, "1"),
            new Moments(TimeProvider.System),
            TimeProvider.System
        );
        await Should.ThrowAsync<InvalidOperationException>(() => feed.WatchAsync(CancellationToken.None));
    }

    private static async Task<string> ReadUntilAsync(PipeReader reader, Func<string, bool> isEnough)
    {
        using var late = new CancellationTokenSource(Patience);
        var text = new StringBuilder();
        while (!isEnough(text.ToString()))
        {
            var read = await reader.ReadAsync(late.Token);
            foreach (var piece in read.Buffer)
            {
                text.Append(Encoding.UTF8.GetString(piece.Span));
            }

            reader.AdvanceTo(read.Buffer.End);
        }

        return text.ToString();
    }

    private static (PipeReader Reader, Task Writing) Begin(
        ConsoleFeed feed,
        string? last,
        CancellationToken gone,
        long pauseAt = 1 << 20
    )
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: pauseAt, resumeWriterThreshold: pauseAt / 2));
        return (pipe.Reader, new EventStream(feed, TimeProvider.System).WriteAsync(pipe.Writer.AsStream(), last, gone));
    }

    private void Change()
    {
        var waiting = changed;
        changed = new TaskCompletionSource();
        waiting.TrySetResult();
    }

    private ConsoleFeed NewFeed() =>
        new(
            new ConsoleSource(
                () =>
                {
                    Interlocked.Increment(ref reads);
                    return isHung ? new TaskCompletionSource<NodeStatus>().Task : Task.FromResult(known.Status());
                },
                () => changed.Task,
                "1"
            ),
            new Moments(TimeProvider.System),
            TimeProvider.System
        );
}
