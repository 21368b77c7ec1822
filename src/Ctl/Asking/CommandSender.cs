using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Wire;
using Grpc.Core;

namespace ClusterRas.Ctl.Asking;

/// <summary>Sends a command with an id and a deadline, and repeats it on any server until its result is known.</summary>
internal static class CommandSender
{
    /// <summary>How long a call outlasts the deadline, so that the answer to a late attempt still arrives.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);

    /// <summary>How long after the deadline other servers are asked what became of the command.</summary>
    private static readonly TimeSpan ResultTime = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LifetimeMax = TimeSpan.FromMilliseconds(CommandTicket.LifetimeMaxMs);

    /// <param name="send">Calls the RPC on a server.</param>
    /// <param name="advice">What to do when the command is refused.</param>
    /// <param name="longer">Added to the timeout.</param>
    /// <exception cref="RefusedException">The command is not done, or no server knows its result yet.</exception>
    public static async Task<TReply> CommandAsync<TReply>(
        this ReachedNode first,
        Func<ReachedNode, CallOptions, AsyncUnaryCall<TReply>> send,
        string advice,
        CancellationToken stop,
        TimeSpan longer = default
    )
    {
        if (first.Status is not { FeatureLevel.Level: >= FeatureLevels.Commands, NowUnixMs: > 0 })
        {
            // The cluster is not fully upgraded, and would do a repeated command again.
            return await first.ChangeAsync(send, first, advice, stop, longer);
        }

        var timeout = first.Plan.Within + longer;
        var lifetime = timeout < LifetimeMax - ResultTime ? timeout : LifetimeMax - ResultTime;
        var id = Guid.NewGuid().ToString();
        var deadline = (first.Now + lifetime).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        Metadata headers = [new(CommandHeaders.Id, id), new(CommandHeaders.Deadline, deadline)];
        var (endsAt, node) = (DateTime.UtcNow + timeout, first);

        // The failure of an attempt that may have reached the master.
        RefusedException? unconfirmed = null;
        try
        {
            while (true)
            {
                try
                {
                    var limit = (endsAt > DateTime.UtcNow ? endsAt : DateTime.UtcNow) + AnswerTime;
                    return await send(node, new(headers, limit, stop));
                }
                catch (RpcException failure) when (!stop.IsCancellationRequested)
                {
                    var isUnsent = FailureText.IsUnsent(failure);
                    var hasResult = !isUnsent && failure.Trailers.Get(CommandHeaders.Result) is not null;
                    var isAnswer = isUnsent || !FailureText.IsOfConnection(failure) || FailureText.IsDenial(failure);
                    if (hasResult || (isAnswer && unconfirmed is null))
                    {
                        throw node.Refusal(failure, timeout, advice);
                    }

                    var lookup = $"ask for its result later: rasctl command {id} --deadline {deadline}";
                    unconfirmed ??= node.ChangeFailure(failure, timeout, lookup);
                }

                var next = await ReconnectAsync(first.Plan.Last(node.Endpoint), endsAt + ResultTime, stop);
                DisposeOwn(node);
                node = next ?? throw unconfirmed;
            }
        }
        finally
        {
            DisposeOwn(node);
        }

        void DisposeOwn(ReachedNode used) => (used == first ? null : used)?.Dispose();
    }

    /// <returns>Null: no server has answered in time.</returns>
    private static async Task<ReachedNode?> ReconnectAsync(AskPlan plan, DateTime until, CancellationToken stop)
    {
        // No other node accepts a node's certificate.
        var own = plan.Endpoints.RemoveAll(endpoint => endpoint.NodeName != plan.Credentials?.Node);
        plan = own.IsEmpty ? plan : plan with { Endpoints = own };
        while (true)
        {
            await Task.Delay(RetryDelay, stop);
            var left = until - DateTime.UtcNow;
            if (left <= TimeSpan.Zero)
            {
                return null;
            }

            if (await Reach.TryAsync(plan with { Within = left }, [], stop) is { } reached)
            {
                return reached;
            }
        }
    }
}
