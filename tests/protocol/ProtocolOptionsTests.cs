using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>The core's own numbers.</summary>
public class ProtocolOptionsTests
{
    // Whoever reads a map without any has these.
    [Fact]
    public void Defaults_AreThoseOfTheTopologiesTable() =>
        TunedProtocol.Of(TimingProfile.Default.Tuning).ShouldBe(new ProtocolOptions());

    [Fact]
    public void Kernels_SendOverUvb_WhereTheTopologyHasTheirAddresses()
    {
        var topology = new MiniCluster(3).Topology;
        var plain = Topology.Create(topology.Cluster, [.. topology.Nodes.Select(node => node with { Cna = null })]);

        TunedProtocol.Of(topology).UvbEnabled.ShouldBeTrue();
        TunedProtocol.Of(plain).UvbEnabled.ShouldBeFalse();
    }
}
