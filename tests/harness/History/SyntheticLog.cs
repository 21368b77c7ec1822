using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Harness.History;

/// <summary>Writes a synthetic replicated log with chosen times.</summary>
public sealed class SyntheticLog
{
    public static readonly ClusterId Cluster = new(1);

    private readonly Dictionary<NodeId, BootIdentity> boots = [];
    private readonly List<Entry> entries = [];
    private long taken;

    public SyntheticLog()
    {
        entries.Add(new(new(1), new(1), new EntryPayload.Bootstrapped(Cluster, [])));
        entries.Add(new(new(2), new(1), new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported)));
    }

    public IReadOnlyList<Entry> Entries => entries;

    /// <summary>The time of the next entries.</summary>
    public long UnixMs { get; set; }

    private long Count => taken + entries.Count;

    public BootIdentity BootOf(NodeId node) => boots[node];

    public IncidentId Add(EntryPayload payload)
    {
        entries.Add(new(new(Count + 1), new(1), payload) { UnixMs = UnixMs });
        return new(entries[^1].Index);
    }

    /// <summary>Removes the entries so far, so that a long log need not be in memory. The next ones follow them.</summary>
    public List<Entry> Take()
    {
        List<Entry> batch = [.. entries];
        taken += batch.Count;
        entries.Clear();
        return batch;
    }

    public void Boot(NodeId node, string kernel, string model = "", string firmware = "")
    {
        var boot = boots[node] = new(new((UInt128)Count), boots.GetValueOrDefault(node).Counter + 1);
        Add(new EntryPayload.Joined(node, boot, new(1)));
        Add(new EntryPayload.BootDescribed(node, boot.Id, new(kernel, 0, model, firmware), 0));
    }

    public IncidentId Open(
        NodeId node,
        EventKind kind,
        string text = "",
        bool isDrill = false,
        BootIdentity? boot = null
    )
    {
        var id = ReportId.ForNonce(
            new(0),
            new(1),
            isDrill ? ReportOrigin.Drill : ReportOrigin.Said,
            kind,
            (UInt128)Count
        );
        var report = new EventReport(
            id,
            null,
            null,
            node,
            default,
            0,
            Waiter.Nobody,
            null,
            text.Length > 0 ? new EventDetail.Text(text) : null
        );
        return Add(
            new EntryPayload.Opened(
                node,
                boot ?? boots[node],
                0,
                kind,
                kind == EventKind.Silent ? null : report,
                0,
                null,
                []
            )
        );
    }

    public void Close(IncidentId incident, CloseReason reason) => Add(new EntryPayload.Closed(incident, reason, ""));

    public void AttachTrace(IncidentId incident, string cause, string signature) =>
        Add(
            new EntryPayload.Attached(
                incident,
                new(AttachmentTypes.StackTrace, AttachmentSources.Kdump, UnixMs, "synthetic")
                {
                    Cause = cause,
                    Signature = signature,
                },
                default
            )
        );

    /// <summary>Makes it the ledger of a cluster's only member, which has not run yet.</summary>
    public async Task StoreAsync(string folder)
    {
        var opening = Ledger.Open(new() { Folder = folder, QueuedMax = int.MaxValue });
        using var ledger = opening.Ledger;
        entries[0] = entries[0] with
        {
            Payload = new EntryPayload.Bootstrapped(Cluster, [new(new(0), opening.State.Disk)]),
        };
        var failure = "";
        ledger.Start(new(_ => { }, _ => { }, reason => failure = reason));
        ledger.Enqueue(
            new(1),
            DiskWrite.Nothing with
            {
                HardState = new(Cluster, new(1), null),
                Append = [.. entries],
            }
        );
        ledger.Enqueue(new Effect.Committed([.. entries], entries[^1].Index));
        if (!await ledger.FlushAsync(CancellationToken.None))
        {
            throw new IOException($"cannot write the ledger: {failure}");
        }
    }
}
