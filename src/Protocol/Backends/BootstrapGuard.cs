using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// Why servers without a ledger do not form a new cluster. They wait for a peer that has the ledger, for a restore, or for <c>rasctl
/// cluster init --start-empty</c>.
/// </summary>
/// <param name="Lost">The servers that are known to have lost their ledger.</param>
/// <param name="Unreachable">The servers that do not answer, and so may still have it.</param>
public sealed record LedgerLoss(EquatableArray<NodeId> Lost, EquatableArray<NodeId> Unreachable);

/// <summary>For both back ends: keeps a node from bootstrapping in place of a lost cluster (B8), and logs why it waits.</summary>
internal sealed class BootstrapGuard(BackendContext context)
{
    // Longer than machines that were powered on together need to hear each other.
    private static readonly TimeSpan FirstStartTakes = TimeSpan.FromSeconds(5);

    private readonly PeerView peers = context.Peers;
    private (string? Reason, Instant Since, bool IsLogged) wait;

    /// <summary>Why there is no cluster yet; null: there is one, or a peer knows it.</summary>
    public string? WaitsFor => wait.Reason;

    /// <summary>For a node without a cluster. Null: no ledger is known to be lost, or a peer has a copy.</summary>
    /// <remarks>A loss that a peer has announced in its hello still counts after that peer has stopped.</remarks>
    public LedgerLoss? Loss =>
        !peers.KnowsCluster && Servers.Any(HasLostLedger)
            ? new([.. Servers.Where(HasLostLedger)], [.. Unreachable])
            : null;

    /// <summary><see cref="Loss"/> as a reason to wait.</summary>
    public string? LossReason => Loss is { } loss ? $"the ledger was lost on {Names(loss.Lost)}" : null;

    private IEnumerable<NodeId> Servers => context.ActiveTopology.Topology.Nodes.Select(static node => node.Id);

    private IEnumerable<NodeId> Unreachable =>
        Servers.Where(node => node != context.Self && !(peers.Hellos.ContainsKey(node) && peers.IsHeard(node)));

    /// <summary>Logs the reason once it has lasted longer than a normal start, and again when it changes.</summary>
    public void NoteWait(string? reason)
    {
        var now = context.Step.Now;
        if (reason != wait.Reason)
        {
            wait = (reason, now, false);
        }

        if (reason is not null && !wait.IsLogged && now - wait.Since >= FirstStartTakes)
        {
            wait.IsLogged = true;
            context.Step.Note(new DiagnosticEvent.FirstStartWaits(reason));
        }
    }

    /// <summary>Why an operator's order to bootstrap is refused; null: only the back end's own rules remain.</summary>
    public string? WhyNotOrdered(Input.BootstrapOrdered order, ClusterId cluster)
    {
        var self = context.ActiveTopology.Name(context.Self);
        if (!cluster.IsNone)
        {
            var advice = order.StartsEmpty
                ? "; no lost ledger waits to be given up, so see rasctl audit and rasctl health"
                : "";
            return $"{self} already belongs to cluster {cluster}{advice}";
        }

        if (peers.KnowsCluster)
        {
            return "a reachable node already belongs to a cluster; wait for this node to join it";
        }

        if (context.Host.StorageStalled is { } stalled)
        {
            return $"{self} cannot write its ledger: {stalled}";
        }

        if (!order.StartsEmpty)
        {
            return LossReason is { } loss ? $"this is not a new cluster, because {loss}; see rasctl health" : null;
        }

        if (order.Without.Except(Unreachable).ToArray() is { Length: > 0 } reachable)
        {
            return $"these nodes are reachable: {Names(reachable)}";
        }

        return Unreachable.Except(order.Without).ToArray() is { Length: > 0 } unnamed
            ? $"unreachable servers may still have the ledger: {Names(unnamed)}; start them, or list them in --without if their disks are gone for good"
            : null;
    }

    public string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes.Select(context.ActiveTopology.Name));

    private bool HasLostLedger(NodeId node) =>
        node == context.Self
            ? context.Identity.HasLostLedger
            : peers.Hellos.GetValueOrDefault(node) is { HasLostLedger: true };
}
