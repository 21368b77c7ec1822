using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Lets a cluster form again whose addresses changed while it was off, so that the new topology can be applied. Thread-safe.</summary>
/// <remarks>A file that the ledger does not know, and that moves this very node, also says where its peers are dialled. The
/// ledger's topology stays in force for everything else.</remarks>
/// <param name="started">The topology in force when this process started.</param>
internal sealed class Renumbering(NodeId self, Topology file, Topology started, TopologyFileStatus fileStatus)
{
    private volatile bool isActive = fileStatus == TopologyFileStatus.Unknown && !Agree(file, started, self);

    /// <summary>The topology by which peers are dialled while <paramref name="current"/> is in force.</summary>
    public Topology Dialled(Topology current)
    {
        if (!IsActive(current))
        {
            return current;
        }

        try
        {
            return Topology.Create(
                current.Cluster,
                [.. current.Nodes.Select(node => Moved(current, node))],
                current.ControlGroup,
                current.Ub,
                current.Tuning
            );
        }
        catch (ArgumentException)
        {
            // An address of the file belongs to a node that the file lacks.
            return current;
        }
    }

    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        var current = status.TopologyStatus.Topology;
        if (IsActive(current) && current.FindNode(self) is { } node)
        {
            yield return HealthProblem.Warning(
                "address_changed",
                node.Name,
                $"the topology file of {node.Name} gives it the address {Addresses(file[self])}, but the cluster's topology has {Addresses(node)}, where kernels still send their reports",
                "once there is a master, run rasctl topology apply with the new file"
            ) with
            {
                LosesPanics = true,
            };
        }
    }

    private static string Addresses(TopologyNode node) => string.Join(", ", node.Dies.Select(die => die.Grpc));

    private static bool Agree(Topology one, Topology other, NodeId id) =>
        one.FindNode(id) is not { } first
        || other.FindNode(id) is not { } second
        || first.Dies.Select(die => die.Grpc).SequenceEqual(second.Dies.Select(die => die.Grpc));

    private bool IsActive(Topology current)
    {
        if (isActive && Agree(file, current, self))
        {
            isActive = false;
        }

        return isActive;
    }

    // A move that was committed since the start is newer than the file.
    private TopologyNode Moved(Topology current, TopologyNode node) =>
        file.FindNode(node.Name) is { } named
        && named.Dies.Length == node.Dies.Length
        && Agree(started, current, node.Id)
            ? node with
            {
                Dies = [.. node.Dies.Zip(named.Dies, (die, by) => die with { Grpc = by.Grpc })],
            }
            : node;
}
