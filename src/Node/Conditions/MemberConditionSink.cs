using ClusterRas.Evidence.Conditions;
using ClusterRas.Local.Conditions;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Conditions;

/// <summary>A member commits its conditions through its own core.</summary>
internal sealed class MemberConditionSink(CurrentTopology currentTopology, StatusFeed feed, ConditionWriter writer)
    : IConditionSink
{
    private static readonly TimeSpan CheckHistoryEvery = TimeSpan.FromSeconds(1);

    public async Task<ConditionLog> ReadAsync(IReadOnlyList<long> incidents, CancellationToken stop)
    {
        await WhenReadyAsync(stop);

        // What a copy that is still catching up lacks has been neither cleared nor lost.
        var status = await feed.ReadInSyncAsync(stop);
        return ConditionLog.Of(status, status.Node, incidents) with { Boot = status.Boot.Id };
    }

    public async Task<HistoryId> WhenHistoryDiffersAsync(HistoryId known, CancellationToken stop)
    {
        while (HistoryId.Of(currentTopology.State) == known)
        {
            await Task.Delay(CheckHistoryEvery, stop);
        }

        return HistoryId.Of(currentTopology.State);
    }

    public async Task<(string Refusal, ConditionIncident? Incident)> SetAsync(
        Condition condition,
        string? trace,
        CancellationToken stop
    )
    {
        var status = await WhenReadyAsync(stop);
        var current = condition with { Boot = status.Boot.Id };
        var refusal = await writer.ReportAsync(status.Node, current, trace, stop);
        status = await feed.ReadAsync().WaitAsync(stop);
        var set = status.State.Conditions.Find(status.Node, ConditionBounds.Fit(condition).Key);
        return (refusal, set is null ? null : new(HistoryId.Of(status.State).Cluster, set.Incident.Index.Value));
    }

    public async Task<string> ClearAsync(string type, string subject, CancellationToken stop)
    {
        var status = await WhenReadyAsync(stop);
        return await writer.ClearAsync(status.Node, (type, subject), stop);
    }

    // A log that has this boot also has everything that earlier boots set.
    private ValueTask<NodeStatus> WhenReadyAsync(CancellationToken stop) =>
        feed.WatchAsync(stop).FirstAsync(static status => status.IsBootRegistered, stop);
}
