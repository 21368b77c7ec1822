using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A message between two members.</summary>
public closed record Message
{
    /// <summary>The first message on a connection, in both directions. All other messages are dropped until it is accepted.</summary>
    /// <param name="Cluster">None if the sender's disk is empty.</param>
    /// <param name="TopologyDigest">The digest of the sender's active topology, as 64 hex digits.</param>
    /// <param name="Nonce">A random number that identifies the sender's process.</param>
    /// <param name="Answers">Echoes the receiver's nonce, or is 0 if the sender does not know it yet.</param>
    /// <param name="WantsAnswer">The sender still needs a hello that echoes its own nonce.</param>
    public sealed record Hello(
        NodeId Node,
        BootIdentity Boot,
        DiskId Disk,
        ClusterId Cluster,
        string TopologyDigest,
        ulong Nonce,
        ulong Answers,
        bool WantsAnswer
    ) : Message
    {
        /// <summary>Echoes the <see cref="Frame.SentAt"/> of the hello that this one answers, which is on the receiver's clock. It proves
        /// that the sender has run since then. Null if it answers none, or the sender does not say.</summary>
        public Instant? AnswersSentAt { get; init; }

        /// <summary>Every quorum recovery that the sender knows of, oldest first.</summary>
        public EquatableArray<RecoveryMark> Recoveries { get; init; }

        /// <summary>The digests of the other topologies in the sender's log. A peer that runs with one of them may connect (M4).</summary>
        public EquatableArray<string> RelatedDigests { get; init; }

        /// <summary>The version of the sender's <c>rasd</c>, for display. Empty if its release does not send one.</summary>
        public string Version { get; init; } = "";

        /// <summary>The sender's heartbeat timing. All zero if its release does not send it.</summary>
        public HeartbeatTiming Timing { get; init; }

        /// <summary>The highest feature level that the sender supports.</summary>
        public int SupportedFeatureLevel { get; init; } = FeatureLevels.Supported;

        /// <summary>Whether the sender is willing to vote.</summary>
        public VotePreference VotePreference { get; init; }

        /// <summary>The sender has no cluster because its ledger was damaged or deleted.</summary>
        public bool HasLostLedger { get; init; }
    }

    /// <summary>Rejects a hello. The reason is for the other side's log.</summary>
    public sealed record Refused(string Reason) : Message;

    /// <summary>Shows that the sender is alive, and says when it last heard each node on each rail.</summary>
    public sealed record Heartbeat(BootIdentity Boot, EquatableArray<Heard> Vector) : Message
    {
        /// <summary>The version of the sender's active topology, or 0 if that is still the one from its file.</summary>
        public long TopologyVersion { get; init; }

        /// <summary>The sender alternates between rails, so the next heartbeat on this link comes only after one on each other
        /// rail.</summary>
        public bool TakesTurns { get; init; }

        /// <summary>The sender's wall clock in Unix ms, to show clock skew; set outside the core. It decides nothing. 0: not
        /// sent.</summary>
        public long WallUnixMs { get; init; }

        /// <summary>Whether the sender's kernel would report a panic, for display; set outside the core.</summary>
        public PanicReportingState PanicReporting { get; init; }

        /// <summary>The 32-bit ids of up to two cluster keys that the sender accepts; set outside the core. 0: none.</summary>
        public ulong KeyIds { get; init; }

        /// <summary>When the sender's own self-test last passed, for display; set outside the core. 0: never.</summary>
        public uint SelfTestUnixSeconds { get; init; }

        /// <summary><see cref="PanicReporting"/> is about sysSentry's drivers; set outside the core.</summary>
        public bool UsesSentryDrivers { get; init; }

        /// <summary>The sender's ways to report a panic besides the kernel module; set outside the core.</summary>
        public CapturePaths CapturePaths { get; init; }

        /// <summary>One bit for each member whose netconsole test line the sender has received; set outside the core.</summary>
        public uint NetconsoleHeard { get; init; }

        /// <summary>The sender's own health problems; set outside the core.</summary>
        public EquatableArray<ProblemCode> Problems { get; init; } = [];

        /// <summary>Changes when the sender has a new report of its configuration; set outside the core. 0: it does not say.</summary>
        public uint ConfigurationRevision { get; init; }
    }

    /// <summary>Asks a suspect, a node whose heartbeats the master has missed, whether it is alive. It is sent on every rail and through
    /// peers.</summary>
    /// <param name="Number">Identifies this suspicion. The reply echoes it, so that an old reply cannot clear a new suspicion.</param>
    public sealed record LivenessProbe(ulong Number) : Message;

    /// <summary>The suspect's answer to <see cref="LivenessProbe"/>, with its current boot.</summary>
    public sealed record LivenessReply(ulong Number, BootIdentity Boot) : Message;

    /// <summary>Asks the master whether an incident proves its node dead.</summary>
    /// <param name="MaxAgeMs">The node's last heartbeat must be no older than this, or it may have rebooted unnoticed.</param>
    public sealed record DeathQuery(ulong Nonce, IncidentId Incident, long MaxAgeMs) : Message;

    /// <summary>Answers <see cref="DeathQuery"/>; no objection means yes.</summary>
    public sealed record DeathReply(ulong Nonce, string Objection) : Message;

    /// <summary>Before it grants a proof of death, the master asks what signs of life the receiver has seen of an incident's
    /// node.</summary>
    public sealed record SignsQuery(ulong Number, IncidentId Incident, NodeId Node) : Message
    {
        /// <summary>
        /// For an agent, the entry that registered its current boot. The receiver answers only once it has committed that.
        /// </summary>
        public LogIndex JoinedAt { get; init; }
    }

    /// <summary>Answers <see cref="SignsQuery"/>. With number 0 it is sent unasked, because the sender has seen a sign of life that the log
    /// lacks.</summary>
    public sealed record SignsReply(ulong Number, IncidentId Incident, LifeSigns Signs) : Message;

    /// <summary>An empty message that only carries the acknowledgements in the frame's header.</summary>
    public sealed record LinkAck : Message;

    /// <summary>One hop through a peer that still reaches the destination.</summary>
    /// <param name="Sequence">Counted by the origin's process. Relays use it to drop duplicates.</param>
    public sealed record Relayed(NodeId Origin, NodeId Destination, ulong Sequence, int HopsLeft, Message Inner)
        : Message
    {
        /// <summary>A hash of the quorum recoveries that the origin knows of. The frame's own lineage is that of the relay.</summary>
        public Lineage Lineage { get; init; }
    }

    /// <summary>A cluster's first entry, for a node whose disk knows no cluster.</summary>
    public sealed record Adopt(Entry BootstrapEntry) : Message;

    /// <summary>A witness's report, on its way to the master and the voters.</summary>
    public sealed record Reporting(Report Report) : Message
    {
        /// <summary>When the receiver decoded the message; the report's instants are relative to that. Null means in this step. It is not
        /// transmitted.</summary>
        public Instant? ReadAt { get; init; }
    }

    /// <summary>The master's answer to one report.</summary>
    /// <param name="DecidedAt">On the sender's clock, and not transmitted. See <see cref="Freshness"/>.</param>
    public sealed record Answering(
        ReportId Report,
        IncidentId? Incident,
        Verdict Verdict,
        ulong Result,
        Term Term,
        Instant DecidedAt
    ) : Message;

    /// <summary>A witness tells the master whether its ack succeeded. It repeats this until it sees the outcome in the log.</summary>
    /// <param name="LeftMs">How much of the window was left at the ack, by the witness's clock; null if there is no window.</param>
    public sealed record Releasing(
        IncidentId Incident,
        ReportId Report,
        Verdict Verdict,
        ReleaseOutcome Outcome,
        long? LeftMs
    ) : Message;

    /// <summary>A node's periodic message to the master, which uses it to register the boot, to locate handlers and to close
    /// incidents.</summary>
    /// <param name="Handlers">Names of the handlers connected here now.</param>
    /// <param name="Process">The nonce of the sender's process.</param>
    public sealed record Presence(BootIdentity Boot, DiskId Disk, ulong Process, EquatableArray<string> Handlers)
        : Message
    {
        /// <summary>The delay in transit so far. Each node that receives the message adds its own hop.</summary>
        public TimeSpan Held { get; init; }
    }

    /// <summary>A server tells the master from which agents it gets no heartbeats.</summary>
    public sealed record AgentsObserved(AgentObservation Seen) : Message
    {
        /// <summary>By the sender's clock. The codec adds the time since then to <see cref="Held"/>.</summary>
        public Instant? ObservedAt { get; init; }

        /// <summary>How long it was delayed in transit.</summary>
        public TimeSpan Held { get; init; }
    }

    /// <summary>Forwards a proposal to the master. The sender repeats it, so it must be idempotent.</summary>
    public sealed record Asking(ulong Nonce, EntryPayload Proposal) : Message
    {
        /// <summary>The term of the master that is asked. The message is ignored in any other term.</summary>
        public Term Term { get; init; }

        /// <summary>How many revocations the sender had committed when it authorized the caller. A master that knows more refuses an
        /// operator's request, because the caller's credential may be among them. See <see cref="RevocationRecord.CountFor"/>.</summary>
        public int Revocations { get; init; }
    }

    /// <summary>The master's answer to a proposal. An empty refusal means that the committed state satisfies it.</summary>
    public sealed record Granting(ulong Nonce, string Refusal, RefusalCode Code = RefusalCode.Final) : Message
    {
        /// <summary>The master's commit index, in answer to a read barrier (<see cref="EntryPayload.NoOp"/>); otherwise zero.</summary>
        public LogIndex Commit { get; init; }

        /// <summary>The term in which the master decided.</summary>
        public Term Term { get; init; }
    }

    /// <summary>The master starts a handler that is connected to the receiver. A duplicate starts nothing.</summary>
    /// <param name="Process">The nonce from the receiver's <see cref="Presence"/>. Any other process ignores the call.</param>
    /// <param name="DecidedAt">On the sender's clock, and not transmitted. See <see cref="Freshness"/>.</param>
    public sealed record HandlerStart(HandlerCall Call, ulong Process, Instant DecidedAt) : Message;

    /// <summary>A handler's answer, on its way to the master.</summary>
    public sealed record HandlerAnswer(IncidentId Incident, HandlerResult Result) : Message
    {
        /// <summary>The term of the call that this answers, since each master makes its own calls. 0 if there was no call.</summary>
        public Term Term { get; init; }
    }

    /// <summary>Raft's pre-vote, which changes no state at the receiver.</summary>
    /// <param name="Disk">The sender's disk id, as in the other Raft messages. A voter is a node with a particular disk (B2).</param>
    /// <param name="Because">A failure report about the leader's current boot, which allows a fast failover (protocol.md 5), or
    /// null.</param>
    public sealed record PreVote(Term Term, DiskId Disk, LogIndex LastIndex, Term LastTerm, Report? Because) : Message;

    public sealed record PreVoteReply(Term Term, DiskId Disk, bool Granted) : Message;

    /// <summary>Raft's RequestVote.</summary>
    /// <param name="Transfer">True: the leader itself asked for it (TimeoutNow).</param>
    public sealed record RequestVote(
        Term Term,
        DiskId Disk,
        LogIndex LastIndex,
        Term LastTerm,
        Report? Because,
        bool Transfer
    ) : Message;

    /// <summary>Answers <see cref="RequestVote"/>. It is sent only after the vote is on disk.</summary>
    public sealed record RequestVoteReply(Term Term, DiskId Disk, bool Granted) : Message;

    /// <summary>Raft's AppendEntries. Without entries it is the leader's "beat", which is separate from <see cref="Heartbeat"/>.</summary>
    /// <param name="Probe">Number of this request in its term; comes back in the reply.</param>
    public sealed record AppendEntries(
        Term Term,
        DiskId Disk,
        LogIndex PreviousIndex,
        Term PreviousTerm,
        LogIndex CommitIndex,
        ulong Probe,
        EquatableArray<Entry> Entries
    ) : Message
    {
        /// <summary>The delay in transit so far. Each receiver adds its own hop, unless that took less than one beat.</summary>
        public TimeSpan Held { get; init; }

        /// <summary>The time of the entry at <see cref="PreviousIndex"/>; null if unknown. A voter whose disk was rolled back can give one
        /// term a second leader, and then only the time tells two entries with the same index and term apart (B9).</summary>
        public long? PreviousUnixMs { get; init; }
    }

    /// <summary>Answer to <see cref="AppendEntries"/>.</summary>
    /// <param name="Matched">If accepted, the index up to which the log is fsynced and equals the leader's. Otherwise, where the leader
    /// should try next.</param>
    public sealed record AppendEntriesReply(Term Term, DiskId Disk, bool Accepted, LogIndex Matched, ulong Probe)
        : Message;

    /// <summary>Raft's InstallSnapshot, in one piece; travels on the bulk stream.</summary>
    public sealed record InstallSnapshot(Term Term, DiskId Disk, Snapshot Snapshot, ulong Probe) : Message;

    /// <summary>The leader tells its successor to campaign at once. It is valid only in the term that it names.</summary>
    /// <param name="DecidedAt">On the sender's clock, and not transmitted. A stale message is dropped, because the leader accepts entries
    /// again once it gives up the transfer, and the successor may lack those.</param>
    public sealed record TimeoutNow(Term Term, Instant DecidedAt) : Message;
}

/// <summary>What a node last heard of another on one rail.</summary>
/// <param name="AgoMs">The time since the last frame, less the observer's own pauses, or -1 if this process has had none.</param>
/// <param name="Refused">The last attempt to connect was refused by a live host.</param>
public readonly record struct Heard(NodeId Node, Die Die, int AgoMs, bool Refused);

/// <summary>A message with its link's header.</summary>
/// <param name="Sequence">Number of this frame on its link, from 1; 0: wants no acknowledgement.</param>
/// <param name="AckHighest">The highest number received on this link; 0: none yet.</param>
/// <param name="AckBits">Bit k: number AckHighest - 1 - k has been received too.</param>
public sealed record Frame(ulong Sequence, ulong AckHighest, ulong AckBits, Message Message)
{
    /// <summary>When the transport encoded the frame, on the sender's monotonic clock and to the microsecond. Null if the sender does not
    /// say.</summary>
    public Instant? SentAt { get; init; }

    /// <summary>The sender's process. Sequence numbers and times are valid only within it.</summary>
    public ProcessMark Process { get; init; }

    /// <summary>
    /// A hash of the quorum recoveries that the sender knows of. No consensus messages pass between different lineages (R4).
    /// </summary>
    public Lineage Lineage { get; init; }
}
