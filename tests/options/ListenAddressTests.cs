using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Options.Tests;

public sealed class ListenAddressTests
{
    [Theory]
    [InlineData("fd00::1 10.0.0.1", "peer", "10.0.0.1")]
    [InlineData("10.0.0.1 fd00::1", "fd00::2", "fd00::1")]
    [InlineData("127.0.1.1 fe80::1 10.0.0.1", "peer", "10.0.0.1")]
    [InlineData("127.0.1.1", "peer", "10.0.9.1")]
    [InlineData("127.0.1.1", "127.0.1.2", "127.0.1.1")]
    public void OwnName_BecomesTheAddressThatPeersCanReach(string records, string peer, string expected)
    {
        ListenAddress.Resolve(At("own"), [At(peer)], new Network(records), out var local).ShouldBeNull();
        local.ShouldBe(At(expected));
    }

    [Theory]
    [InlineData("own", "", "does not resolve")]
    [InlineData("own", "10.0.0.7", "resolves to 10.0.0.7")]
    [InlineData("own", "fe80::1", "link-local")]
    [InlineData("fe80::1", "", "link-local")]
    [InlineData("own", "127.0.1.1", "no route to a peer")]
    public void UnusableAddress_IsExplained(string address, string records, string cause) =>
        ListenAddress
            .Resolve(At(address), [At("unknown")], new Network(records), out _)
            .ShouldNotBeNull()
            .ShouldContain(cause);

    [Fact]
    public void Localhost_ResolvesWithTheSystemResolver()
    {
        ListenAddress
            .Resolve(null, new TopologyNode(default, "n1", null, []), 0, At("LocalHost."), out var local)
            .ShouldBeNull();
        local.ShouldBe(At("127.0.0.1"));
    }

    private static HostPort At(string text)
    {
        HostPort.TryParse(text, 7400, out var address).ShouldBeTrue();
        return address;
    }

    private sealed class Network(string records) : IHostNetwork
    {
        public IPAddress[] Resolve(string name) =>
            name switch
            {
                "own" => [.. records.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse)],
                "peer" => [IPAddress.Parse("10.0.9.2")],
                _ => [],
            };

        public bool IsLocal(IPAddress address) => address.GetAddressBytes()[^1] == 1;

        public IPAddress SourceFor(IPAddress peer) => IPAddress.Parse("10.0.9.1");
    }
}
