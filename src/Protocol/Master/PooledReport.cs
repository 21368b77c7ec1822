using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A word that a control node holds: for its leader's sake as a follower, to be answered as leader.</summary>
internal sealed class PooledReport(Report report, Instant receivedAt)
{
    /// <summary>The word; its window is the shortest heard.</summary>
    public Report Report { get; set; } = report;

    public Instant ReceivedAt { get; } = receivedAt;

    /// <summary>Said for the first time since its last answer.</summary>
    public Instant AskedAt { get; set; } = receivedAt;

    /// <summary>Its incident was closed long ago and is kept no more, or it was nobody's by the map before: it is no news, unless its witness says it again.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>It is a death that the book lacked when the log was committed up to here; null: nobody has looked.</summary>
    public LogIndex? LackedAt { get; set; }

    /// <summary>Where the answer goes: the witness, or each server that has forwarded an agent's report.</summary>
    public List<NodeId> AnswerTo { get; } = report.Id.Witness.IsAgent ? [] : [report.Id.Witness];

    /// <summary>It has waited for handlers as long as it could, so a repeat is answered at once.</summary>
    public bool IsDue { get; set; }

    /// <summary>The answer must leave by then, whatever handlers do; never: nobody waits.</summary>
    public Instant AckBy => Report.AckBy;
}
