using ClusterRas.Local;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Node.Tests;

public sealed class LineLogTests
{
    [Fact]
    public void Log_OnADiskThatWasFull_GoesOnAndTellsHowManyLinesAreMissing()
    {
        using var disk = new Disk { IsFull = true };
        using (var log = new LineLog(new StreamWriter(disk), verbose: false))
        {
            var logger = log.CreateLogger("test");
            Say(logger, "lost");
            disk.Refused.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken).ShouldBeTrue();
            disk.IsFull = false;
            Say(logger, "kept");
        }

        var lines = System.Text.Encoding.UTF8.GetString(disk.ToArray()).Split('\n');
        lines.Length.ShouldBe(4);
        lines[0].Length.ShouldBe(Disk.LastBytes, "what there was room for");
        lines[1].ShouldEndWith(" INFO test: kept");
        lines[2].ShouldEndWith(" WARN log.dropped: 1 lines");
        lines[3].ShouldBeEmpty();
    }

    [Fact]
    public void OutsideText_CannotForgeALineOrSteerATerminal()
    {
        using var output = new StringWriter();
        using (var log = new LineLog(output, verbose: false))
        {
            Say(log.CreateLogger("test"), "a\nb\e[2J\u202eü");
        }

        output.ToString().ShouldEndWith(" INFO test: a b [2J ü\n");
    }

    [Fact]
    public void Log_NamesNodes_AndLeavesOperatorTextAlone()
    {
        using var output = new StringWriter();
        using (var log = new LineLog(output, verbose: false) { Names = new() { Resolve = node => $"db{node.Value}" } })
        {
            var logger = log.CreateLogger("test");
            logger.FrameDropped(
                new Fabric.LinkId(new Fabric.NodeId(3), default, Fabric.TransportKind.Grpc),
                "too long"
            );
            logger.UnmuteAsked("ann", 7, "n1", "ticket #3", 9);
        }

        output.ToString().ShouldContain("A frame on db3/die0/grpc was dropped");
        output.ToString().ShouldContain("ann ended mute 7 for n1: ticket #3 (entry 9)");
    }

    [Fact]
    public void Log_OmitsKestrelsSocketErrors_ButNotItsOtherFailures()
    {
        using var output = new StringWriter();
        using (var log = new LineLog(output, verbose: false))
        {
            var logger = log.CreateLogger("Microsoft.AspNetCore.Server.Kestrel");
            logger.Log(LogLevel.Warning, default, "peer died", new System.Net.Sockets.SocketException(110), (text, _) =>
                text
            );
            logger.Log(LogLevel.Warning, default, "a bug", new InvalidOperationException(), (text, _) => text);
        }

        output.ToString().ShouldNotContain("peer died");
        output.ToString().ShouldContain("a bug");
    }

    private static void Say(ILogger logger, string text) =>
        logger.Log(LogLevel.Information, new EventId(0, "test"), text, null, (output, _) => output);

    private sealed class Disk : MemoryStream
    {
        public const int LastBytes = 7;

        public volatile bool IsFull;

        public ManualResetEventSlim Refused { get; } = new();

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            if (!IsFull)
            {
                base.Write(buffer);
                return;
            }

            base.Write(buffer[..LastBytes]);
            Refused.Set();
            throw new IOException("No space left on device");
        }

        protected override void Dispose(bool disposing)
        {
            Refused.Dispose();
            base.Dispose(disposing);
        }
    }
}
