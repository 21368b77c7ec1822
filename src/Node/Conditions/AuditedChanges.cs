using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Conditions;

/// <summary>One node's part of an operator's action.</summary>
/// <param name="CommitAsync">Returns a refusal, or "".</param>
internal sealed record NodeChange(NodeId Node, Func<CancellationToken, Task<string>> CommitAsync);

/// <summary>Commits an audit entry and then the changes that it describes, so that the two agree even if the caller goes away.</summary>
/// <remarks>Callers refuse new actions while there is no master, which bounds the number that wait here.</remarks>
internal sealed class AuditedChanges(CurrentMap map, ClusterClient cluster, IHostApplicationLifetime lifetime)
{
    private const int NodesAtOnce = 32;

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    // An entry that has not appeared after this long under a master was dropped.
    private static readonly TimeSpan DroppedAfter = TimeSpan.FromMinutes(1);

    /// <returns>Why it was refused; empty: all is committed.</returns>
    public Task<string> CommitAsync(EntryPayload.Audited audit, List<NodeChange> changes, CancellationToken caller) =>
        RunAsync(audit, changes, caller).WaitAsync(caller);

    private async Task<string> RunAsync(EntryPayload.Audited audit, List<NodeChange> changes, CancellationToken caller)
    {
        try
        {
            var result = await cluster.CommitAsync(audit, CommitPolicy.Once, caller).ConfigureAwait(false);
            if (!result.IsCommitted)
            {
                return $"{result.Reason}. Nothing was changed";
            }
        }
        catch (Exception error) when (error is OperationCanceledException or CoreRestartedException)
        {
            // The request is withdrawn, but a master may have appended it already.
            if (!await AppearsAsync(audit).ConfigureAwait(false))
            {
                return "the request was lost. Nothing was changed";
            }
        }

        foreach (var chunk in changes.Chunk(NodesAtOnce))
        {
            var overruled = Overruled(audit);
            var batch = Array.FindAll(chunk, change => !overruled.Contains(change.Node));
            var refusals = await Task.WhenAll(batch.Select(change => change.CommitAsync(lifetime.ApplicationStopping)))
                .ConfigureAwait(false);
            if (Array.FindIndex(refusals, static refusal => refusal.Length > 0) is >= 0 and var at)
            {
                return $"{map.Name(batch[at].Node)}: {refusals[at]}. Repeat the command for the other nodes";
            }
        }

        return "";
    }

    private async Task<bool> AppearsAsync(EntryPayload.Audited audit)
    {
        var underMaster = TimeSpan.Zero;
        while (map.Book.Audit.Find(audit) is null)
        {
            if (underMaster > DroppedAfter)
            {
                return false;
            }

            await Task.Delay(LookEvery, lifetime.ApplicationStopping).ConfigureAwait(false);
            underMaster = map.Master is null ? TimeSpan.Zero : underMaster + LookEvery;
        }

        return true;
    }

    /// <summary>The nodes that an operator has since given the opposite order for. A late release must not undo a newer quarantine.</summary>
    private HashSet<NodeId> Overruled(EntryPayload.Audited audit) =>
        [
            .. map
                .Book.Audit.Acts.Select(static act => act.Payload)
                .SkipWhile(act => act != audit)
                .OfType<EntryPayload.Audited>()
                .Where(later =>
                    audit.Action == "quarantine" && later.Action == audit.Action && later.Detail != audit.Detail
                )
                .SelectMany(static later => later.MoreNodes.Append(later.Node)),
        ];
}
