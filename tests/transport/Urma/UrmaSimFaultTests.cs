using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport.Urma;
using ClusterRas.Transport.Urma.Native;

namespace ClusterRas.Transport.Tests;

/// <summary>Faults that the simulated liburma has for the whole process, so nothing runs beside them.</summary>
[Collection(nameof(Alone))]
public sealed class UrmaSimFaultTests : IDisposable
{
    private static readonly Die Die0 = TransportPair.Die0;
    private static readonly JettyId Jetty = new(JettyId.Min);

    [Fact]
    public async Task Import_ThatFails_IsSaidAndTriedAgain()
    {
        await using var pair = new UrmaPair();
        Simulation.Command("import-errno 5");
        await pair.StartAAsync();
        await pair.StartBAsync();

        await pair.AtA.WaitForAsync(new Noted.Closed(pair.ToB(Die0), LinkLoss.Unreachable));
        pair.TransportA.WhyNot(pair.ToB(Die0)).ShouldBe("the peer's jetty cannot be imported (errno 5)");

        Simulation.Command("import-errno 0");
        await pair.OpenAsync();
    }

    [Fact]
    public async Task Import_ThatOutlastsItsPort_KeepsTheContextUntilItsPathIsGone()
    {
        var handles = UrmaHandle.OpenCount;
        var port = OpenPort();
        Simulation.Command("import-held on");
        var import = Task.Run(() => port.TryImport(Simulation.NewEid(), Jetty, out _));
        await Until.SoAsync(() => Simulation.Holds("import-waits"));

        port.Dispose();

        UrmaHandle.OpenCount.ShouldBe(handles + 1);
        Simulation.Command("import-held off");
        (await import).ShouldNotBeNull().Dispose();
        UrmaHandle.OpenCount.ShouldBe(handles);
        port.TryImport(port.Eid, Jetty, out _).ShouldBeNull();
    }

    [Fact]
    public async Task Import_ThatDoesNotReturn_KeepsNoPortFromEnding()
    {
        await using var pair = new UrmaPair();
        var handles = UrmaHandle.OpenCount;
        var lone = pair.NewA();
        Simulation.Command("import-held on");
        await lone.StartAsync(new RecordingSink(), CancellationToken.None);
        await Until.SoAsync(() => Simulation.Holds("import-waits"));

        var end = lone.DisposeAsync().AsTask();

        await Until.SoAsync(() => end.IsCompletedSuccessfully);
        Simulation.Command("import-held off");
        await Until.SoAsync(() => UrmaHandle.OpenCount == handles);
    }

    [Fact]
    public void Path_GivenUpWhileASendNamesIt_StaysUntilThatIsOver()
    {
        using var port = OpenPort();
        var path = port.TryImport(port.Eid, Jetty, out _).ShouldNotBeNull();
        Simulation.Command("late-ms 600000");
        port.Post(port.TakeSlot(), 1, path, this, 0).ShouldBeTrue();

        path.Dispose();

        path.IsClosed.ShouldBeFalse();
        port.Dispose();
        path.IsClosed.ShouldBeTrue();
    }

    [Fact]
    public async Task Queue_ThatRefusesToBeArmed_IsAskedAgain()
    {
        Simulation.Command("rearms-refused 10");

        using var port = OpenPort();

        await Until.SoAsync(() => Simulation.Holds("rearms-taken"));
    }

    // The sender hears of success. A jetty in error takes nothing more, and behind a poisoned piece a lane would wait for ever.
    [Theory]
    [InlineData((int)UrmaStatus.Flushed)]
    [InlineData((int)UrmaStatus.Suspended)]
    [InlineData((int)UrmaStatus.LocalPoison)]
    public async Task Message_ThatOnlyItsReceiverKnowsAsLost_IsALinkThatRestarts(int status)
    {
        await using var pair = new UrmaPair();
        await pair.StartAsync();
        Simulation.Command($"receive-status {status}");

        pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(1));

