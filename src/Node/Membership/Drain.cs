using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node;

/// <summary>Removes a node from the voters before a planned stop, or cancels that, and waits for the result.</summary>
internal sealed class Drain(StatusFeed feed, CoreGateway core, CommandExecutor commands)
{
    // Allows for a handover, the promotion of a replacement voter, and the removal.
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(12);

    /// <param name="isOff">Cancel the drain.</param>
    /// <returns>This node's status afterwards.</returns>
    /// <exception cref="RpcException">The drain is refused or unfinished. What has been committed stays in effect.</exception>
    public async Task<NodeStatus> RunAsync(CommandCall call, TopologyNode node, bool isOff)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop);
        limit.CancelAfter(Within);
        try
        {
            var outcome = await commands.RunAsync(call with { Stop = limit.Token }, Prepare);
            if (outcome.Change?.Payload is EntryPayload.StopPlanned { IsOff: false } request)
            {
                await feed.WatchAsync(limit.Token)
                    .FirstAsync(
                        async (_, stop) =>
                            await core.AskAsync((machine, _) => machine.IsDrained(request)).WaitAsync(stop),
                        limit.Token
                    );
            }

            return await feed.ReadAsync().WaitAsync(call.Stop);
        }
        catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
        {
            throw new RpcException(WhyNotYet(await feed.ReadAsync().WaitAsync(call.Stop), node, isOff));
        }

        CommandPlan Prepare(NodeStatus status) =>
            status.State.NodeBoots.TryGetValue(node.Id, out var boots)
                ? new EntryPayload.StopPlanned(node.Id, boots.Current, isOff, call.Audit)
                : throw new RpcException(
                    Refused($"{node.Name} has never joined this cluster, so there is nothing to drain")
                );
    }

    private static Status WhyNotYet(NodeStatus now, TopologyNode node, bool isOff) =>
        now.Master is not { } master
            ? new(StatusCode.Unavailable, "no master is known, so the voters cannot change; check rasctl status")
        : now.State.Group.IsStopping(node.Id) == isOff
            ? new(StatusCode.Unavailable, "the master has not confirmed the request, or a later one has reversed it")
        : !isOff && now.Voters.All(voter => voter.Node != node.Id)
            ? Refused($"{node.Name} appears to be drained, but no master has confirmed it; ask another node")
        : Refused(
            $"{node.Name} is still a voter and will be removed as soon as quorum allows; for the reason,"
                + $" see group.waits in the log of {now.Nodes.NameOf(master)}"
        );

    private static Status Refused(string why) => new(StatusCode.FailedPrecondition, why);
}
