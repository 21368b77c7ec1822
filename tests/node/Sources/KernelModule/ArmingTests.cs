using System.Collections.Immutable;
using System.Net;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class ArmingTests
{
    [Theory]
    [InlineData("Ready", "Ready", PanicReportingState.Armed, "")]
    [InlineData("Ready", "Down", PanicReportingState.Degraded, "rail 1: eth1 is down")]
    [InlineData("NoNetpoll", "Ready", PanicReportingState.Armed, "rail 0: eth0 does not support netpoll")]
    [InlineData("Detached", "Ready", PanicReportingState.Degraded, "rail 0: netpoll set-up failed on eth0")]
    [InlineData(
        "Down",
        "SendOnly",
        PanicReportingState.SendOnly,
        "rail 0: eth0 is down; rail 1: eth1 cannot receive in a panic"
    )]
    [InlineData(
        "Detached",
        "Down",
        PanicReportingState.NoNetpoll,
        "rail 0: netpoll set-up failed on eth0; rail 1: eth1 is down"
    )]
    public void State_FollowsTheBestPeerOfEachRail(string rail0, string rail1, PanicReportingState state, string detail)
    {
        string[] links = [rail0, rail1];
        string?[] peers = ["no heartbeat from n2", null];

        var result = ArmingResult.Of(
            from problem in peers
            from rail in links.Index()
            select RailResult.Of(
                new Die(rail.Index),
                $"eth{rail.Index}",
                Enum.Parse<ModuleLinkState>(rail.Item),
                problem,
                new SelfTestVerdict(PanicReportingState.Armed, "")
            )
        );

        result.ShouldBe(new ArmingResult(state, detail));
    }

    [Theory]
    [InlineData(PanicReportingState.Armed, PanicReportingState.Armed)]
    [InlineData(PanicReportingState.Unverified, PanicReportingState.Unverified)]
    [InlineData(PanicReportingState.Degraded, PanicReportingState.SelfTestFailed)]
    [InlineData(PanicReportingState.NoPeers, PanicReportingState.NoPeers)]
    public void IpoibRail_LeavesTheStateToTheEthernetRail(PanicReportingState ethernet, PanicReportingState state)
    {
        var ipoib = RailResult.Unsupported(new Die(1), "ib0 is not an Ethernet interface");

        var result = ArmingResult.Of([ipoib, new(new Die(0), ethernet, "")]);

        result.State.ShouldBe(state);
        result.Detail.ShouldContain("rail 1: ib0");
        ArmingResult.Of([ipoib]).State.ShouldBe(PanicReportingState.NoNetpoll);
    }

    [Theory]
    [InlineData("a", "a", true)]
    [InlineData("a", "ba", true)]
    [InlineData("ba", "ab", true)]
    [InlineData("ba", "a", false)]
    [InlineData("a", "", false)]
    public void Peer_IsAWitnessOnlyIfItHasOurFirstKey(string ours, string theirs, bool isWitness)
    {
        var (self, peer) = (Tracker(0, ours), Tracker(1, theirs));

        self.Note(new NodeId(1), peer.Stamp(new Frame(0, 0, 0, new Message.Heartbeat(default, []))));

        self.CanVerifyUs(new NodeId(1)).ShouldBe(isWitness);

        static PanicReportingTracker Tracker(int node, string keys) =>
            new(new NodeId(node), [.. keys.Select(key => ImmutableArray.Create((byte)key))], () => { });
    }

    [Theory]
    [InlineData(1, PanicReportingState.Armed)]
    [InlineData(2, PanicReportingState.Unknown)]
    public void PeersState_OutlastsARestartOfItsRasd_ButNotAReboot(int boot, PanicReportingState expected)
    {
        var (tracker, peer) = (new PanicReportingTracker(new(0), [], () => { }), new NodeId(1));
        var beat = new Message.Heartbeat(new(new(1), 1), []) { PanicReporting = PanicReportingState.Armed };
        tracker.Note(peer, new Frame(0, 0, 0, beat));

        var bootIdentity = new BootIdentity(new((UInt128)boot), boot);
        tracker.Note(peer, new Frame(0, 0, 0, new Message.Hello(peer, bootIdentity, default, default, "", 7, 0, true)));

        tracker.Status().Nodes[peer].ShouldBe(expected);
    }

    [Fact]
    public void RouteToLoopback_IsFoundAndIsNotEthernet()
    {
        using var routes = new RoutingTable();

        var route = routes.FindRoute(IPAddress.Parse("127.0.0.2"), IPAddress.Loopback).ShouldNotBeNull();

        route.Source.ShouldBe(IPAddress.Loopback);
        routes.FindInterface(route.Interface).ShouldBe(("lo", false));
        routes.FindInterface(int.MaxValue).ShouldBeNull();
    }
}
