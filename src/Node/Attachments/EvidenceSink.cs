using ClusterRas.Evidence;
using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Local.Attachments;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Attachments;

/// <summary>Commits what collectors find.</summary>
internal sealed class EvidenceSink(
    NodeOptions options,
    CurrentTopology currentTopology,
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

    public Task<string?> AttachAsync(IncidentId incident, Attachment attachment, string? text, CancellationToken stop)
    {
        var bundle = string.IsNullOrEmpty(text) ? null : TextBundle.Plain(AttachmentBounds.Tail(text));
        return AttachAllAsync(incident, [bundle?.Texts[0].AddTo(attachment) ?? attachment], bundle, stop);
    }

    /// <summary>Commits attachments in their order, and stores their texts in one write before that.</summary>
    /// <param name="attachments">With the sizes and digests of their texts.</param>
    /// <returns>Why one was refused, which is also logged; null: all are committed.</returns>
    public async Task<string?> AttachAllAsync(
        IncidentId incident,
        IReadOnlyList<Attachment> attachments,
        TextBundle? bundle,
        CancellationToken stop
    )
    {
        var pending = new PendingTexts(bundle);
        var (startedAt, isAttached) = (TimeProvider.System.GetTimestamp(), false);
        string? lastRefusal = null;
        foreach (var attachment in attachments)
        {
            if (await CommitAsync(incident, attachment with { Claim = 0 }, pending, stop) is { } refusal)
            {
                counters.Add("attachments", "refused");
                log.AttachmentRefused(attachment.Type, attachment.Source, incident, lastRefusal = refusal);
            }
            else
            {
                isAttached = true;
            }
        }

        // The copies may have expired during a long wait for a master.
        var isOld = TimeProvider.System.GetElapsedTime(startedAt) > TextStore.Grace / 2;
        if (bundle is not null && isAttached && (!pending.IsStored || isOld))
        {
            await texts.WriteLocalAsync(bundle, stop);
        }

        return lastRefusal;
    }

    public async Task<bool> ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        await CommitAsync(
            incident,
            attachment with
            {
                Claim = (ulong)Random.Shared.NextInt64(1, long.MaxValue),
            },
            new(null),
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

    private async Task<string?> CommitAsync(
        IncidentId id,
        Attachment attachment,
        PendingTexts pending,
        CancellationToken stop
    )
    {
        var collector = attachment.Collector.IsAgent ? attachment.Collector : options.Node.Id;
        attachment = AttachmentBounds.Fit(attachment) with { Collector = collector };
        var result = await cluster.CommitAsync(PrepareAsync, CommitPolicy.Repeatable, stop);
        return result.IsCommitted ? null : result.Reason;

        async Task<Proposal> PrepareAsync(CancellationToken limit)
        {
            // A status costs the core far more, but it also waits for a core that is starting.
            var incident = currentTopology.State.Incidents.GetValueOrDefault(id)
                ?? (await ReadAsync(limit)).State.Incidents.GetValueOrDefault(id);
            if (incident is null)
            {
                return Proposal.Refused($"no incident {id}");
            }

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
            if (pending is { Bundle: { } bundle, IsStored: false } && attachment.Sha256.Length > 0)
            {
                pending.IsStored = await texts.WriteAsync(await ReadAsync(limit), bundle, limit);
                if (!pending.IsStored)
                {
                    return Proposal.Refused("no node could store the text; free space in the data directories");
                }
            }

            return Proposal.Of(new EntryPayload.Attached(id, attachment, current?.Index ?? default));
        }
    }

    private sealed record PendingTexts(TextBundle? Bundle)
    {
        public bool IsStored { get; set; }
    }
}
