using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Node.Agents;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class AgentProberTests : IDisposable
{
    private static readonly Instant Start = new(1_000_000_000);

    private readonly AgentProber prober = new();
    private readonly List<Socket> sockets = [];

    [Fact]
    public void Probe_TellsAProgramFromAKernelAlone()
    {
        Probe(Listening()).ShouldBe(AgentState.Accepted);
        Probe(Closed()).ShouldBe(AgentState.Refused);
        Probe(Closed(), Listening()).ShouldBe(AgentState.Accepted);
        Probe().ShouldBe(AgentState.Unreachable);
    }

    [Fact]
    public void Probe_WithoutAnAnswer_EndsAtItsTimeout()
    {
        var (dead, half) = (Agent(Dropping()), Agent(Dropping(), Closed()));
        prober.Start(dead, Start);
        prober.Start(half, Start);

        prober.TakeEnded(Start + (IAgentProber.Timeout / 2)).ShouldBeEmpty();

        prober
            .TakeEnded(Start + IAgentProber.Timeout)
            .ShouldBe([new(dead, AgentState.Unreachable, Start), new(half, AgentState.Refused, Start)]);
        prober.TakeEnded(Start + IAgentProber.Timeout).ShouldBeEmpty();
    }

    [Fact]
    public void Answer_ThatCameWhileTheServerWasPaused_IsNoTimeout()
    {
        var agent = Agent(Listening());
        prober.Start(agent, Start);
        using var accepted = sockets[0].Accept();

        prober.TakeEnded(Start + TimeSpan.FromMinutes(1)).ShouldBe([new(agent, AgentState.Accepted, Start)]);
    }

    public void Dispose()
    {
        prober.Dispose();
        sockets.ForEach(socket => socket.Dispose());
    }

    private static WatchedAgent Agent(params HostPort[] addresses) =>
        new(new(40), new(1), Start) { Addresses = [.. addresses] };

    private AgentState Probe(params HostPort[] addresses)
    {
        prober.Start(Agent(addresses), Start);
        List<ProbeResult> ended = [];
        Until.True(() => (ended = prober.TakeEnded(Start)).Count > 0, "the probe has ended");
        return ended.ShouldHaveSingleItem().State;
    }

    private HostPort Closed()
    {
        sockets.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        sockets[^1].Bind(new IPEndPoint(IPAddress.Loopback, 0));
        HostPort.TryParse($"{sockets[^1].LocalEndPoint}", out var address).ShouldBeTrue();
        return address;
    }

    private HostPort Listening()
    {
        var address = Closed();
        sockets[^1].Listen(0);
        return address;
    }

    /// <summary>A listener whose queue is full drops further SYNs, as a dead machine does.</summary>
    private HostPort Dropping()
    {
        var (address, listener) = (Listening(), sockets[^1]);
        sockets.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        sockets[^1].Connect(listener.LocalEndPoint!);
        listener.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead).ShouldBeTrue();
        return address;
    }
}
