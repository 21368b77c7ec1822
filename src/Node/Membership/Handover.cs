using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Transfers the master role on this server's own initiative, and waits for the new master.</summary>
internal sealed class Handover(StatusFeed feed, ClusterClient cluster)
{
    private static readonly TimeSpan CatchUpWithin = TimeSpan.FromSeconds(2);

    /// <summary>
    /// For a master that is shutting down. A master refuses the request if it is already handing over because
    /// its own failure was just reported, or if it was deposed meanwhile. In those cases this waits for the successor.
    /// </summary>
    public async Task<(string Refusal, NodeStatus After)> LeaveAsync(
        Term term,
        AuditDetails audit,
        TimeSpan within,
        CancellationToken stop
    )
    {
        var policy = CommitPolicy.Once with { AttemptTimeout = within, OnlyIn = term };
        var (refusal, after) = await AskAsync(new(null, audit), policy, stop);
        if (refusal.Length > 0 && (after.Term != term || after.State.OpenFatal(after.Node) is not null))
        {
            after = await AwaitTransferAsync(term, after, within, stop);
        }

        return (IsFollowed(term, after) ? "" : refusal, after);
    }

    /// <summary>Asks only the master of <paramref name="term"/>. No later master gets the request.</summary>
    /// <returns>False: the same master still leads, so another successor can be tried.</returns>
    public async Task<bool> TryMoveAsync(
        Term term,
        NodeId to,
        AuditDetails audit,
        TimeSpan within,
        CancellationToken stop
    )
    {
        try
        {
            var policy = CommitPolicy.Once with
            {
                AttemptTimeout = within,
                CatchUpWithin = CatchUpWithin,
                OnlyIn = term,
            };
            var (refusal, after) = await AskAsync(new(to, audit), policy, stop);
            return refusal.Length == 0 || after.Term != term;
        }
        catch (CoreRestartedException)
        {
            // A new core starts as a follower.
            return true;
        }
    }

    private async Task<(string Refusal, NodeStatus After)> AskAsync(
        EntryPayload.HandoverAsked proposal,
        CommitPolicy policy,
        CancellationToken stop
    )
    {
        var result = await cluster.CommitAsync(proposal, policy, stop);
        var after = await feed.ReadAsync().WaitAsync(stop);
        if (!result.IsTimedOut)
        {
            return (result.Reason, after);
        }

        var refusal = after.Master is null
            ? "no master is known; check rasctl status"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"the master has not handed over within {policy.AttemptTimeout.TotalMilliseconds} ms"
            );
        return (refusal, after);
    }

    private static bool IsFollowed(Term term, NodeStatus status) =>
        status.Term.CompareTo(term) > 0 && status.Master is { } master && master != status.Node;

    /// <summary>Waits for a transfer in progress. One that takes longer than the minimum election timeout has failed.</summary>
    private async Task<NodeStatus> AwaitTransferAsync(
        Term term,
        NodeStatus before,
        TimeSpan within,
        CancellationToken stop
    )
    {
        var transfer = TunedProtocol.Of(before.TopologyStatus.Topology).ElectionTimeoutMin;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        over.CancelAfter(transfer < within ? transfer : within);
        try
        {
            return await feed.WatchAsync(over.Token).FirstAsync(now => IsFollowed(term, now), over.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return await feed.ReadAsync().WaitAsync(stop);
        }
    }
}
