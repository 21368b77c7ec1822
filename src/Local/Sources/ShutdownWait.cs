using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources;

/// <summary>Limits a shutdown's wait for its ack: one window for logind and the module together, and none if nobody can ack. Thread-safe.</summary>
public sealed class ShutdownWait
{
    private ImmutableHashSet<NodeId> stopped = [];
    private ImmutableHashSet<LinkId> connected = [];
    private volatile LogindDelay? delay;

    /// <summary>The delay of the shutdown in progress; null: logind has announced none.</summary>
    public LogindDelay? Delay
    {
        get => delay;
        set => delay = value;
    }

    /// <summary>Takes the core's facts. A host that refused connections stays known as stopped when it then powers off.</summary>
    public void Note(DiagnosticEvent diagnostic)
    {
        switch (diagnostic)
        {
            case DiagnosticEvent.HealthChanged { Health: NodeHealth.AgentDown } change:
                ImmutableInterlocked.Update(ref stopped, nodes => nodes.Add(change.Node));
                break;
            case DiagnosticEvent.HealthChanged { Health: NodeHealth.Up or NodeHealth.Degraded } change:
                ImmutableInterlocked.Update(ref stopped, nodes => nodes.Remove(change.Node));
                break;
            case DiagnosticEvent.LinkUp up:
                ImmutableInterlocked.Update(ref connected, links => links.Add(up.Link));
                break;
            case DiagnosticEvent.LinkDown down:
                ImmutableInterlocked.Update(ref connected, links => links.Remove(down.Link));
                break;
            default:
                break;
        }
    }

    /// <summary>So many peers have shut down that the rest cannot commit. An election or a partition alone is not that.</summary>
    public bool HasLostQuorum(NodeStatus status) => !CanCommit(status, Gone(status));

    /// <summary>The same for the kernel, which also needs a peer to report to.</summary>
    /// <param name="isStopping">rasd is stopping, so it does not count, and neither does a peer that it has no link to.</param>
    public bool CanAckKernel(NodeStatus status, bool isStopping)
    {
        var nodes = status.TopologyStatus.Topology.Nodes.Select(node => node.Id).ToList();
        var gone = Gone(status);
        if (isStopping)
        {
            gone.UnionWith(nodes.Except(connected.Select(link => link.Peer)));
        }

        return CanCommit(status, gone) && nodes.Exists(node => node != status.Node && !gone.Contains(node));
    }

    // On etcd any one node can commit.
    private static bool CanCommit(NodeStatus status, HashSet<NodeId> gone) =>
        status.Store is not null
        || status.Voters.Count == 0
        || 2 * status.Voters.Count(voter => !gone.Contains(voter.Node)) > status.Voters.Count;

    /// <summary>The peers that have shut down and, if there are any, those that the cluster had already lost.</summary>
    private HashSet<NodeId> Gone(NodeStatus status)
    {
        var unheard = status
            .TopologyStatus.Topology.Nodes.Zip(status.Health)
            .Where(pair => pair.Second is not (NodeHealth.Up or NodeHealth.Degraded))
            .Select(pair => (Node: pair.First.Id, Outage: status.State.OpenFatal(pair.First.Id)?.Kind))
            .ToList();
        return unheard.Exists(peer =>
            stopped.Contains(peer.Node) || peer.Outage is EventKind.KernelReboot or EventKind.PowerOff
        )
            ?
            [
                .. unheard
                    .Where(peer => stopped.Contains(peer.Node) || peer.Outage is not null)
                    .Select(peer => peer.Node),
            ]
            : [];
    }
}

/// <summary>How long logind has delayed a shutdown.</summary>
public sealed class LogindDelay
{
    // Less is the rounding of a window that has ended.
    private const int WorthWaitingMs = 500;

    private volatile int usedMs;

    /// <summary>The delay has ended. After an ack there is nothing left to wait for.</summary>
    public void End(bool wasAcked, TimeSpan waited) => usedMs = wasAcked ? int.MaxValue : (int)waited.TotalMilliseconds;

    /// <summary>What is left of the window for the kernel.</summary>
    public int Leaves(int windowMs) => usedMs > 0 && windowMs - usedMs < WorthWaitingMs ? 0 : windowMs - usedMs;
}
