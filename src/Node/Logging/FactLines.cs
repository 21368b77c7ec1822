using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The log lines. Warning: someone should look. Error: a word may be lost. A window of -1 ms: none.</summary>
internal static partial class FactLines
{
    [LoggerMessage(Level = LogLevel.Debug, EventName = "link.up", Message = "Link to {Peer} die {Die} is up")]
    public static partial void LinkUp(this ILogger log, string peer, int die);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "link.down",
        Message = "Link to {Peer} die {Die} is down: {Loss}"
    )]
    public static partial void LinkDown(this ILogger log, string peer, int die, LinkLoss loss);

    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "link.suspect",
        Message = "Link to {Peer} die {Die} did not acknowledge within {WaitedMs} ms; using another route and reconnecting"
    )]
    public static partial void LinkSuspect(this ILogger log, string peer, int die, long waitedMs);

    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "link.sound",
        Message = "Link to {Peer} die {Die} has recovered"
    )]
    public static partial void LinkSound(this ILogger log, string peer, int die);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "peer.refused",
        Message = "{Peer} on die {Die} is rejected: {Reason}"
    )]
    public static partial void PeerRefused(this ILogger log, string peer, int die, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "peer.refuses",
        Message = "{Peer} on die {Die} rejected this node: {Reason}"
    )]
    public static partial void RefusedByPeer(this ILogger log, string peer, int die, string reason);

    [LoggerMessage(Level = LogLevel.Debug, EventName = "raft.role", Message = "This node is {Role} in term {Term}")]
    public static partial void RoleChanged(this ILogger log, RaftRole role, long term);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "master.changed",
        Message = "Master is {Master} in term {Term}"
    )]
    public static partial void MasterChanged(this ILogger log, string master, long term);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "cluster.waits",
        Message = "Waiting to bootstrap the cluster: {Reason}"
    )]
    public static partial void FirstStartWaits(this ILogger log, string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "cluster.founded",
        Message = "Bootstrapped cluster {Cluster}"
    )]
    public static partial void ClusterFounded(this ILogger log, ClusterId cluster);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "cluster.adopted",
        Message = "This data directory now belongs to cluster {Cluster}"
    )]
    public static partial void ClusterAdopted(this ILogger log, ClusterId cluster);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "group.changing",
        Message = "Voter {Node} is being {Step} ({Cause})"
    )]
    public static partial void GroupChanging(this ILogger log, string node, string step, string cause);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "group.changed",
        Message = "Voters are now {Voters}: {Node} {Step} ({Cause})"
    )]
    public static partial void GroupChanged(this ILogger log, string voters, string node, string step, string cause);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "group.waits",
        Message = "Cannot change the voting membership of {Node} yet: {Reason}"
    )]
    public static partial void GroupChangeWaits(this ILogger log, string node, string reason);

    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "disk.went_back",
        Message = "The log of {Node} went back from entry {Known} to {Said} (restored or faulty disk); it no longer counts towards a quorum"
    )]
    public static partial void DiskWentBack(this ILogger log, string node, long known, long said);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "map.taken",
        Message = "Using topology version {Version}: {NodeCount} nodes, digest {Digest}"
    )]
    public static partial void MapTaken(this ILogger log, long version, string digest, int nodeCount);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.file_outdated",
        Message = "{Path} is outdated; using topology version {Version} from the ledger (digest {Digest}). Update the file with rasctl topology get"
    )]
    public static partial void MapFileOutdated(this ILogger log, string path, long version, string digest);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.file_unknown",
        Message = "{Path} matches no topology in this node's ledger; using version {Version} (digest {Digest}) unless the master has a newer one. To apply the file, run rasctl topology apply"
    )]
    public static partial void MapFileUnknown(this ILogger log, string path, long version, string digest);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.removed",
        Message = "{Node} is not in topology version {Version}, so its peers reject it. Add it again with rasctl topology apply"
    )]
    public static partial void MapHasUsNot(this ILogger log, string node, long version);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.leaving",
        Message = "{Node} is not in topology version {Version} but is still a voter; keep it running until the master removes it from the voters"
    )]
    public static partial void MapLeaving(this ILogger log, string node, long version);

    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "map.unreadable",
        Message = "Cannot read topology version {Version}: {Problem}. Keeping the previous one; check that this node runs the same rasd version as the master"
    )]
    public static partial void MapUnreadable(this ILogger log, long version, string problem);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "word.raised",
        Message = "{Kind} of {Victim} reported to this node ({Report}); {Left}"
    )]
    public static partial void WordRaised(
        this ILogger log,
        EventKind kind,
        string victim,
        ReportId report,
        string left
    );

    [LoggerMessage(Level = LogLevel.Debug, EventName = "word.copy", Message = "Ignored a duplicate of report {Report}")]
    public static partial void CopySwallowed(this ILogger log, ReportId report);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "word.received",
        Message = "{Kind} reported by {Witness} ({Report})"
    )]
    public static partial void WordReceived(this ILogger log, EventKind kind, string witness, ReportId report);

    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "wire.brought",
        Message = "{Report} arrived first over {Wire} from {Peer} die {Die}"
    )]
    public static partial void ReportBrought(this ILogger log, ReportId report, string wire, string peer, int die);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "word.unknown",
        Message = "{Report} is about {Address}, which is not in the topology; no incident"
    )]
    public static partial void UnknownVictim(this ILogger log, ReportId report, string address);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "answer.sent",
        Message = "Answer {Verdict} for {Witness} ({Report}), incident {Incident}"
    )]
    public static partial void AnswerSent(
        this ILogger log,
        Verdict verdict,
        string witness,
        ReportId report,
        long incident
    );

    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "release.begun",
        Message = "Answer {Verdict} for {Report} received; sending the ack"
    )]
    public static partial void ReleaseBegun(this ILogger log, Verdict verdict, ReportId report);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "release.done",
        Message = "{Outcome}: answer {Verdict} for {Report}; {Left}"
    )]
    public static partial void ReleaseDone(
        this ILogger log,
        ReleaseOutcome outcome,
        Verdict verdict,
        ReportId report,
        string left
    );

    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "window.over",
        Message = "The window of {Report} expired without an ack; still trying to deliver the report. Check rasctl status"
    )]
    public static partial void WindowEnded(this ILogger log, ReportId report);

    [LoggerMessage(
        EventName = "outbox.shed",
        Message = "Too many pending reports: dropped {Report}, which is lost unless a voter has it"
    )]
    public static partial void OutboxShed(this ILogger log, LogLevel level, ReportId report);

    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "storage.stalled",
        Message = "Cannot write to the ledger: {Reason}. Check the disk of the data directory; rasd keeps retrying"
    )]
    public static partial void StorageStalled(this ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning, EventName = "storage.resumed", Message = "The ledger is writable again")]
    public static partial void StorageResumed(this ILogger log);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "loop.starved",
        Message = "This node is overloaded: a heartbeat to itself took {ForMs} ms. Peer timeouts are extended to match"
    )]
    public static partial void Starved(this ILogger log, long forMs);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.suspected",
        Message = "No heartbeat from {Node} for {ForMs} ms; probing it through {Peers}"
    )]
    public static partial void NodeSuspected(this ILogger log, string node, long forMs, string peers);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.refuted",
        Message = "{Node} is responding again{Through}"
    )]
    public static partial void SuspicionRefuted(this ILogger log, string node, string through);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "loop.paused",
        Message = "This process did not run for {ForMs} ms"
    )]
    public static partial void Paused(this ILogger log, long forMs);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.health",
        Message = "{Node} looks {Health} from here"
    )]
    public static partial void HealthChanged(this ILogger log, string node, NodeHealth health);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "decision.stale",
        Message = "Re-evaluating a decision that expired before it was carried out: {What}"
    )]
    public static partial void DecisionStale(this ILogger log, string what);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.joined",
        Message = "{Node} joined with boot {Boot}, boot counter {Tag} (entry {Index})"
    )]
    public static partial void NodeJoined(this ILogger log, string node, BootId boot, int tag, long index);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "incident.opened",
        Message = "Incident {Incident} is committed: {Kind} of {Victim} (term {Term})"
    )]
    public static partial void IncidentOpened(
        this ILogger log,
        long incident,
        EventKind kind,
        string victim,
        long term
    );

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "incident.answered",
        Message = "Incident {Incident}: handler verdict {Verdict}, result {Result}"
    )]
    public static partial void IncidentAnswered(this ILogger log, long incident, Verdict verdict, ulong result);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "incident.released",
        Message = "Incident {Incident}: {Outcome} at {Witness}; {Left}"
    )]
    public static partial void IncidentReleased(
        this ILogger log,
        long incident,
        ReleaseOutcome outcome,
        string witness,
        string left
    );

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "incident.closed",
        Message = "Incident {Incident} is closed: {Reason} {By}"
    )]
    public static partial void IncidentClosed(this ILogger log, long incident, CloseReason reason, string by);

    [LoggerMessage(
        Level = LogLevel.Critical,
        EventName = "alarm",
        Message = "ALARM incident {Incident}: {Kind} of {Victim}"
    )]
    public static partial void Alarm(this ILogger log, long incident, EventKind kind, string victim);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "frame.dropped",
        Message = "A frame on {Link} was dropped: {Reason}"
    )]
    public static partial void FrameDropped(this ILogger log, Fabric.LinkId link, string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "rasd.started",
        Message = "rasd {Version} is up: node {Node} of cluster \"{Cluster}\", {Nodes} nodes, boot {Boot}, boot counter {Tag}, listening on {Listen}"
    )]
    public static partial void Started(
        this ILogger log,
        string version,
        string node,
        string cluster,
        int nodes,
        BootId boot,
        int tag,
        string listen
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "rasd.rootless_traces",
        Message = "Incident traces will have no root span: .NET {Runtime} does not allow setting a span id"
    )]
    public static partial void TracesWithoutRoot(this ILogger log, Version runtime);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "recording.ended",
        Message = "Stopped recording to {File}: {Reason}"
    )]
    public static partial void RecordingEnded(this ILogger log, string file, string reason);

    [LoggerMessage(Level = LogLevel.Critical, EventName = "rasd.failed", Message = "rasd is exiting: {Reason}")]
    public static partial void Failed(this ILogger log, string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "timing.changed",
        Message = "The topology changed timing or limits; restarting the protocol core to apply them"
    )]
    public static partial void TimingChanged(this ILogger log);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "rasd.handed_over",
        Message = "Handed over before stopping: {Master} is master in term {Term}"
    )]
    public static partial void HandedOver(this ILogger log, string master, long term);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "rasd.not_handed_over",
        Message = "Stopping without handing over to another master: {Reason}"
    )]
    public static partial void NotHandedOver(this ILogger log, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "recovery.learned",
        Message = "Quorum recovery {Epoch} was run on {Survivor}; this node now follows its log"
    )]
    public static partial void RecoveryLearned(this ILogger log, long epoch, string survivor);

    [LoggerMessage(
        Level = LogLevel.Critical,
        EventName = "recovery.retired",
        Message = "This node has left the cluster: {Reason}"
    )]
    public static partial void Retired(this ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Information, EventName = "rasd.stopped", Message = "rasd has stopped")]
    public static partial void Stopped(this ILogger log);

    [LoggerMessage(Level = LogLevel.Information, EventName = "rasd.stopping", Message = "Received {Signal}; stopping")]
    public static partial void Stopping(this ILogger log, System.Runtime.InteropServices.PosixSignal signal);

    [LoggerMessage(Level = LogLevel.Warning, EventName = "map.warning", Message = "Topology warning: {Problem}")]
    public static partial void MapWarning(this ILogger log, string problem);

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "feature.raised",
        Message = "The cluster is now at feature level {FeatureLevel} (entry {Index})"
    )]
    public static partial void FeatureLevelRaised(this ILogger log, int featureLevel, long index);
}
