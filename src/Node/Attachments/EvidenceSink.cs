using ClusterRas.Evidence;
using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Local.Attachments;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Attachments;

/// <summary>Commits what collectors find.</summary>
internal sealed class EvidenceSink(
    StatusFeed feed,
    ClusterClient cluster,
    AttachmentTexts texts,
    EvidenceCounters counters,
    ILoggerFactory logs
) : IEvidenceSink
{
    private const string Taken = "another node has claimed it";

    private readonly ILogger log = logs.CreateLogger("evidence");

    public async Task<ClusterView> ViewAsync(CancellationToken stop) => ClusterView.Of(await ReadAsync(stop));

    public IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop) =>
        feed.WatchAsync(stop).Select(ClusterView.Of);

    public async Task<string?> AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    )
    {
        var bytes = string.IsNullOrEmpty(text) ? null : AttachmentBounds.Tail(text);
        if (bytes is not null)
        {
            attachment = attachment with { Size = bytes.Length, Sha256 = TextStore.DigestOf(bytes) };
        }

        var refusal = await CommitAsync(incident, attachment with { Claim = 0 }, bytes, stop);
        if (refusal is not null)
        {
            counters.Add("attachments", "refused");
            log.AttachmentRefused(attachment.Type, attachment.Source, incident, refusal);
        }

        return refusal;
    }

    public async Task<bool> ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        await CommitAsync(
            incident,
            attachment with
            {
                Claim = (ulong)Random.Shared.NextInt64(1, long.MaxValue),
            },
            null,
            stop
        )
            is null;

    public async Task<string?> AuditAsync(
        string action,
        NodeId node,
        string detail,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        var entry = new EntryPayload.Audited(
            action,
            node,
            AttachmentBounds.Head(detail),
            audit with
            {
                By = AttachmentBounds.Head(audit.By),
                Why = AttachmentBounds.Head(audit.Why),
            }
        );
        var result = await cluster.CommitAsync(entry, CommitPolicy.Repeatable, stop);
        return result.IsCommitted ? null : result.Reason;
    }

    private Task<NodeStatus> ReadAsync(CancellationToken stop) => feed.ReadSharedAsync().WaitAsync(stop);

    private async Task<string?> CommitAsync(IncidentId id, Attachment attachment, byte[]? text, CancellationToken stop)
    {
        var (isStored, startedAt) = (false, TimeProvider.System.GetTimestamp());
        var result = await cluster.CommitAsync(PrepareAsync, CommitPolicy.Repeatable, stop);
        if (!result.IsCommitted)
        {
            return result.Reason;
        }

        // The copies may have expired during a long wait for a master.
        if (text is not null && (!isStored || TimeProvider.System.GetElapsedTime(startedAt) > TextStore.Grace / 2))
        {
            await texts.WriteLocalAsync(text, stop);
        }

        return null;

        async Task<Proposal> PrepareAsync(CancellationToken limit)
        {
            var status = await ReadAsync(limit);
            if (!status.State.Incidents.TryGetValue(id, out var incident))
            {
                return Proposal.Refused($"no incident {id}");
            }

            var collector = attachment.Collector.IsAgent ? attachment.Collector : status.Node;
            attachment = AttachmentBounds.Fit(attachment) with { Collector = collector };
            var current = AttachmentRules.Current(incident, attachment);
            if (current is not null && attachment.Claim != 0)
            {
                return current.Attachment.Claim == attachment.Claim ? Proposal.Done : Proposal.Refused(Taken);
            }

            if (current is not null && !AttachmentRules.IsNews(current.Attachment, attachment))
            {
                return Proposal.Done;
            }

            // Before the commit, so that an attachment that anybody can see survives the loss of this node.
            if (
                text is not null
                && !isStored
                && !(isStored = await texts.WriteAsync(status, text, attachment.Sha256, limit))
            )
            {
                return Proposal.Refused("no node could store the text; free space in the data directories");
            }

            return Proposal.Of(new EntryPayload.Attached(id, attachment, current?.Index ?? default));
        }
    }
}
