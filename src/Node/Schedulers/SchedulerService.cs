using ClusterRas.Local;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Schedulers;

/// <summary>Answers for the master's controller, on any server.</summary>
/// <param name="board">Null: this server has no scheduler.</param>
internal sealed class SchedulerService(StatusFeed feed, PeerChannels peers, SchedulerBoard? board = null)
    : V1.Scheduler.SchedulerBase
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public override Task<V1.SchedulerStatus> GetScheduler(V1.GetSchedulerRequest request, ServerCallContext context) =>
        AskMasterAsync(request.Forwarded, context.CancellationToken);

    /// <exception cref="RpcException">There is no master, or it does not answer.</exception>
    public async Task<V1.SchedulerStatus> AskMasterAsync(bool isForwarded, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (status.Master == status.Node)
        {
            return board?.Status() ?? new() { NodeName = status.OwnName() };
        }

        if (isForwarded || status.Master is not { } master)
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, "this node knows of no master"));
        }

        return await peers.CallAsync(
            master,
            static (channel, call) =>
                new V1.Scheduler.SchedulerClient(channel).GetSchedulerAsync(new() { Forwarded = true }, call),
            Timeout,
            stop
        );
    }
}
