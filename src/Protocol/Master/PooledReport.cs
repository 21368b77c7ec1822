using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A report in the <see cref="ReportPool"/>, with what is needed to answer it.</summary>
internal sealed class PooledReport(Report report, Instant receivedAt)
{
    /// <summary>The report, with the earliest time and the shortest window of all its copies.</summary>
    public Report Report { get; set; } = report;

    public Instant ReceivedAt { get; } = receivedAt;

    /// <summary>
    /// When it first arrived since its last answer. The master answers "unknown victim" only if a majority, or etcd, has confirmed its
    /// leadership since then, because a deposed master may have a stale topology (F5).
    /// </summary>
    public Instant AskedAt { get; set; } = receivedAt;

    /// <summary>It must not open an incident unless its witness resends it.</summary>
    /// <remarks>For example, its incident was closed and has been dropped, or its victim was unknown in the previous topology.</remarks>
    public bool IsForgotten { get; set; }

    /// <summary>The commit index at which the log was last found to lack this failure; null if that was never checked.</summary>
    /// <remarks>It saves the pool from searching the incidents again before the next commit, which is costly in a storm.</remarks>
    public LogIndex? LackedAt { get; set; }

    /// <summary>The node under which the pool lists it as a failure; null: none.</summary>
    /// <remarks>It is not looked up again, because an agent that joins or is removed meanwhile would change the result.</remarks>
    public NodeId? IndexedVictim { get; set; }

    /// <summary>Where the answer goes: the witness, or each server that has forwarded an agent's report.</summary>
    public List<NodeId> AnswerTo { get; } = report.Id.Witness.IsAgent ? [] : [report.Id.Witness];

    /// <summary>It has waited for handlers as long as it could, so a repeat is answered at once.</summary>
    public bool IsDue { get; set; }

    /// <summary>The answer must be sent by then, even if handlers are still running; never if nobody waits.</summary>
    public Instant AckBy => Report.AckBy;
}
