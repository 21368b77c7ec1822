using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma;

namespace ClusterRas.Transport.Tests;

/// <summary>Whose kernel is heard.</summary>
public sealed class UrmaKernelTests
{
    private static readonly Die Die0 = TransportPair.Die0;

    private readonly ConcurrentQueue<NodeMessage> heard = [];

    [Fact]
    public async Task Panic_OfANodeThatLeavesTheTopology_IsHeard()
    {
        await using var pair = new UrmaPair();
        await using var a = pair.NewA();
        await StartAsync(pair, a);

        a.Follow([], [pair.ToB(Die0)]);

        await SayUntilHeardAsync(pair);
    }

    [Fact]
    public async Task Panic_OfAMemberToWhichNoLinkIsPlanned_IsHeard()
    {
        await using var pair = new UrmaPair();
        await using var a = new UrmaTransport(
            TransportPair.NodeA,
            pair.AddressesOfA.Where(address => address.Link != pair.ToB(Die0)),
            pair.Options
        )
        {
            Members = [.. pair.EidsOfB],
        };
        await StartAsync(pair, a);

        await SayUntilHeardAsync(pair);
    }

    private static NodeMessage Panic(UrmaPair pair) =>
        new(NodeMessageType.Panic, 0x123456, 35_000, 0xdeadbeef, 0, pair.EidsOfB[0]);

    private async Task StartAsync(UrmaPair pair, UrmaTransport a)
    {
        a.NodeMessageHeard = one => heard.Enqueue(one.Message);
        await a.StartAsync(new RecordingSink(), CancellationToken.None);
        await pair.StartBAsync();
    }

    private async Task SayUntilHeardAsync(UrmaPair pair)
    {
        await Until.SoAsync(() => pair.TransportB.Say(pair.ToA(Die0), Panic(pair)));
        await Until.SoAsync(() => !heard.IsEmpty);
        heard.ShouldBe([Panic(pair)]);
    }
}
