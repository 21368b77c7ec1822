using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport.Grpc;

namespace ClusterRas.Transport.Tests;

/// <summary>A second connection beside one that may be dead: which one is used, which one ends.</summary>
public sealed class GrpcRelinkTests
{
    private const int SnapshotBytes = 300_000;

    private static readonly Die Die0 = TransportPair.Die0;
    private static readonly Frame Snapshot = NumberedFrames.Snapshot(
        7,
        [.. Enumerable.Range(1, 5).Select(index => NumberedFrames.LargeEntry(index, SnapshotBytes / 5))]
    );

    // The clock stands still: nothing but a newer connection helps, however slow the machine is.
    private static readonly GrpcTransportOptions OnlyRelinks = new()
    {
        Clock = static () => default,
        FreshFor = TimeSpan.MaxValue,
        // The first connection is A's, also after a slow start: its cable is the one that is frozen or held.
        StandInAfter = TimeSpan.FromHours(1),
        OpenWithin = TimeSpan.FromHours(1),
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Relink_OfASilentlyDeadConnection_CarriesFrames(bool byFirst)
    {
        await using var pair = new GrpcPair { Options = OnlyRelinks };
        await pair.StartAsync();
        var (from, link, at, arriving) = byFirst
            ? (pair.A, pair.ToB(Die0), pair.AtB, pair.ToA(Die0))
            : (pair.B, pair.ToA(Die0), pair.AtA, pair.ToB(Die0));
        from.Send(link, NumberedFrames.Word(1));
        await at.WaitForFramesAsync(arriving, 1);

        pair.CablesToB[0].Freeze();
        from.Send(link, NumberedFrames.Word(2));
        from.Relink(link);
        var number = 2;
        await Until.SoAsync(() =>
        {
            from.Send(link, NumberedFrames.Word(++number));
            return at.Frames(arriving).Count() > 1;
        });

        NeverClosed(pair);
    }

    [Fact]
    public async Task Relink_UnderLoadOfASilentlyDeadConnection_FreesTheQueue()
    {
        await using var pair = new GrpcPair { Options = OnlyRelinks };
        await pair.StartAsync();
        pair.CablesToB[0].Freeze();
        // More than the peer's window: the pump hangs in it.
        pair.A.Send(pair.ToB(Die0), NumberedFrames.LargeAppend(1, 3_000_000));
        var sent = 0;
        while (pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(sent)) == SendOutcome.Queued)
        {
            sent++;
        }

        pair.A.Relink(pair.ToB(Die0));

        await pair.AtB.WaitAsync(_ => pair.AtB.Frames(pair.ToA(Die0)).Any(frame => frame.Sequence == (ulong)sent - 1));
        NeverClosed(pair);
    }

    // On a thin rail the snapshot itself may be why an acknowledgement is late: begun anew each time, it would never arrive.
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Relink_UnderASnapshot_LeavesItItsConnection(bool isFromFirst, bool byFirst)
    {
        await using var pair = new GrpcPair { Options = OnlyRelinks with { BulkStallsAfter = TimeSpan.FromHours(1) } };
        await pair.StartAsync();
        var ends = new[]
        {
            (Node: pair.A, Link: pair.ToB(Die0), Sink: pair.AtA),
            (Node: pair.B, Link: pair.ToA(Die0), Sink: pair.AtB),
        };
        var (from, to, relinks) = (ends[isFromFirst ? 0 : 1], ends[isFromFirst ? 1 : 0], ends[byFirst ? 0 : 1]);
        var old = ends.Select(end => Newest(end.Node, end.Link)!).ToArray();
        var letGo = new TaskCompletionSource();
        var held = pair.CablesToB[0].HoldAfter(100_000, letGo.Task);
        from.Node.Send(from.Link, Snapshot);
        await held;

        // Twice: that the second has replaced the first shows that the old one would have been replaced by now.
        for (var times = 0; times < 2; times++)
        {
            var before = ends.Select(end => Newest(end.Node, end.Link)).ToArray();
            relinks.Node.Relink(relinks.Link);
            await Until.SoAsync(() => !ends.Any(end => before.Contains(Newest(end.Node, end.Link))));

            // Only now, and once: a write to the old one would pass for stuck on a slow machine, and all bytes are counted below.
            Array.ForEach(ends, end => end.Node.Send(end.Link, NumberedFrames.Beat(1)));
            await Until.SoAsync(() => ends.All(end => ((GrpcNode)end.Node).Transport.ConnectionCount(end.Link) <= 2));
        }

        old.ShouldAllBe(connection => !connection.IsOver);
        letGo.SetResult();
        await to.Sink.WaitAsync(_ => to.Sink.Frames(to.Link).Contains(Snapshot));
        (pair.CablesToA[0].CarriedBytes + pair.CablesToB[0].CarriedBytes).ShouldBeLessThan(SnapshotBytes + 50_000);
        NeverClosed(pair);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Relink_UnderASnapshotThatMovesNoMore_SendsItAgain(bool isFromFirst)
    {
        await using var pair = new GrpcPair { Options = OnlyRelinks };
        await pair.StartAsync();
        var held = pair.CablesToB[0]
            .HoldAfter(100_000, Task.Delay(Timeout.Infinite, TestContext.Current.CancellationToken));
        var (from, link, at, arriving) = isFromFirst
            ? (pair.A, pair.ToB(Die0), pair.AtB, pair.ToA(Die0))
            : (pair.B, pair.ToA(Die0), pair.AtA, pair.ToB(Die0));
        from.Send(link, Snapshot);
        await held;
        pair.CablesToB[0].Freeze();

        pair.A.Relink(pair.ToB(Die0));

        await Until.SoAsync(() =>
        {
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Beat(1));
            pair.B.Send(pair.ToA(Die0), NumberedFrames.Beat(1));
            return at.Frames(arriving).Contains(Snapshot);
        });
        NeverClosed(pair);
    }

