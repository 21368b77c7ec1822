using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Tests;

/// <summary>Most frames of a simulated life are never bytes: that makes it faster, and nothing else.</summary>
public sealed class PackedFrameTests
{
    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(13)]
    public void Frame_SentInSomeBoot_IsReadAlikeAsBytesAndWithout(ulong seed)
    {
        var (compared, different) = (0, new List<Frame>());
        using var cluster = new Cluster(FaultPlanner.Draw(seed, nodeCount: 5), transcript: null, Compare);

        cluster.Run().ShouldBeNull();
        different.ShouldBeEmpty();
        compared.ShouldBeGreaterThan(1000);

        void Compare(Sighting sighting)
        {
            if (sighting is Sighting.Done { Effect: Effect.Send { Frame: var frame }, Now: var now })
            {
                compared++;
                if (Read(frame, now, asBytes: true) != Read(frame, now, asBytes: false))
                {
                    different.Add(frame);
                }
            }
        }
    }

    private static Frame? Read(Frame frame, Instant now, bool asBytes) =>
        new PackedFrame(frame, now, asBytes).Open(now + TimeSpan.FromMicroseconds(70.3), out _);
}
