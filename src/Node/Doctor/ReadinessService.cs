using System.Collections.Concurrent;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Node;

/// <summary>The doctor's RPCs. However many callers wait, each peer gets one call at a time.</summary>
internal sealed class ReadinessService(
    NodeOptions options,
    CurrentTopology currentTopology,
    LocalDoctor doctor,
    PeerChannels peers,
    AgentReadiness agents,
    StatusFeed feed
) : Readiness.ReadinessBase
{
    private const string DaemonCheckId = "CR01";

    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<NodeId, SharedResult<NodeReport>> _answers = new();
    private readonly SharedResult<List<NodeReport>> _allAgents = new(TimeSpan.FromSeconds(1));

    public override async Task<NodeReadiness> CheckNode(CheckNodeRequest request, ServerCallContext context) =>
        ReadinessMessages.Write(await CheckSelfAsync(context.CancellationToken));

    public override async Task<ClusterReadiness> CheckCluster(CheckClusterRequest request, ServerCallContext context)
    {
        var reports = await ReportAsync(request.Node, context.CancellationToken);
        return new() { Nodes = { reports.Select(ReadinessMessages.Write) } };
    }

    /// <summary>The results of the named node, or of all if the name is empty.</summary>
    /// <exception cref="RpcException">There is no such node.</exception>
    public async Task<NodeReport[]> ReportAsync(string name, CancellationToken stop)
    {
        var reports = await CheckAsync(name, stop);
        if (reports.Length == 0)
        {
            throw new RpcException(new(StatusCode.NotFound, $"the cluster has no node {Spelling.Shown(name)}"));
        }

        var status = await feed.ReadAsync().WaitAsync(stop);
        var blocker = Views.HealthViewBuilder.Blocker(status);
        return Array.ConvertAll(reports, report =>
            LacksQuorum(blocker) ? WithoutMaster(report, status.OwnName()) : report
        );
    }

    private static bool LacksQuorum(HealthProblem? blocker) =>
        blocker?.Code is "no_master" or "no_quorum" or "etcd_unavailable" or "ledger_lost";

    /// <summary>Results are reused, and an agent does not know whether its servers have a quorum.</summary>
    private static NodeReport WithoutMaster(NodeReport report, string server) =>
        report with
        {
            Checks =
            [
                .. report.Checks.Select(check =>
                    check is { Id: DaemonCheckId, Status: not CheckStatus.Fail }
                        ? check with
                        {
                            Status = CheckStatus.Fail,
                            Seen = $"running, but {server} sees no master to ack a report",
                            Fix = "see rasctl health",
                        }
                        : check
                ),
            ],
        };

    /// <summary>Checks the named node, or all if the name is empty.</summary>
    private async Task<NodeReport[]> CheckAsync(string name, CancellationToken stop)
    {
        if (
            name.Length > 0
            && currentTopology.Nodes.FindHost(name) is { } node
            && currentTopology.State.Agents.Active.TryGetValue(node.Id, out var agent)
        )
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            return [await agents.CheckAsync(Describe(agent, status), stop)];
        }

        if (
            currentTopology.State.Agents.IdOf(name) is { } expected
            && currentTopology.State.Agents.Expected.ContainsKey(expected)
        )
        {
            return [NeverJoined(name)];
        }

        var members = CheckMembersAsync(name, stop);
        var groups = name.Length == 0 ? await _allAgents.GetAsync(CheckAgentsAsync, stop) : [];
        return [.. await members, .. groups];
    }

    private static CheckedAgent Describe(Protocol.AgentRecord agent, Protocol.NodeStatus status) =>
        new(
            agent.Node,
            agent.Name,
            status.State.NodeBoots.GetValueOrDefault(agent.Node)?.CurrentIndex ?? default,
            status.PanicReporting.CaptureOf(agent.Node),
            status.HealthOf(agent.Node) is Protocol.NodeHealth.Up or Protocol.NodeHealth.Degraded
        );

    private async Task<List<NodeReport>> CheckAgentsAsync()
    {
        var status = await feed.ReadAsync();
        var joined = await agents.CheckAllAsync(
            [.. status.State.Agents.Active.Values.Select(agent => Describe(agent, status))],
            CancellationToken.None
        );
        var absent = status.State.Agents.Expected.Values.Select(static agent =>
            (NeverJoined(agent.Name), TimeSpan.Zero)
        );
        return [.. joined, .. ReadinessGroups.Of(absent)];
    }

    private static NodeReport NeverJoined(string name) => new(name, [], "it has never joined");

    private Task<NodeReport[]> CheckMembersAsync(string name, CancellationToken stop) =>
        Task.WhenAll(
            currentTopology
                .Topology.Nodes.Where(node => name.Length == 0 || node.Name == name)
                .Select(node =>
                    node.Id == options.Node.Id
                        ? CheckSelfAsync(stop)
                        : _answers
                            .GetOrAdd(node.Id, _ => new(TimeSpan.FromSeconds(1)))
                            .GetAsync(() => AskAsync(node), stop)
                )
        );

    private async Task<NodeReport> CheckSelfAsync(CancellationToken stop) =>
        new(currentTopology.Name(options.Node.Id), await doctor.CheckAsync(stop));

    private async Task<NodeReport> AskAsync(TopologyNode node)
    {
        using var deadline = new CancellationTokenSource(PeerTimeout);
        string error;
        try
        {
            var answer = await peers.CallAsync(
                node.Id,
                (channel, call) => new Readiness.ReadinessClient(channel).CheckNodeAsync(new(), call),
                PeerTimeout,
                deadline.Token
            );
            if (answer.Node == node.Name)
            {
                return ReadinessMessages.Read(answer);
            }

            error = $"{answer.Node} answers at its address";
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            error = failure switch
            {
                RpcException
                {
                    StatusCode: not (StatusCode.DeadlineExceeded or StatusCode.Cancelled),
                    Status: var status
                } => $"cannot ask its rasd: {status.DebugException?.GetBaseException().Message ?? status.Detail}",
                _ => "its rasd did not answer in time",
            };
        }

        return new(node.Name, [], error);
    }
}