    [Fact]
    public async Task Relink_WhileTheRailIsDead_GoesOnUntilItLives()
    {
        await using var pair = new GrpcPair
        {
            Options = OnlyRelinks with { OpenWithin = TimeSpan.FromMilliseconds(200) },
        };
        await pair.StartAsync();
        // The first attempts may take longer than that, and leave a link that opens and closes.
        var (atA, atB) = (pair.AtA.All.Length, pair.AtB.All.Length);
        pair.CablesToB[0].Kill();
        pair.A.Relink(pair.ToB(Die0));
        await Until.SoAsync(() => pair.CablesToB[0].Taken >= 3);

        pair.CablesToB[0].Revive();

        var number = 0;
        await Until.SoAsync(() =>
        {
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(++number));
            return pair.AtB.Frames(pair.ToA(Die0)).Any();
        });
        NeverClosed(pair, atA, atB);
    }

    [Fact]
    public async Task Relink_ByBothAtOnce_LeavesOneConnection()
    {
        await using var pair = new GrpcPair { Options = OnlyRelinks };
        await pair.StartAsync();

        for (var times = 0; times < 3; times++)
        {
            var (ofA, ofB) = (Newest(pair.A, pair.ToB(Die0)), Newest(pair.B, pair.ToA(Die0)));
            await Task.WhenAll(
                Task.Run(() => pair.A.Relink(pair.ToB(Die0)), TestContext.Current.CancellationToken),
                Task.Run(() => pair.B.Relink(pair.ToA(Die0)), TestContext.Current.CancellationToken)
            );
            var number = 0;
            await Until.SoAsync(() =>
            {
                pair.A.Send(pair.ToB(Die0), NumberedFrames.Beat(++number));
                pair.B.Send(pair.ToA(Die0), NumberedFrames.Beat(number));
                return Newest(pair.A, pair.ToB(Die0)) != ofA
                    && Newest(pair.B, pair.ToA(Die0)) != ofB
                    && pair.TransportA.ConnectionCount(pair.ToB(Die0)) == 1
                    && pair.TransportB.ConnectionCount(pair.ToA(Die0)) == 1;
            });
        }

        NeverClosed(pair);
    }

    // Without a pause, so that each wish comes while the dialler is still putting away the last one.
    [Fact]
    public async Task Relink_AsSoonAsTheLastOneHasItsConnection_IsNotLost()
    {
        await using var pair = new GrpcPair { Options = OnlyRelinks };
        await pair.StartAsync();
        var link = pair.ToB(Die0);

        await Task.Factory.StartNew(
            () =>
            {
                for (var times = 0; times < 40; times++)
                {
                    var before = Newest(pair.A, link);
                    pair.A.Relink(link);
                    var began = Stopwatch.GetTimestamp();
                    while (Newest(pair.A, link) == before)
                    {
                        Stopwatch.GetElapsedTime(began).ShouldBeLessThan(Until.Patience, "the wish is lost");
                        Thread.Yield();
                    }
                }
            },
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

        NeverClosed(pair);
    }

    private static LinkConnection? Newest(ITransport of, LinkId link) =>
        ((GrpcNode)of).Transport.NewestConnection(link);

    private static void NeverClosed(GrpcPair pair, int afterA = 0, int afterB = 0)
    {
        foreach (
            var (sink, link, after) in new[] { (pair.AtA, pair.ToB(Die0), afterA), (pair.AtB, pair.ToA(Die0), afterB) }
        )
        {
            sink.All.Skip(after)
                .SkipWhile(one => after == 0 && one != new Noted.Opened(link))
                .ShouldNotContain(one => one is Noted.Closed && one.Link == link);
        }
    }
}
