using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Tests;

/// <summary>All oracles together.</summary>
public sealed class OracleSetTests
{
    // Each life has tens of thousands of such sightings, and each oracle is asked about each. A lambda in See that uses its parameters has its
    // closure allocated before the first line, whether it is reached or not.
    [Fact]
    public void Sighting_ThatConcernsNobody_CostsNoMemory()
    {
        var oracles = OracleSet.Sworn(Trace.Three, new ProtocolOptions());
        var link = new LinkId(Trace.B, new Die(0), TransportKind.Grpc);
        Sighting[] sightings =
        [
            new Sighting.Refused(TimeSpan.FromSeconds(1), Trace.A, link, "damaged"),
            new Sighting.Decided(TimeSpan.FromSeconds(1), Trace.A, new Instant(1), new Effect.Relink(link)),
            new Sighting.Done(TimeSpan.FromSeconds(1), Trace.A, new Instant(1), new Effect.Relink(link)),
        ];
        foreach (var sighting in sightings)
        {
            oracles.See(sighting);
            var before = GC.GetAllocatedBytesForCurrentThread();
            oracles.See(sighting);
            (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBe(0, sighting.ToString());
        }
    }
}
