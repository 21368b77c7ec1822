using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Codec;
using ClusterRas.Protocol;

namespace ClusterRas.Harness.Agents;

/// <summary>Sends the heartbeats of all synthetic agents, spread over the second, from one thread and socket.</summary>
/// <remarks>Every third heartbeat asks for a reply, so that the servers do their usual work. Nobody reads the replies.</remarks>
public sealed class HeartbeatSender : IDisposable
{
    private const int SlotCount = 100;
    private const int SlotMs = 1000 / SlotCount;

    private readonly ConcurrentDictionary<int, SyntheticAgent>[] slots =
    [
        .. Enumerable.Range(0, SlotCount).Select(_ => new ConcurrentDictionary<int, SyntheticAgent>()),
    ];
    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Thread thread;
    private volatile int slotsSent;
    private volatile bool isStopping;

    public HeartbeatSender()
    {
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        thread = new(Run) { IsBackground = true, Name = "heartbeats" };
        thread.Start();
    }

    /// <summary>Replaces whatever is sent under that node id.</summary>
    public void Start(SyntheticAgent agent) => slots[agent.Node % SlotCount][agent.Node] = agent;

    public void Stop(SyntheticAgent agent) => slots[agent.Node % SlotCount].TryRemove(agent.Node, out _);

    /// <summary>Waits until every agent has sent another heartbeat.</summary>
    public Task RoundAsync()
    {
        var until = slotsSent + SlotCount;
        return new Wait(TimeSpan.FromMinutes(1)).UntilAsync("a round of heartbeats", () =>
            Task.FromResult(slotsSent > until)
        );
    }

    public void Dispose()
    {
        isStopping = true;
        thread.Join();
        socket.Dispose();
    }

    private void Run()
    {
        for (var tick = Environment.TickCount64 / SlotMs; !isStopping; tick++, slotsSent++)
        {
            // After a pause each agent sends one heartbeat, not all that it has missed.
            var now = Environment.TickCount64;
            tick = Math.Max(tick, (now / SlotMs) - SlotCount);
            if (tick * SlotMs > now)
            {
                Thread.Sleep((int)((tick * SlotMs) - now));
            }

            foreach (var (node, agent) in slots[tick % SlotCount])
            {
                Send(agent, (ulong)(tick * SlotMs), wantsReply: ((tick / SlotCount) + node) % 3 == 0);
            }
        }
    }

    private void Send(SyntheticAgent agent, ulong sequence, bool wantsReply)
    {
        Span<byte> bytes = stackalloc byte[AgentHeartbeat.Length];
        foreach (var (server, address) in agent.Servers)
        {
            new AgentHeartbeat(
                new(agent.Node),
                new(agent.Boot),
                new(server),
                Rail: default,
                sequence,
                PanicReportingState.Armed,
                wantsReply
            ).Write(bytes, agent.HeartbeatKey);
            socket.SendTo(bytes, SocketFlags.None, address);
        }
    }
}
