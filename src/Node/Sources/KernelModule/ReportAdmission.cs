using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Paces the kernel reports of agents, of which thousands can come at once and to every server. Not thread-safe.</summary>
/// <remarks>The master raises a report at once. The other servers raise it only if the kernel still lacks its ack a second later.</remarks>
internal sealed class ReportAdmission
{
    private const int UncommittedOnMasterMax = 256;
    private const int UncommittedElsewhereMax = 64;

    private static readonly TimeSpan MasterGoesFirstFor = TimeSpan.FromSeconds(1);

    // The server that acked may have died before it recorded that.
    private static readonly TimeSpan AckRecordedWithin = TimeSpan.FromSeconds(10);

    // A report that the log never stores, such as one about a removed node, must not keep its place.
    private static readonly TimeSpan PlaceLasts = TimeSpan.FromSeconds(10);

    private readonly Queue<(KernelExchange Exchange, Instant At)> waiting = new();
    private readonly Queue<(KernelExchange Exchange, Instant At)> acked = new();
    private readonly Dictionary<ReportId, Instant> uncommitted = [];
    private object? settledWith;

    public bool IsBusy => waiting.Count + acked.Count > 0;

    /// <summary>Reports are waiting because the log is behind.</summary>
    public bool IsBacklogged { get; private set; }

    public void Add(KernelExchange exchange, Instant now) => waiting.Enqueue((exchange, now));

    /// <summary>Frees the places of the reports that the log has.</summary>
    public void Settle(IncidentBook book, Instant now)
    {
        var hasNews = !ReferenceEquals(settledWith, book.ByReport);
        settledWith = book.ByReport;
        foreach (var (report, at) in uncommitted)
        {
            if ((hasNews && book.ByReport.ContainsKey(report)) || now - at > PlaceLasts)
            {
                uncommitted.Remove(report);
            }
        }
    }

    /// <summary>The next exchange whose report is to be raised; null: none now.</summary>
    public KernelExchange? Next(IncidentBook book, bool isMaster, Instant now)
    {
        while (acked.TryPeek(out var oldest) && now - oldest.At >= AckRecordedWithin)
        {
            waiting.Enqueue(acked.Dequeue());
        }

        while (waiting.TryPeek(out var first) && (isMaster || now - first.At >= MasterGoesFirstFor))
        {
            var isNeeded = !first.Exchange.IsDropped && !ReplayCheck.IsOver(first.Exchange.Event, book);
            if (isNeeded && first.Exchange.IsConfirmed && now - first.At < AckRecordedWithin)
            {
                acked.Enqueue(waiting.Dequeue());
                continue;
            }

            if (isNeeded && uncommitted.Count >= (isMaster ? UncommittedOnMasterMax : UncommittedElsewhereMax))
            {
                IsBacklogged = true;
                return null;
            }

            waiting.Dequeue();
            if (isNeeded)
            {
                uncommitted[first.Exchange.Report.Id] = now;
                return first.Exchange;
            }
        }

        IsBacklogged = false;
        return null;
    }
}
