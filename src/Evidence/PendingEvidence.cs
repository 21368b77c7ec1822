using System.Collections.Concurrent;
using System.Threading.Channels;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>Holds signs that a node is down until its boot has an incident, and drops those that the node survives.</summary>
/// <remarks>It keeps the first attachment for each node, boot and key, so repeats cost nothing.</remarks>
/// <param name="count">Counts "contradicted" and "expired".</param>
public sealed class PendingEvidence(IEvidenceSink sink, Action<string> count)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan InFlight = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<(NodeId, BootId, (string, string, string)), Item> items = new();
    private readonly Channel<bool> wake = Channel.CreateBounded<bool>(1);

    /// <summary>Queues an attachment for the boot that the node has in <paramref name="status"/>. Never blocks.</summary>
    public void Add(ClusterView status, NodeId node, Attachment attachment)
    {
        if (node != status.Node && status.State.NodeBoots.GetValueOrDefault(node)?.Current.Id is { } boot)
        {
            items.TryAdd((node, boot, attachment.Key), new(node, boot, attachment, status.At));
            wake.Writer.TryWrite(true);
        }
    }

    /// <summary>Attaches until cancelled. It has no timer while the queue is empty.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await (items.IsEmpty ? wake.Reader.ReadAsync(stop).AsTask() : Task.Delay(Interval, stop));
            var status = await sink.ViewAsync(stop);
            foreach (var (key, item) in items.ToArray().OrderBy(static pair => pair.Value.At))
            {
                if (await SettleAsync(item, status, stop))
                {
                    items.TryRemove(key, out _);
                }
            }
        }
    }

    private async Task<bool> SettleAsync(Item item, ClusterView status, CancellationToken stop)
    {
        var (heardAt, isHeard) = (status.HeardAt(item.Node), status.IsHeard(item.Node));
        var incident = IncidentMatch.OfBoot(status.State, item.Node, item.Boot);
        var hasRebooted = incident is { Closed: CloseReason.Rebooted };
        if (!hasRebooted && heardAt > item.At + InFlight)
        {
            count("contradicted");
        }
        else if (incident is not null && (hasRebooted || (!isHeard && !incident.IsOutlived)))
        {
            if (!incident.Attachments.Any(record => record.Attachment.Key == item.Attachment.Key))
            {
                await sink.AttachAsync(incident.Id, item.Attachment, null, stop);
            }
        }
        else if (status.At - item.At > MaxWait)
        {
            count("expired");
        }
        else
        {
            return false;
        }

        return true;
    }

    private sealed record Item(NodeId Node, BootId Boot, Attachment Attachment, Instant At);
}
