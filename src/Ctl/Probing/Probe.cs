using System.Collections.Immutable;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Status = ClusterRas.Wire.V1.Status;

namespace ClusterRas.Ctl.Probing;

/// <summary>A running cluster held against a map: every node asked at every DIE, all at once.</summary>
/// <param name="Topology">Of the file.</param>
/// <param name="Nodes">By id, as in the map.</param>
/// <param name="Links">All that the map plans.</param>
internal sealed record Probe(Topology Topology, ImmutableArray<ProbedNode> Nodes, ImmutableArray<ProbedLink> Links)
{
    /// <summary>True: every node answers on every DIE and runs with this map, and every link that can be is up.</summary>
    public bool IsAsPlanned =>
        Nodes.All(node => node.HasTopologyOf(Topology) && node.Dies.All(found => found.Length == 0))
        && Links.All(link => link.Finding is LinkFinding.Up or LinkFinding.NotBuilt)
        && Links.Any(link => link.Finding == LinkFinding.Up) == (Topology.Nodes.Length > 1);

    /// <summary>Asks. Nodes that do not answer are a finding, not a failure.</summary>
    public static async Task<Probe> RunAsync(
        Topology topology,
        string path,
        TimeSpan within,
        ClientCredentials? credentials,
        CancellationToken stop
    )
    {
        var asked = topology.Nodes.Select(node => AskAsync(node, topology, path, within, credentials, stop)).ToList();
        var nodes = await Task.WhenAll(asked);
        stop.ThrowIfCancellationRequested();
        var byId = nodes.ToDictionary(node => node.Node.Id);
        return new Probe(
            topology,
            [.. nodes],
            [.. PlannedLink.AllOf(topology).Select(link => ProbedLink.Of(link, byId[link.Lower], byId[link.Higher]))]
        );
    }

    private static async Task<ProbedNode> AskAsync(
        TopologyNode node,
        Topology topology,
        string path,
        TimeSpan within,
        ClientCredentials? credentials,
        CancellationToken stop
    )
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        over.CancelAfter(within);
        var endpoints = node.Dies.Select(die => new NodeEndpoint(node.Name, die.Grpc)).ToImmutableArray();
        var plan = new AskPlan(endpoints, within, IsOneNode: true, (path, topology.Digest.ToString()))
        {
            Credentials = credentials,
            IsStatusEnough = true,
        };
        var attempts = await Task.WhenAll(endpoints.Select(endpoint => Attempt.MakeAsync(endpoint, plan, over.Token)));
        try
        {
            var reached = attempts.FirstOrDefault(attempt => FoundAt(attempt, node).Length == 0)?.Reached;
            var live =
                reached is null || reached.Status.TopologyDigest == topology.Digest.ToString()
                    ? null
                    : await LiveTopologyAsync(reached, over.Token);
            return new ProbedNode(node, [.. attempts.Select(a => FoundAt(a, node))], reached?.Status, live);
        }
        finally
        {
            foreach (var attempt in attempts)
            {
                attempt.Reached?.Dispose();
            }
        }
    }

    // Empty: the right node answered.
    private static string FoundAt(Attempt attempt, TopologyNode node)
    {
        if (attempt.Reached is not { Status: Status status })
        {
            return attempt.Found;
        }

        return status.NodeName.Length == 0 || status.NodeName == node.Name
            ? ""
            : $"somebody else answers: {Text.Printable.Of(status.NodeName)}";
    }

    private static async Task<Topology?> LiveTopologyAsync(ReachedNode reached, CancellationToken stop)
    {
        try
        {
            return (await LiveTopology.OfAsync(reached, stop)).Topology;
        }
        catch (Exception error) when (error is RefusedException or RpcException)
        {
            // Its digest has already shown that the topology differs.
            return null;
        }
    }
}
