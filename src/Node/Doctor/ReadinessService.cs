using System.Collections.Concurrent;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Node;

/// <summary>The doctor's RPCs. However many callers wait, each peer gets one call at a time.</summary>
internal sealed class ReadinessService(NodeOptions options, CurrentMap map, LocalDoctor doctor, PeerChannels peers)
    : Readiness.ReadinessBase
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<NodeId, SharedResult<NodeReadiness>> _answers = new();

    public override Task<NodeReadiness> CheckNode(CheckNodeRequest request, ServerCallContext context) =>
        CheckSelfAsync(context.CancellationToken);

    public override async Task<ClusterReadiness> CheckCluster(CheckClusterRequest request, ServerCallContext context) =>
        await CheckAsync(request.Node, context.CancellationToken).ConfigureAwait(false) is { Length: > 0 } nodes
            ? new() { Nodes = { nodes } }
            : throw new RpcException(
                new(
                    StatusCode.NotFound,
                    map.Nodes.Agents.Find(request.Node) is null
                        ? $"the topology has no node {Spelling.Shown(request.Node)}"
                        : $"{request.Node} is an agent, which servers cannot check; run rasctl doctor on it"
                )
            );

    /// <summary>Checks the named node, or all if the name is empty.</summary>
    public Task<NodeReadiness[]> CheckAsync(string name, CancellationToken stop) =>
        Task.WhenAll(
            map.Topology.Nodes.Where(node => name.Length == 0 || node.Name == name)
                .Select(node =>
                    node.Id == options.Node.Id
                        ? CheckSelfAsync(stop)
                        : _answers
                            .GetOrAdd(node.Id, _ => new(TimeSpan.FromSeconds(1)))
                            .GetAsync(() => AskAsync(node), stop)
                )
        );

    private async Task<NodeReadiness> CheckSelfAsync(CancellationToken stop)
    {
        var checks = await doctor.CheckAsync(stop).ConfigureAwait(false);
        return new()
        {
            Node = map.Name(options.Node.Id),
            Checks =
            {
                checks.Select(check => new ReadinessCheck
                {
                    Id = check.Id,
                    Title = check.Title,
                    Status = check.Status.Name(),
                    Seen = check.Seen,
                    Fix = check.Fix,
                }),
            },
        };
    }

    private async Task<NodeReadiness> AskAsync(TopologyNode node)
    {
        using var deadline = new CancellationTokenSource(PeerTimeout);
        string error;
        try
        {
            var answer = await peers
                .CallAsync(
                    node.Id,
                    (channel, call) => new Readiness.ReadinessClient(channel).CheckNodeAsync(new(), call),
                    PeerTimeout,
                    deadline.Token
                )
                .ConfigureAwait(false);
            if (answer.Node == node.Name)
            {
                return answer;
            }

            error = $"{answer.Node} answers at its address";
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            error = failure switch
            {
                RpcException { StatusCode: StatusCode.Unimplemented } => "its rasd is too old to have a doctor",
                RpcException
                {
                    StatusCode: not (StatusCode.DeadlineExceeded or StatusCode.Cancelled),
                    Status: var status
                } => $"cannot ask its rasd: {status.DebugException?.GetBaseException().Message ?? status.Detail}",
                _ => "its rasd did not answer in time",
            };
        }

        return new() { Node = node.Name, Error = error };
    }
}
