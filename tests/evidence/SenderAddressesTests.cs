using System.Net;
using System.Net.Sockets;
using ClusterRas.Evidence.FenceKdump;
using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Tests;

public sealed class SenderAddressesTests
{
    private const string Named = """
        { "version": 1, "cluster": "lab", "nodes": [{ "id": 7, "name": "n1", "addresses": ["n1.test"] }] }
        """;

    [Fact]
    public async Task ANodeIsStillRecognized_WhileDnsFails()
    {
        var (address, lookups) = (IPAddress.Parse("192.0.2.1"), 0);
        var senders = new SenderAddresses(_ => ++lookups == 1 ? [address] : throw new SocketException());

        for (var round = 1; round <= 2; round++)
        {
            // Another topology instance forces a lookup.
            var topology = TopologyFile
                .Read(Named, "topology.json")
                .ShouldBeOfType<TopologyReading.Accepted>()
                .Topology;
            (await senders.FindAsync(topology, address, TestContext.Current.CancellationToken)).ShouldBe(new NodeId(7));
            lookups.ShouldBe(round);
        }
    }
}
