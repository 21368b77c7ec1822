using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests.Bmc;

/// <summary>A read-only stand-in for a cluster whose nodes each have one of these incidents.</summary>
internal sealed class FixedCluster : INodeDirectory, IEvidenceSink
{
    private int reads;

    public FixedCluster(IReadOnlyList<Incident> incidents)
    {
        Nodes = [.. incidents.Select(one => FindNode(one.Victim))];
        var state = ClusterState.Empty with
        {
            Incidents = incidents.ToImmutableSortedDictionary(one => one.Id, one => one),
            NodeBoots = incidents.ToImmutableSortedDictionary(
                one => one.Victim,
                one => new NodeBoots(one.Boot, null, default, default, null)
            ),
        };
        View = new(default, new(0), default, new NodeId(0), this, state);
    }

    public ClusterView View { get; }
    public IReadOnlyCollection<TopologyNode> Nodes { get; }
    public int Reads => reads;

    public Task<ClusterView> ViewAsync(CancellationToken stop)
    {
        Interlocked.Increment(ref reads);
        return Task.FromResult(View);
    }

    public string NameOf(NodeId id) => $"n{id.Value}";

    public TopologyNode FindNode(NodeId id) => new(id, NameOf(id), null, []);

    public TopologyNode? FindNode(string name) => throw new NotSupportedException();

    public TopologyNode? FindNode(Cna cna) => throw new NotSupportedException();

    public (TopologyNode Node, TopologyDie Die)? FindDie(Eid eid) => throw new NotSupportedException();

    public TopologyNode? FindHost(string hostName) => throw new NotSupportedException();

    public IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop) => throw new NotSupportedException();

    public Task<string?> AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    ) => throw new NotSupportedException();

    public Task<bool> ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<string?> AuditAsync(
        string action,
        NodeId node,
        string detail,
        AuditDetails audit,
        CancellationToken stop
    ) => throw new NotSupportedException();
}
