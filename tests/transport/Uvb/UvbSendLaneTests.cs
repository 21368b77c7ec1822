using ClusterRas.Transport.Uvb;

namespace ClusterRas.Transport.Tests;

/// <summary>What a lane keeps while its queue never runs dry (S12).</summary>
public sealed class UvbSendLaneTests
{
    [Fact]
    public async Task Lane_ThatIsNeverEmpty_KeepsNothingThatHasLeft()
    {
        await using var pair = new UvbPair();
        await using var transport = pair.NewA();
        using var session = new UvbSession(new UvbLink(transport, pair.AddressesOfA[0], Task.CompletedTask), 1, 1000);
        var lane = session.Sends[0];
        lane.Window = 1;
        var frame = NumberedFrames.LargeAppend(1, 3000);
        var roomMax = 0;

        for (var part = 0; part < 2000; part++)
        {
            while (session.Queue.Counts.Waiting < 4)
            {
                session.Queue.Enqueue(frame).ShouldBe(SendOutcome.Queued);
            }

            lane.NoteSent(lane.Next(4001).Length);
            roomMax = Math.Max(roomMax, lane.GetSpan().Length);
        }

        roomMax.ShouldBeLessThan(64 * 1024);
    }
}
