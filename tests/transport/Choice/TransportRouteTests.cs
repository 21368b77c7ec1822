using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Tests;

/// <summary>What a link makes of doubts, and of a refusal on its last wire while a native one is open.</summary>
public sealed class TransportRouteTests
{
    private const int Native = 0;
    private const int Last = 1;

    private static readonly LinkId Link = new(new NodeId(1), new Die(0), TransportKind.Grpc);
    private static readonly Noted Opened = new Noted.Opened(Link);
    private static readonly Noted Refused = new Noted.Closed(Link, LinkLoss.Refused);

    private readonly RecordingSink sink = new();
    private readonly TransportRoute route = new(Link, 2);

    [Fact]
    public void Transports_AllInDoubt_TakeTurns()
    {
        Open(Native, Last);
        var used = new List<int>();

        for (var second = 0; second < 4; second++)
        {
            var now = Instant.Zero + TimeSpan.FromSeconds(second);
            route.Doubt(now + TimeSpan.FromSeconds(5));
            used.Add(route.InUse(now));
        }

        used.ShouldBe([Last, Native, Last, Native]);
    }

    [Fact]
    public async Task Refusal_WhereAnAgentHasListened_EndsTheLinkAtOnce()
    {
        Open(Native, Last);
        Close(Last, LinkLoss.Closed).ShouldBeEmpty();

        Close(Last, LinkLoss.Refused).ShouldBe([Native]);

        await route.ArrivedAsync(Native, NumberedFrames.EmptyAppend(1), sink, TestContext.Current.CancellationToken);
        sink.All.ShouldBe([Opened, Refused]);
    }

    [Fact]
    public async Task Refusal_OfAFirewall_EndsTheNativeTransportOnlyOnce()
    {
        Open(Native, Last);
        Close(Last, LinkLoss.Refused);
        Close(Native, LinkLoss.Closed);
        Open(Native);

        Close(Last, LinkLoss.Unreachable).ShouldBeEmpty();
        Close(Last, LinkLoss.Refused).ShouldBeEmpty();

        var frame = NumberedFrames.EmptyAppend(1);
        await route.ArrivedAsync(Native, frame, sink, TestContext.Current.CancellationToken);
        sink.All.ShouldBe([Opened, Refused, Refused, Opened, new Noted.Arrived(Link, frame)]);
    }

    [Theory]
    [InlineData(LinkLoss.Refused, LinkLoss.Refused)]
    [InlineData(LinkLoss.Unreachable, LinkLoss.Closed)]
    public void Native_EndedBeforeTheLastTransportOpened_IsReportedWithARefusalThatStands(
        LinkLoss saidLast,
        LinkLoss reported
    )
    {
        Close(Last, LinkLoss.Refused);
        Open(Native);
        Close(Last, saidLast);

        Close(Native, LinkLoss.Closed);

        sink.All.ShouldBe([Refused, Opened, new Noted.Closed(Link, reported)]);
    }

    [Fact]
    public void Native_GivenUpAndEndedBehindTheNextAgent_IsNoEndOfTheLink()
    {
        Open(Native, Last);
        Close(Last, LinkLoss.Refused);
        Open(Last);

        Close(Native, LinkLoss.Closed);

        sink.All.ShouldBe([Opened, Refused, Opened]);
    }

    private void Open(params int[] places) => Array.ForEach(places, place => route.Opened(place, sink, Instant.Zero));

    private int[] Close(int place, LinkLoss loss)
    {
        route.Closed(place, loss, sink, Instant.Zero);
        return route.GiveUpIfRefused(sink);
    }
}