        await pair.AtB.WaitForLastAsync(pair.ToA(Die0), open: false);
        Simulation.Command("receive-status 0");
        await Until.SoAsync(() =>
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(2)) == SendOutcome.Queued
            && pair.AtB.Frames(pair.ToA(Die0)).Any()
        );
    }

    [Fact]
    public async Task Piece_WithADamagedHeader_IsALinkThatRestarts()
    {
        await using var pair = new UrmaPair();
        await pair.StartAsync();
        Simulation.Command($"damage-over {Packet.Size + SessionOffer.Size}");

        pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(1));

        await Until.SoAsync(() =>
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(2)) == SendOutcome.Queued
            && pair.AtB.Frames(pair.ToA(Die0)).Any()
        );
        pair.AtB.Frames(pair.ToA(Die0)).First().Sequence.ShouldBe(2UL);
    }

    [Fact]
    public async Task Receiver_NotReadyForALittle_LosesNothing()
    {
        await using var pair = new UrmaPair();
        await pair.StartAsync();
        Simulation.Command("not-ready on");

        for (var number = 0; number < 50; number++)
        {
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(number)).ShouldBe(SendOutcome.Queued);
        }

        // Nothing is taken now: what has gone out lies before a receiver that retries are made to, for some seconds.
        pair.AtB.Frames(pair.ToA(Die0)).ShouldBeEmpty();
        Simulation.Command("not-ready off");
        await pair.AtB.WaitForFramesAsync(pair.ToA(Die0), 50);
        pair.AtB.Frames(pair.ToA(Die0))
            .Select(frame => frame.Sequence)
            .ShouldBe(Enumerable.Range(0, 50).Select(number => (ulong)number));
        pair.AtA.SinceOpen(pair.ToB(Die0)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Receiver_NotReadyForLong_IsALinkThatIsLostAndComesBack()
    {
        await using var pair = new UrmaPair();
        await pair.StartAsync();
        Simulation.Command("not-ready on");

        pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(1)).ShouldBe(SendOutcome.Queued);

        await pair.AtA.WaitForLastAsync(pair.ToB(Die0), open: false);
        pair.TransportA.WhyNot(pair.ToB(Die0)).ShouldNotBeNull().ShouldContain("completion status 10");
        Simulation.Command("not-ready off");
        await pair.OpenAsync();
    }

    [Fact]
    public async Task Completions_Late_DelayButLoseNothing()
    {
        const int LateMs = 30;
        await using var pair = new UrmaPair();
        await pair.StartAsync();
        Simulation.Command($"late-ms {LateMs}");
        var started = Stopwatch.GetTimestamp();

        // More than there are send slots, so that late records are waited for.
        for (var number = 0; number < 400; number++)
        {
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(number)).ShouldBe(SendOutcome.Queued);
        }

        await pair.AtB.WaitForFramesAsync(pair.ToA(Die0), 400);
        Stopwatch.GetElapsedTime(started).TotalMilliseconds.ShouldBeGreaterThan(LateMs);
        pair.AtB.Frames(pair.ToA(Die0))
            .Select(frame => frame.Sequence)
            .ShouldBe(Enumerable.Range(0, 400).Select(number => (ulong)number));
        pair.AtA.SinceOpen(pair.ToB(Die0)).ShouldBeEmpty();
    }

    public void Dispose()
    {
        foreach (
            var command in (string[])
                [
                    "import-errno 0",
                    "import-held off",
                    "not-ready off",
                    "late-ms 0",
                    "receive-status 0",
                    "rearms-refused 0",
                    "damage-over 0",
                ]
        )
        {
            Simulation.Command(command);
        }
    }

    private static UrmaPort OpenPort()
    {
        var eid = Simulation.NewEid();
        Simulation.AddDevice(eid);
        UrmaLibrary.TryOpen(Simulation.LibraryPath, out var library, out var reason).ShouldBeTrue(reason);
        return UrmaPort.TryOpen(library, new DeafOwner(), Die0, eid, Jetty, 96, out reason).ShouldNotBeNull(reason);
    }

    private sealed class DeafOwner : IUrmaPortOwner
    {
        public void Arrived(UrmaPort port, int slot, int length, Eid from, uint fromJetty) { }

        public void Sent(UrmaPort port, object owner, uint tag, UrmaStatus status) { }

        public void SlotsFree(UrmaPort port) { }

        public void Tick(UrmaPort port) { }

        public void Lost(UrmaPort port, string reason) { }
    }
}
