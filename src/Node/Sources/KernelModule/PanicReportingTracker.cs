using System.Collections.Concurrent;
using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Node.Collectors.KernelLogs;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Exchanges arming states and key ids with peers in heartbeats, and counts datagrams. Thread-safe.</summary>
/// <param name="changed">Called when a state changes.</param>
internal sealed class PanicReportingTracker(NodeId self, ImmutableArray<ImmutableArray<byte>> keys, Action changed)
{
    private readonly ulong keyIds = keys.Reverse().Aggregate(0UL, (ids, key) => (ids << 32) | BootKey.IdOf(key));
    private readonly Action onChange = changed;
    private readonly ConcurrentDictionary<NodeId, Peer> peers = [];
    private volatile ImmutableDictionary<NodeId, PanicReportingState> agents = [];
    private volatile ImmutableDictionary<NodeId, AgentFaults> agentFaults = [];
    private volatile ImmutableDictionary<NodeId, CapturePaths> agentPaths = [];
    private volatile ArmingResult local = new(PanicReportingState.Disabled, "");
    private volatile ArmingResult? sentry;
    private ImmutableSortedDictionary<string, long> datagrams = DatagramResult.All.ToImmutableSortedDictionary(
        result => result,
        _ => 0L,
        StringComparer.Ordinal
    );

    /// <summary>The state of this node's kernel module.</summary>
    public ArmingResult Local
    {
        get => local;
        set
        {
            local = value;
            onChange();
        }
    }

    /// <summary>This node's state: that of sysSentry's drivers if it has them and the module is not in use.</summary>
    public ArmingResult Shown =>
        (local, sentry) switch
        {
            ({ State: PanicReportingState.Disabled }, { } drivers) => drivers,
            ({ State: PanicReportingState.ModuleMissing }, { } drivers) => drivers,
            var (module, _) => module,
        };

    /// <summary>The last state heard from each agent.</summary>
    public ImmutableDictionary<NodeId, PanicReportingState> Agents
    {
        get => agents;
        set => agents = value;
    }

    /// <summary>The faults in the same heartbeats.</summary>
    public ImmutableDictionary<NodeId, AgentFaults> AgentFaults
    {
        get => agentFaults;
        set => agentFaults = value;
    }

    /// <summary>The capture paths in the same heartbeats.</summary>
    public ImmutableDictionary<NodeId, CapturePaths> AgentPaths
    {
        get => agentPaths;
        set => agentPaths = value;
    }

    /// <summary>What this node has besides the module.</summary>
    public CaptureState Capture { get; } = new(changed);

    /// <summary>Whose netconsole this node receives.</summary>
    public NetconsoleMarkers Markers { get; } = new(TimeProvider.System);

    /// <summary>Everything that operators see.</summary>
    public PanicReportingStatus Status()
    {
        var own = Shown;
        var nodes = peers.ToImmutableDictionary(peer => peer.Key, peer => peer.Value.State);
        var selfTests = peers
            .Select(peer => (peer.Key, UnixMs: peer.Value.SelfTestUnixSeconds * 1000L))
            .Append((Key: self, UnixMs: own.SelfTestUnixMs))
            .Where(test => test.UnixMs > 0);
        return new PanicReportingStatus(nodes.SetItem(self, own.State), own.Detail, datagrams)
        {
            Agents = agents,
            AgentFaults = agentFaults,
            Paths = peers
                .ToImmutableDictionary(peer => peer.Key, peer => peer.Value.Paths)
                .SetItem(self, Capture.Paths),
            AgentPaths = agentPaths,
            OnSentryDrivers =
            [
                .. peers.Where(peer => peer.Value.UsesSentryDrivers).Select(peer => peer.Key),
                .. own.IsOfSentryDrivers ? [self] : Array.Empty<NodeId>(),
            ],
            SelfTestUnixMs = selfTests.ToImmutableDictionary(test => test.Key, test => test.UnixMs),
        };
    }

    /// <summary>Sets the state of sysSentry's drivers on this node.</summary>
    public void SetSentryDrivers(ArmingResult state)
    {
        state = state with { IsOfSentryDrivers = true };
        if (state != sentry)
        {
            sentry = state;
            onChange();
        }
    }

    /// <summary>Counts a datagram under one of <see cref="DatagramResult"/>.</summary>
    public void Count(string result) =>
        ImmutableInterlocked.Update(ref datagrams, counts => counts.SetItem(result, counts[result] + 1));

    /// <summary>The peer has the cluster key from which this node's kernel key is derived.</summary>
    public bool CanVerifyUs(NodeId node) =>
        peers.TryGetValue(node, out var peer)
        && ((uint)peer.KeyIds == (uint)keyIds || peer.KeyIds >> 32 == (uint)keyIds);

    /// <summary>The ids of a node's cluster keys; null: not heard in its current boot.</summary>
    public ulong? KeyIdsOf(NodeId node) =>
        node == self ? keyIds
        : peers.TryGetValue(node, out var peer) && peer.State != PanicReportingState.Unknown ? peer.KeyIds
        : null;

    /// <summary>The boot in the peer's last heartbeat; null: none was heard.</summary>
    public BootId? LastBootOf(NodeId node) => peers.TryGetValue(node, out var peer) ? peer.Boot : null;

    /// <summary>Adds this node's state to an outgoing heartbeat.</summary>
    public Frame Stamp(Frame frame) =>
        frame.Message is Message.Heartbeat beat && Shown is var own
            ? frame with
            {
                Message = beat with
                {
                    PanicReporting = own.State,
                    UsesSentryDrivers = own.IsOfSentryDrivers,
                    CapturePaths = Capture.Paths,
                    NetconsoleHeard = Markers.HasAny ? NetconsoleHeard() : 0,
                    KeyIds = keyIds,
                    SelfTestUnixSeconds = (uint)(own.SelfTestUnixMs / 1000),
                },
            }
            : frame;

    /// <summary>Reads a peer's state from an incoming heartbeat.</summary>
    public void Note(NodeId node, Frame frame)
    {
        // A new boot joins before its first heartbeat, and what the last boot had armed is gone.
        if (frame.Message is Message.Hello hello && peers.TryGetValue(node, out var old) && old.Boot != hello.Boot.Id)
        {
            peers[node] = old with
            {
                State = PanicReportingState.Unknown,
                SelfTestUnixSeconds = 0,
                Paths = CapturePaths.None,
            };
            onChange();
        }

        if (node == self || frame.Message is not Message.Heartbeat beat)
        {
            return;
        }

        if ((beat.NetconsoleHeard & BitOf(self)) != 0)
        {
            Capture.NoteNetconsoleHeard(MonotonicClock.Now.Nanoseconds / 1_000_000);
        }

        var heard = new Peer(
            beat.PanicReporting,
            beat.KeyIds,
            beat.Boot.Id,
            beat.SelfTestUnixSeconds,
            beat.UsesSentryDrivers,
            beat.CapturePaths
        );
        if (!peers.TryGetValue(node, out var known) || known != heard)
        {
            peers[node] = heard;
            onChange();
        }
    }

    private static uint BitOf(NodeId member) => 1u << member.Value;

    private uint NetconsoleHeard() =>
        peers.Where(peer => Markers.Has(peer.Key, peer.Value.Boot)).Aggregate(0u, (all, peer) => all | BitOf(peer.Key));

    private readonly record struct Peer(
        PanicReportingState State,
        ulong KeyIds,
        BootId Boot,
        uint SelfTestUnixSeconds,
        bool UsesSentryDrivers,
        CapturePaths Paths
    );
}
