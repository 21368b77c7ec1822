using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Local.Conditions;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Conditions;

/// <summary>Commits changes of any node's conditions, waiting through elections. Methods return a refusal, or "".</summary>
internal sealed class ConditionWriter(StatusFeed feed, ClusterClient cluster, IEvidenceSink evidence)
{
    public async Task<string> SetAsync(NodeId node, Condition condition, CancellationToken stop) =>
        ConditionBounds.Fit(condition) is { IsValid: true } fitted
            ? await CommitAsync(status => new(node, fitted, false, status.CommitIndex), stop)
            : $"a condition needs a severity, a clearing rule, a count, and a type that is {DnsLabel.Form}";

    /// <summary>Sets a node's own condition, and attaches the trace to its incident.</summary>
    public async Task<string> ReportAsync(NodeId node, Condition condition, string? trace, CancellationToken stop)
    {
        var refusal = await SetAsync(node, condition, stop);
        if (
            refusal.Length == 0
            && !string.IsNullOrEmpty(trace)
            && (await ReadAsync(stop)).State.Conditions.Find(node, ConditionBounds.Fit(condition).Key) is { } set
        )
        {
            var reason = set.Condition.Reason;
            var attachment = new Attachment(
                AttachmentTypes.StackTrace,
                AttachmentSources.Host,
                set.SinceUnixMs ?? 0,
                reason
            )
            {
                Signature = set.Condition.Signature,
                Collector = node,
            };

            // The sink logs its refusal, and the condition stands without the trace.
            await evidence.AttachAsync(set.Incident, attachment, trace, stop);
        }

        return refusal;
    }

    public Task<string> ClearAsync(NodeId node, (string Type, string Subject) key, CancellationToken stop) =>
        CommitAsync(
            status =>
                status.State.Conditions.Find(node, (key.Type, ConditionBounds.Label(key.Subject))) is { } active
                    ? new(node, active.Condition, true, status.CommitIndex)
                    : null,
            stop
        );

    private Task<NodeStatus> ReadAsync(CancellationToken stop) => feed.ReadAsync().WaitAsync(stop);

    private async Task<string> CommitAsync(
        Func<NodeStatus, EntryPayload.ConditionRequested?> create,
        CancellationToken stop
    )
    {
        return (await cluster.CommitAsync(PrepareAsync, CommitPolicy.Repeatable, stop)).Reason;

        async Task<Proposal> PrepareAsync(CancellationToken limit) =>
            create(await ReadAsync(limit)) is { } request ? Proposal.Of(request) : Proposal.Done;
    }
}
