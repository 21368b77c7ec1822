using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Something that happened in the core, for logs, metrics, the console and tests. The protocol does not depend on it.</summary>
public closed record DiagnosticEvent
{
    /// <summary>A link carries frames of an accepted peer.</summary>
    public sealed record LinkUp(LinkId Link) : DiagnosticEvent;

    /// <summary>A link has no connection any more.</summary>
    public sealed record LinkDown(LinkId Link, LinkLoss Loss) : DiagnosticEvent;

    /// <summary>A frame was not acknowledged in time, so another route is used and a new connection is dialled.</summary>
    public sealed record LinkSuspect(LinkId Link, TimeSpan Waited) : DiagnosticEvent;

    /// <summary>A suspect link acknowledges again.</summary>
    public sealed record LinkRecovered(LinkId Link) : DiagnosticEvent;

    /// <summary>This node has refused a peer.</summary>
    public sealed record PeerRefused(LinkId Link, string Reason) : DiagnosticEvent;

    /// <summary>A peer has refused this node.</summary>
    public sealed record RefusedByPeer(LinkId Link, string Reason) : DiagnosticEvent;

    public sealed record RoleChanged(RaftRole Role, Term Term) : DiagnosticEvent;

    /// <summary>The master that this node knows has changed. Null means that it knows none.</summary>
    public sealed record MasterChanged(NodeId? Master, Term Term) : DiagnosticEvent;

    /// <summary>This master has asked another voter to take over.</summary>
    public sealed record HandingOver(NodeId To, HandoverReason Reason) : DiagnosticEvent;

    /// <summary>The bootstrap waits for a missing node. This is emitted again when the reason changes.</summary>
    public sealed record FirstStartWaits(string Reason) : DiagnosticEvent;

    /// <summary>The cluster's first entry was made here.</summary>
    public sealed record ClusterBootstrapped(ClusterId Cluster) : DiagnosticEvent;

    /// <summary>This disk now belongs to a cluster.</summary>
    public sealed record ClusterAdopted(ClusterId Cluster) : DiagnosticEvent;

    /// <summary>The master has begun to change the control group.</summary>
    public sealed record GroupChanging(EntryPayload.GroupChanged Change) : DiagnosticEvent;

    /// <summary>A change of the control group is committed.</summary>
    public sealed record GroupChanged(EntryPayload.GroupChanged Change) : DiagnosticEvent;

    /// <summary>A change of the control group is needed for this node, but is not allowed yet. This is emitted again when the reason
    /// changes.</summary>
    public sealed record GroupChangeWaits(NodeId Node, string Reason) : DiagnosticEvent;

    /// <summary>A node reports less of the log on its disk than it had acknowledged (B5).</summary>
    public sealed record DiskWentBack(NodeId Node, LogIndex Known, LogIndex Reported) : DiagnosticEvent;

    /// <summary>A peer has reported a recovery that this node's log does not have yet.</summary>
    public sealed record RecoveryLearned(RecoveryMark Mark) : DiagnosticEvent;

    /// <summary>A recovery has excluded this node's disk.</summary>
    public sealed record Retired(string Reason) : DiagnosticEvent;

    /// <summary>This node has switched to a newly committed topology.</summary>
    public sealed record TopologyTaken(long Version, string Digest, int NodeCount) : DiagnosticEvent;

    /// <summary>This release cannot read the committed topology, so the node keeps its current one.</summary>
    public sealed record TopologyUnreadable(long Version, string Problem) : DiagnosticEvent;

    /// <summary>A source on this node has received a report.</summary>
    /// <param name="LeftMs">How much of its window remains; null if it has none.</param>
    public sealed record ReportRaised(EventReport Report, long? LeftMs) : DiagnosticEvent;

    /// <summary>A sysSentry record that is identical to one just acked was ignored, because a second ack could release a later event
    /// (D3).</summary>
    public sealed record CopySwallowed(ReportId Report) : DiagnosticEvent;

    /// <summary>The master has received a report from a witness.</summary>
    public sealed record ReportReceived(ReportId Report, NodeId Witness) : DiagnosticEvent;

    /// <summary>A report names a node that is not in the topology.</summary>
    public sealed record UnknownVictim(ReportId Report, string Address) : DiagnosticEvent;

    public sealed record EntryCommitted(Entry Entry) : DiagnosticEvent;

    /// <summary>A committed entry has closed an incident, either explicitly or by registering a new boot of its victim.</summary>
    /// <param name="Term">The term of that entry.</param>
    /// <param name="By">Who closed the incident, or empty if the protocol did.</param>
    public sealed record IncidentClosed(IncidentId Incident, Term Term, CloseReason Reason, string By)
        : DiagnosticEvent;

    /// <summary>The master has sent an answer to a witness.</summary>
    public sealed record AnswerSent(ReportId Report, IncidentId? Incident, Verdict Verdict) : DiagnosticEvent;

    /// <summary>This node has acked a report, or has failed to.</summary>
    public sealed record ReleaseDone(ReportId Report, Verdict Verdict, ReleaseOutcome Outcome, long? LeftMs)
        : DiagnosticEvent;

    /// <summary>The report's window has ended. The report is still delivered.</summary>
    public sealed record WindowEnded(ReportId Report) : DiagnosticEvent;

    /// <summary>An unanswered report was dropped because the outbox was full.</summary>
    public sealed record OutboxShed(ReportId Report) : DiagnosticEvent;

    /// <summary>Writes to the disk fail. Messages that depend on them are held back.</summary>
    public sealed record StorageStalled(string Reason) : DiagnosticEvent;

    public sealed record StorageResumed : DiagnosticEvent;

    /// <summary>Why this node cannot use the external store (etcd); null: it can again.</summary>
    public sealed record StoreProblem(string? Problem) : DiagnosticEvent;

    /// <summary>This process did not run for a while.</summary>
    public sealed record Paused(TimeSpan For) : DiagnosticEvent;

    /// <summary>This node's heartbeat to itself came back late, so its receive queue is backed up. The delay does not count against
    /// peers.</summary>
    public sealed record Starved(TimeSpan For) : DiagnosticEvent;

    /// <summary>The master has missed a node's heartbeats, and probes it through peers.</summary>
    /// <param name="For">The time since the last frame from that node.</param>
    public sealed record NodeSuspected(NodeId Node, TimeSpan For, EquatableArray<NodeId> Through) : DiagnosticEvent;

    /// <summary>A suspect is heard again, or has answered.</summary>
    /// <param name="Through">The peer through whom the answer came; null: heard directly.</param>
    public sealed record SuspicionRefuted(NodeId Node, NodeId? Through) : DiagnosticEvent;

    /// <summary>How this node sees another has changed.</summary>
    public sealed record HealthChanged(NodeId Node, NodeHealth Health) : DiagnosticEvent;

    /// <summary>More handlers are connected than this node's periodic message to the master can name. The rest are not called.</summary>
    public sealed record HandlersUnannounced(int Announced, int Others) : DiagnosticEvent;

    /// <summary>An ack, alarm or handler start waited too long to be carried out, so the I/O layer handed it back to be decided again.</summary>
    public sealed record DecisionStale(string What) : DiagnosticEvent;

    /// <summary>A frame made no sense here and was dropped.</summary>
    public sealed record FrameDropped(LinkId Link, string Reason) : DiagnosticEvent
    {
        /// <summary>The reason for a frame that does not come from the peer's current process.</summary>
        public const string OfAnotherProcess = "from a different process of the peer";
    }
}

public enum RaftRole
{
    /// <summary>Receives the log, whether or not it is a voter.</summary>
    Follower,

    /// <summary>Runs a pre-vote.</summary>
    PreCandidate,

    /// <summary>Asks for votes.</summary>
    Candidate,

    /// <summary>The master.</summary>
    Leader,
}

/// <summary>How well this node hears another. It depends only on heartbeats and connections, never on failure reports.</summary>
public enum NodeHealth
{
    /// <summary>Never heard by this process.</summary>
    Unknown,

    /// <summary>Heard on every rail.</summary>
    Up,

    /// <summary>Heard, but not on every rail.</summary>
    Degraded,

    /// <summary>Not heard here, but its machine refuses connections, so the machine runs and <c>rasd</c> does not.</summary>
    AgentDown,

    /// <summary>Not heard here.</summary>
    Unheard,
}
