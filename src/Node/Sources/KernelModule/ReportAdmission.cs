using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Paces the kernel reports of agents, of which thousands can come at once and to every server. Not thread-safe.</summary>
/// <remarks>The master raises a report at once. The other servers step in when the master makes no progress, not when it is busy.</remarks>
internal sealed class ReportAdmission(NodeId self)
{
    private const int UncommittedOnMasterMax = 512;
    private const int UncommittedElsewhereMax = 64;

    private static readonly TimeSpan MasterGoesFirstFor = TimeSpan.FromSeconds(1);

    // The server that acked may have died before it recorded that.
    private static readonly TimeSpan AckRecordedWithin = TimeSpan.FromSeconds(10);

    // A report that the log never stores, such as one about a removed node, must not keep its place.
    private static readonly TimeSpan PlaceLasts = TimeSpan.FromSeconds(10);

    private readonly Queue<(KernelExchange Exchange, Instant At)> waiting = new();
    private readonly Queue<(KernelExchange Exchange, Instant At)> acked = new();
    private readonly Queue<(KernelExchange Exchange, Instant At)> withHandlers = new();
    private readonly Dictionary<ReportId, Instant> uncommitted = [];
    private NodeId? lastMaster;
    private object? settledWith;
    private long newestIncident;
    private Instant masterProgressAt;

    public bool IsBusy => waiting.Count + acked.Count + withHandlers.Count > 0;

    /// <summary>Reports are waiting because the log, or the master, is behind.</summary>
    public bool IsBacklogged { get; private set; }

    public void Add(KernelExchange exchange, Instant now) => waiting.Enqueue((exchange, now));

    /// <summary>Frees the places of the reports that the log has.</summary>
    public void Settle(ClusterState state, NodeId? master, Instant now)
    {
        var hasNews = !ReferenceEquals(settledWith, state.ByReport);
        settledWith = state.ByReport;
        if (hasNews)
        {
            NoteProgress(state, master, now);
        }

        foreach (var (report, at) in uncommitted)
        {
            if ((hasNews && state.ByReport.ContainsKey(report)) || now - at > PlaceLasts)
            {
                uncommitted.Remove(report);
            }
        }
    }

    /// <summary>The next exchange whose report is to be raised; null: none now.</summary>
    public KernelExchange? Next(ClusterState state, NodeId? master, Instant now)
    {
        var isMaster = master == self;
        while (acked.TryPeek(out var oldest) && now - oldest.At >= AckRecordedWithin)
        {
            waiting.Enqueue(acked.Dequeue());
        }

        while (
            withHandlers.TryPeek(out var held) && (master != lastMaster || IsLastChance(held.Exchange, held.At, now))
        )
        {
            waiting.Enqueue(withHandlers.Dequeue());
        }

        lastMaster = master;
        while (waiting.TryPeek(out var first) && (isMaster || now - first.At >= MasterGoesFirstFor))
        {
            var isNeeded = !first.Exchange.IsDropped && !ReplayCheck.IsOver(first.Exchange.Event, state);
            if (isNeeded && first.Exchange.IsConfirmed && now - first.At < AckRecordedWithin)
            {
                acked.Enqueue(waiting.Dequeue());
                continue;
            }

            // In a storm, a report from every server would triple the work of the master, which has only to wait.
            if (
                isNeeded
                && !isMaster
                && waiting.Count + withHandlers.Count > UncommittedElsewhereMax
                && !IsLastChance(first.Exchange, first.At, now)
                && WaitsForHandlers(first.Exchange, state, master)
            )
            {
                withHandlers.Enqueue(waiting.Dequeue());
                continue;
            }

            var isFull = uncommitted.Count >= (isMaster ? UncommittedOnMasterMax : UncommittedElsewhereMax);
            if (isNeeded && (isFull || (!isMaster && IsLeftToMaster(first.Exchange, first.At, now))))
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

    /// <summary>The master has committed its own report of this event, and holds the ack for a required handler.</summary>
    private static bool WaitsForHandlers(KernelExchange exchange, ClusterState state, NodeId? master) =>
        state.OpenFatal(exchange.Event.Node) is { IsAnswered: false, RequiresHandlers: true } incident
        && incident.Reports.Exists(report =>
            report.Report.Id.Witness == master && ReplayCheck.IsOfEvent(report.Report.Id, exchange.Event)
        );

    /// <summary>The last tenth of its window has begun. The master's acks may not reach this kernel.</summary>
    private static bool IsLastChance(KernelExchange exchange, Instant at, Instant now) =>
        !(now - at < (exchange.Report.WindowEnds - at) * 0.9);

    /// <summary>Only for three quarters of its window, since this kernel may be one that cannot reach the master.</summary>
    private bool IsLeftToMaster(KernelExchange exchange, Instant at, Instant now)
    {
        var window = exchange.Report.WindowEnds - at ?? 2 * AckRecordedWithin;
        return now - masterProgressAt < MasterGoesFirstFor && now - at < window * 0.75;
    }

    private void NoteProgress(ClusterState state, NodeId? master, Instant now)
    {
        var known = newestIncident;
        foreach (var incident in state.NewestFirst().Take(UncommittedElsewhereMax))
        {
            if (incident.Id.Index.Value <= known)
            {
                return;
            }

            newestIncident = Math.Max(newestIncident, incident.Id.Index.Value);
            if (
                incident is { Victim.IsAgent: true, Reports: [{ Report.Id: var report }, ..] }
                && report.Witness == master
            )
            {
                masterProgressAt = now;
                return;
            }
        }
    }
}
