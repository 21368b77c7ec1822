using System.Collections.Immutable;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>An agent, as its local sources see it.</summary>
internal sealed class AgentNode(
    CurrentSession session,
    ServerNames names,
    AgentRails rails,
    ServerContact contact,
    ServerClient servers,
    HeartbeatSender heartbeats
) : ILocalNode
{
    private static readonly TimeSpan ShutdownCheckEvery = TimeSpan.FromMilliseconds(100);

    // A refused description counts too, so that it is not sent again every second.
    private (V1.AgentHistory? After, BootDetails? Details) described;

    public BlockingTimeouts Windows => session.Last?.Windows ?? default;

    public ArmingResult PanicReporting
    {
        get => heartbeats.PanicReporting;
        set => heartbeats.PanicReporting = value;
    }

    public CaptureState Capture => heartbeats.Capture;

    public static V1.BootDetails WireOf(BootDetails details, long uptimeMs) =>
        BootEntries.Write(details with { AgentVersion = RasdHost.Version }, uptimeMs);

    public async Task<IArmingView> ReadArmingAsync(CancellationToken stop) =>
        new ArmingView(await session.WaitAsync(stop), rails.All, names, contact);

    public async Task WhenNobodyCanAckAsync(CancellationToken stop)
    {
        while (contact.CanAck)
        {
            await Task.Delay(ShutdownCheckEvery, stop);
        }
    }

    public async Task<(NodeId Node, BootId Boot, BootDetails? Recorded)> ReadBootAsync(CancellationToken stop)
    {
        var joined = await session.WaitAsync(stop);
        var history = session.History;
        var recorded = ReferenceEquals(described.After, history) ? described.Details : RecordedIn(history);
        return (joined.Node, joined.Boot.Id, recorded);
    }

    public async Task<string> RequestAsync(Func<EntryPayload> create, CancellationToken stop)
    {
        var refusal = "";
        EntryPayload? request = null;
        try
        {
            await servers.CallAsync((client, call) => Send(client, request = create(), call), stop);
        }
        catch (RpcException error)
        {
            refusal = error.Status.Detail.Length > 0 ? error.Status.Detail : error.StatusCode.ToString();
        }

        if (request is EntryPayload.BootDescribed boot)
        {
            described = (session.History, boot.Details);
        }

        return refusal;
    }

    /// <summary>Null also if the log has another version than this program's.</summary>
    private static BootDetails? RecordedIn(V1.AgentHistory? history) =>
        history?.Details is { } wire && wire.AgentVersion == RasdHost.Version
            ? new(wire.Kernel, wire.Taint, wire.Model, wire.Firmware) { SystemUuid = wire.SystemUuid }
            : null;

    private static AsyncUnaryCall<V1.AgentDone> Send(
        V1.Agents.AgentsClient client,
        EntryPayload request,
        CallOptions call
    ) =>
        request switch
        {
            EntryPayload.BootDescribed boot => client.DescribeBootAsync(WireOf(boot.Details, boot.UptimeMs), call),
            EntryPayload.Opened { IsFoundAtBoot: true } end => client.RecordUncleanEndAsync(
                new() { Ended = AgentHistoryView.WireOf(end.Boot), AgeMs = (ulong)end.AgeMs },
                call
            ),
            _ => throw new ArgumentException("An agent cannot request this.", nameof(request)),
        };

    /// <summary>An agent's kernel reports to the servers' agent port.</summary>
    private sealed class ArmingView(AgentSession session, Rail[] rails, ServerNames names, ServerContact contact)
        : IArmingView
    {
        public Instant At { get; } = MonotonicClock.Now;

        public NodeId Node => session.Node;

        public BootIdentity Boot => session.Boot;

        public byte[] Key => session.Reply.KernelKey.ToByteArray();

        public BlockingTimeouts Windows => session.Windows;

        public ImmutableArray<HostPort> Listening { get; } = [.. rails.Select(static rail => rail.Address)];

        public IEnumerable<TopologyNode> Peers =>
            session.Servers.Select(server =>
                TopologyNode.OfAgent(server.Id, server.Name, server.Dies.Take(rails.Length).Select(AgentPortOf))
            );

        public NodeId? Master => contact.Master;

        public bool SpreadsTargets => session.Servers.Length * rails.Length > ModuleConfig.TargetsMax;

        // An agent does not know who votes, and any server takes its reports.
        public bool IsVoter(NodeId peer) => true;

        public string? WhyNoWitness(TopologyNode peer, Die rail) =>
            contact.IsHeard(peer.Id, rail) ? null : $"no heartbeat reply from {peer.Name}";

        public bool CanAckReboot(bool isStopping) => contact.CanAck;

        /// <summary>The address that heartbeats go to, which keeps its next hop in the neighbour cache.</summary>
        private HostPort AgentPortOf(TopologyDie die) =>
            HostPort.TryParse(
                names.Of(die.Grpc, rails[die.Die.Value].Ip)?.ToString() ?? die.Grpc.Host,
                (int)session.Reply.AgentPort,
                out var address
            )
                ? address
                : die.Grpc;
    }
}
