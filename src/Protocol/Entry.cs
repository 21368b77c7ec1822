using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One entry of the replicated log. Every node stores the same bytes for it.</summary>
public sealed record Entry(LogIndex Index, Term Term, EntryPayload Payload)
{
    /// <summary>The master's wall clock at the append; null without a clock, in the logs of release 0.1.0, and in a first entry
    /// from before release 0.6.0.</summary>
    public long? UnixMs { get; init; }

    /// <summary>How many indexes the log leaves out before this entry. Only the first entry after <see cref="LostHistory"/> skips any, so
    /// that the indexes of the lost entries, which were also incident ids, are not used again.</summary>
    public long Skipped { get; init; }

    /// <summary>The index of the entry before this one.</summary>
    public LogIndex Previous => new(Index.Value - Skipped - 1);

    /// <summary>The entries that a <see cref="EntryPayload.Batch"/> stands for, which all have its index; otherwise this one.</summary>
    internal IEnumerable<Entry> Parts =>
        Payload is EntryPayload.Batch batch ? batch.Parts.Select(part => this with { Payload = part }) : [this];

    /// <summary>The entry that a master appends after <paramref name="last"/>.</summary>
    internal static Entry After(LogIndex last, Term term, EntryPayload payload, long? unixMs)
    {
        var entry = payload is EntryPayload.LedgerLost lost
            ? LostHistory.FirstEntryAfter(last, term, payload, unixMs ?? lost.Audit?.UnixMs ?? 0)
            : new Entry(last.Next, term, payload);
        return entry with { UnixMs = unixMs };
    }
}

/// <summary>The content of an entry. A few cases are only requests to the master and never reach the log.</summary>
public closed record EntryPayload
{
    /// <summary>The most nodes that one entry can name.</summary>
    public const int NodesMax = Limits.AgentCountMax + Limits.NodeCountMax;

    /// <summary>An action that an operator can request, or the entry that the master makes of it.</summary>
    public closed record Command : EntryPayload
    {
        /// <summary>Null if rasd acts by itself, or below feature level 10. The command then has no <see cref="CommandFinished"/>.</summary>
        public CommandTicket? Ticket { get; init; }
    }

    /// <summary>The result of a command. From feature level 10.</summary>
    /// <remarks>As a request, it is a server's own verdict, which the master records unless the command has a result.</remarks>
    public sealed record CommandFinished(CommandTicket Ticket, CommandResult Result) : EntryPayload;

    /// <summary>A new master's first entry. As in Raft, committing it also commits the entries of earlier terms.</summary>
    /// <remarks>As a request it is a read barrier: it appends nothing, and completes once the caller has everything that the master had
    /// committed.</remarks>
    public sealed record NoOp : EntryPayload;

    /// <summary>The first entry of a cluster: its id and first control group (B2, B3).</summary>
    /// <param name="Voters">The first voters, as the topology names them. One without a disk id was missing at bootstrap: it counts towards
    /// the group's size but cannot vote, until it is removed.</param>
    /// <param name="Audit">The operator who bootstrapped without the missing voters; null for an automatic bootstrap.</param>
    public sealed record Bootstrapped(ClusterId Cluster, EquatableArray<Voter> Voters, AuditDetails? Audit = null)
        : EntryPayload
    {
        /// <summary>The operator has given up a lost ledger, with <c>rasctl cluster init --start-empty</c>. From feature level
        /// 10.</summary>
        public bool StartsEmpty { get; init; }

        public IEnumerable<NodeId> Missing() =>
            Voters.Where(static voter => voter.Disk.IsNone).Select(static voter => voter.Node);
    }

    /// <summary>Registers a node's boot.</summary>
    public sealed record Joined(NodeId Node, BootIdentity Boot, DiskId Disk) : EntryPayload;

    /// <summary>Opens an incident. The incident's id is this entry's index.</summary>
    /// <param name="Boot">The boot that failed. Its id is zero if the boot is unknown or not registered yet (F2).</param>
    /// <param name="SurvivedIncidents">How many earlier incidents this boot has survived.</param>
    /// <param name="Kind">The initial kind. Later reports can escalate it.</param>
    /// <param name="Report">The first report; null if the master declared the node unresponsive.</param>
    /// <param name="AgeMs">The report's age when the master appended this entry.</param>
    /// <param name="LeftMs">How much of the window remained at that time; null if there is no window.</param>
    /// <param name="Handlers">The incident's handlers. Later declarations do not change the list (H2).</param>
    public sealed record Opened(
        NodeId Victim,
        BootIdentity Boot,
        int SurvivedIncidents,
        EventKind Kind,
        EventReport? Report,
        long AgeMs,
        long? LeftMs,
        EquatableArray<HandlerDeclaration> Handlers
    ) : EntryPayload
    {
        /// <summary>The node's next boot found that this one had ended unnoticed, so this entry also closes the incident (F6).</summary>
        public bool IsFoundAtBoot { get; init; }

        /// <summary>Its handlers and other automatic actions wait until a <see cref="HoldDecided"/> or a report lets them start
        /// (H6).</summary>
        public bool AwaitsHoldDecision { get; init; }

        /// <summary>The condition that it sets, if its kind is <see cref="EventKind.Condition"/>.</summary>
        public Condition? Condition { get; init; }

        /// <summary>The <see cref="Ordered"/> entry for which the condition is set; zero: none.</summary>
        public LogIndex Order { get; init; }

        /// <summary>An operator set this quarantine through release 0.4.0 or earlier, so it has no <see cref="Order"/>.</summary>
        public bool IsLegacyOrder { get; init; }
    }

    /// <summary>The handlers and other automatic actions of these incidents are held, or may start (H6).</summary>
    /// <remarks>They are held if too many nodes become unresponsive at once, because a failed switch makes live nodes look dead.</remarks>
    /// <param name="Audit">The operator who released them; null: the master decided.</param>
    public sealed record HoldDecided(EquatableArray<IncidentId> Incidents, bool IsHeld, AuditDetails? Audit) : Command
    {
        /// <summary>Most incidents of one entry.</summary>
        public const int IncidentsMax = 256;
    }

    /// <summary>A further report for an incident. It is stored even if the incident is closed (F4).</summary>
    public sealed record Reported(IncidentId Incident, EventReport Report, long AgeMs, long? LeftMs) : EntryPayload;

    /// <summary>The handlers' verdict (H4).</summary>
    /// <param name="Result">For an OOM, the pages that all handlers freed. For a power-off, any value but zero is a veto. Otherwise the
    /// highest result of any handler.</param>
    public sealed record Answered(
        IncidentId Incident,
        Verdict Verdict,
        ulong Result,
        EquatableArray<HandlerResult> Results
    ) : EntryPayload;

    /// <summary>What a witness did with the answer to one report. Only this entry can mark an incident as acked.</summary>
    /// <param name="LeftMs">What was left of the window when the witness tried to ack, by its own clock; null: no window.</param>
    public sealed record Released(
        IncidentId Incident,
        ReportId Report,
        Verdict Verdict,
        ReleaseOutcome Outcome,
        long? LeftMs
    ) : EntryPayload;

    /// <summary>The heartbeats of an open incident's victim have stopped too.</summary>
    public sealed record FellSilent(IncidentId Incident, BootIdentity Boot) : EntryPayload;

    /// <summary>The evidence on which the master declared a node unresponsive: who last heard it, when, and on which rail.</summary>
    /// <param name="Asked">The peers through which the master probed the node without getting an answer.</param>
    /// <param name="Contacts">The last contacts of the master and of every node that the master could hear, sorted by node and rail.</param>
    public sealed record SilenceSeen(
        IncidentId Incident,
        EquatableArray<NodeId> Asked,
        EquatableArray<LastContact> Contacts
    ) : EntryPayload;

    /// <summary>Small entries about many agents, which are applied in order. From feature level 10.</summary>
    /// <param name="Parts">Each is about another incident, so an incident's own entries still have distinct indexes.</param>
    public sealed record Batch(EquatableArray<EntryPayload> Parts) : EntryPayload
    {
        public const int PartsMax = 128;

        /// <summary>The incident that a part is about; null if the payload cannot be a part.</summary>
        public static IncidentId? IncidentOf(EntryPayload part) =>
            part switch
            {
                Released released => released.Incident,
                FellSilent silent => silent.Incident,
                SilenceSeen seen => seen.Incident,
                _ => null,
            };
    }

    /// <param name="By">The operator who closed the incident; empty if it closed automatically.</param>
    public sealed record Closed(IncidentId Incident, CloseReason Reason, string By) : Command
    {
        /// <summary>The operator's reason, for the audit log.</summary>
        public string Why { get; init; } = "";

        /// <summary>A random number that lets the requesting server tell its own entry from an identical one; zero below feature level
        /// 9.</summary>
        public ulong Request { get; init; }
    }

    /// <summary>Adds or removes exactly one voter (G1). It takes effect when it is appended, not when it is committed.</summary>
    /// <param name="Voters">All voters in order, so that a snapshot needs only the newest change.</param>
    /// <param name="Changed">The voter that is added or removed.</param>
    /// <param name="Incident">The incident that caused a removal (G3); null for any other cause.</param>
    public sealed record GroupChanged(
        EquatableArray<Voter> Voters,
        Voter Changed,
        GroupCause Cause,
        IncidentId? Incident
    ) : EntryPayload
    {
        public bool IsAddition => Voters.Contains(Changed);

        /// <summary>The new group differs from the old one by <see cref="Changed"/> and nothing else.</summary>
        public bool IsOneStepFrom(EquatableArray<Voter> before) =>
            IsAddition
                ? Voters.Count == before.Count + 1 && !before.Contains(Changed) && before.All(Voters.Contains)
                : Voters.Count == before.Count - 1 && before.Contains(Changed) && Voters.All(before.Contains);
    }

    /// <summary>A voter has lost its disk, and with it the votes and entries that it had acknowledged. The old disk id may not vote again
    /// (B4, B5).</summary>
    /// <param name="New">The node's present disk. It equals the old one if that disk was rolled back.</param>
    public sealed record DiskLost(NodeId Node, DiskId Old, DiskId New) : EntryPayload;

    /// <summary>Drains a running node, so that it gives up its vote before someone stops it (G5). The drain ends when the node reboots.</summary>
    /// <param name="IsOff">Cancels the drain.</param>
    public sealed record StopPlanned(NodeId Node, BootIdentity Boot, bool IsOff, AuditDetails Audit) : Command;

    /// <summary>An operator, or a master that is stopping, asks to transfer the master role. The entry does not say whether that
    /// succeeded.</summary>
    /// <param name="To">The requested successor; null for any suitable voter.</param>
    public sealed record HandoverAsked(NodeId? To, AuditDetails Audit) : Command;

    /// <summary>Quorum recovery: a majority of voters is lost, and an operator lets one survivor continue alone with its own log.</summary>
    /// <remarks>This is the only membership change that needs no majority. For its risks, see docs/internals/adr/0012-recovery.md.</remarks>
    /// <param name="Epoch">One more than the recovery before; 1 for the first.</param>
    /// <param name="BaseTerm">The term of the preceding entry. Anything that the old group wrote after that entry may be lost.</param>
    /// <param name="Survivor">The only voter from here on. Other nodes are promoted in the usual way (G4).</param>
    /// <param name="Lost">The voters whose disks are declared lost. Those disks never take part again.</param>
    public sealed record Recovered(
        long Epoch,
        Term BaseTerm,
        Voter Survivor,
        EquatableArray<Voter> Lost,
        AuditDetails Audit
    ) : EntryPayload
    {
        /// <summary>The survivor's log is a backup. From feature level 10.</summary>
        public bool IsRestore { get; init; }
    }

    /// <summary>This cluster replaces one whose ledger was lost. The entry's index is above all of that ledger's. From feature level 10.</summary>
    /// <param name="Audit">Set if a server noticed the loss because an agent of an earlier cluster asked to join; its reason names both.
    /// Null: an operator ordered the empty start, as <see cref="Bootstrapped"/> records.</param>
    public sealed record LedgerLost(AuditDetails? Audit) : EntryPayload;

    /// <summary>An admin gives up the ledger whose loss the servers have noticed. From feature level 10.</summary>
    public sealed record LedgerLossAccepted(AuditDetails Audit) : Command;

    /// <summary>Replaces the whole topology. It takes effect when it is committed (M1).</summary>
    /// <remarks>In a request, the version is 0, there are no former nodes, and the only ancestor is the topology that the caller
    /// edited.</remarks>
    /// <param name="Version">Counts the applied changes from 1. The topology that the cluster started with is version 0.</param>
    /// <param name="Ancestors">The digests of earlier topologies, oldest first. The last is that of the topology being replaced.</param>
    /// <param name="Text">The content of the topology file.</param>
    /// <param name="Former">The nodes that were in an earlier topology but are not in this one, sorted by id.</param>
    public sealed record TopologyChanged(
        long Version,
        EquatableArray<string> Ancestors,
        string Text,
        EquatableArray<FormerNode> Former,
        AuditDetails Audit
    ) : Command;

    /// <summary>Declares a handler, or replaces its declaration (H1).</summary>
    public sealed record HandlerDeclared(HandlerDeclaration Handler) : EntryPayload;

    /// <summary>Removes a handler's declaration.</summary>
    public sealed record HandlerDropped(string Name) : Command
    {
        /// <summary>The operator who dropped it, from feature level 9. With it, this is an audit entry.</summary>
        public AuditDetails? Audit { get; init; }
    }

    /// <summary>Declares a notification channel. It is notified only of incidents that come after this entry.</summary>
    public sealed record ChannelDeclared(string Name) : EntryPayload
    {
        /// <summary>Replaces the channel's topics, from feature level 9. Null leaves them unchanged, and an empty list removes the
        /// channel.</summary>
        public EquatableArray<ChannelTopic>? Topics { get; init; }
    }

    /// <summary>Records the progress of one notification about one incident to one channel.</summary>
    /// <param name="Attempt">For a start, the attempt's number from 1. For a final stage, the number of attempts made, which may be 0.</param>
    /// <param name="By">The node that sends the notification, or that recorded its outcome.</param>
    /// <param name="Process">Identifies that node's process, so that a restarted rasd does not mistake its predecessor's attempt for its
    /// own.</param>
    /// <param name="Detail">Text for the operator; may be empty.</param>
    public sealed record Notified(
        IncidentId Incident,
        string Channel,
        NotificationMoment Moment,
        NotificationStage Stage,
        int Attempt,
        NodeId By,
        ulong Process,
        string Detail
    ) : EntryPayload
    {
        /// <summary>How many notes the incident had when the message was made.</summary>
        public int NoteCount { get; init; }
    }

    /// <summary>Suppresses the notifications of matching incidents for a time. The incidents are still recorded and handled.</summary>
    /// <param name="Node">The first node that it covers; null covers all nodes.</param>
    /// <param name="Kinds">The kinds that it covers; empty covers all kinds.</param>
    /// <param name="UntilUnixMs">Its end, by the wall clock.</param>
    /// <param name="IsMaintenance">It is a maintenance window.</param>
    public sealed record Muted(
        NodeId? Node,
        EquatableArray<EventKind> Kinds,
        long UntilUnixMs,
        bool IsMaintenance,
        AuditDetails Audit
    ) : Command
    {
        /// <summary>This maintenance also takes its nodes out of service: see <see cref="MaintenanceDrains"/>. From feature level 10.</summary>
        public bool Drains { get; init; }

        /// <summary>Further nodes, ascending and above <see cref="Node"/>.</summary>
        public EquatableArray<NodeId> MoreNodes { get; init; }

        /// <summary>The nodes that it names, ascending; empty: it covers every node.</summary>
        public EquatableArray<NodeId> AllNodes => Node is { } first ? [first, .. MoreNodes] : [];

        /// <summary>The incident matches its nodes and kinds. The caller checks whether the mute has expired.</summary>
        public bool Covers(Incident incident) =>
            Includes(incident.Victim) && (Kinds.Count == 0 || Kinds.Contains(incident.Kind));

        /// <summary>True if it names this node, or names no node and so applies to all.</summary>
        public bool Includes(NodeId node) => Node is null || Node == node || MoreNodes.AsSpan().BinarySearch(node) >= 0;
    }

    /// <summary>Ends a mute early.</summary>
    /// <param name="Mute">The index of the mute's entry.</param>
    public sealed record Unmuted(LogIndex Mute, AuditDetails Audit) : Command
    {
        /// <summary>From feature level 9: the nodes for which it ends, ascending; empty: all. It continues for the others.</summary>
        public EquatableArray<NodeId> Nodes { get; init; }

        /// <summary>True if it names this node, or names no node and so applies to all.</summary>
        public bool Includes(NodeId node) => Nodes.Count == 0 || Nodes.AsSpan().BinarySearch(node) >= 0;
    }

    /// <summary>Every node supports this feature level; once this is committed, its formats may be written.</summary>
    public sealed record FeatureLevelRaised(int Level) : EntryPayload;

    /// <summary>Evidence is added to an incident, open or closed.</summary>
    /// <param name="Replaces">The entry of the current version, or zero. The master checks it, so a late copy cannot undo an update.</param>
    public sealed record Attached(IncidentId Incident, Attachment Attachment, LogIndex Replaces) : EntryPayload;

    /// <summary>Records an action on a node in the audit log, and changes nothing else.</summary>
    public sealed record Audited(string Action, NodeId Node, string Detail, AuditDetails Audit) : EntryPayload
    {
        public EquatableArray<NodeId> MoreNodes { get; init; }
    }

    /// <summary>These certificates and tokens are refused by every node.</summary>
    public sealed record Revoked(EquatableArray<string> Serials) : EntryPayload
    {
        /// <summary>The server whose revocation list has them, from feature level 9. With it, this is an audit entry.</summary>
        public AuditDetails? Audit { get; init; }
    }

    /// <summary>A user has signed out of the console.</summary>
    /// <param name="Session">Lower-case hex digits.</param>
    /// <param name="UntilUnixMs">When the session would have expired.</param>
    /// <param name="AtUnixMs">The time of the request. Sessions that had expired by then are forgotten.</param>
    public sealed record SessionEnded(string Session, string Holder, long UntilUnixMs, long AtUnixMs) : EntryPayload
    {
        /// <summary>How many sessions have ever been ended, including this one; zero in a request. A snapshot drops expired sessions, so a
        /// replay could not count them.</summary>
        public int Number { get; init; }
    }

    /// <summary>What a node runs in a boot; it replaces an earlier description.</summary>
    public sealed record BootDescribed(NodeId Node, BootId Boot, BootDetails Details, long UptimeMs) : EntryPayload;

    /// <summary>A node's BMC or console was tested, and <paramref name="Proof"/> is the result.</summary>
    /// <param name="Replaces">The entry of the current proof, or zero. The master checks it, so a late copy cannot undo a change.</param>
    public sealed record AccessChecked(NodeId Node, AccessProof Proof, LogIndex Replaces) : EntryPayload;

    /// <summary>An agent is new, or has new addresses.</summary>
    /// <param name="Token">The serial of its join token.</param>
    public sealed record AgentRegistered(NodeId Node, string Name, EquatableArray<HostPort> Addresses, string Token)
        : EntryPayload
    {
        /// <summary>What that token allows.</summary>
        public AgentTerms Terms { get; init; }
    }

    /// <summary>Only a request. The master appends <see cref="AgentRegistered"/> and <see cref="Joined"/> as needed.</summary>
    /// <param name="Source">The IP address that the agent's call came from.</param>
    /// <param name="After">The entry of the node's current boot when the call was accepted; zero: it had none. The master checks it, so a
    /// delayed request cannot end a boot that has joined since.</param>
    /// <param name="Holder">The node whose credential the caller holds; null: it has only a join token.</param>
    /// <param name="Token">The serial of that token.</param>
    public sealed record AgentJoinRequested(
        string Name,
        EquatableArray<HostPort> Addresses,
        string Source,
        BootId Boot,
        LogIndex After,
        NodeId? Holder,
        string Token
    ) : EntryPayload
    {
        /// <summary>What that token allows.</summary>
        public AgentTerms Terms { get; init; }

        /// <summary>An operator has approved this refused machine, so it is let in at its next attempt. Only the master may set
        /// this.</summary>
        public bool IsApproved { get; init; }

        /// <summary>The master appends it as <see cref="BootDescribed"/>, so that it shares the join's commit.</summary>
        public (BootDetails Details, long UptimeMs)? Description { get; init; }
    }

    /// <summary>A machine asks to join and is refused.</summary>
    /// <param name="SinceUnixMs">When this name was first refused from this address; 0: not known.</param>
    public sealed record JoinRefused(AgentJoinRequested Request, JoinRefusal Refusal, long SinceUnixMs) : EntryPayload
    {
        /// <summary>The machine no longer asks.</summary>
        public bool IsOver { get; init; }
    }

    /// <summary>These agents are no longer monitored, and their names are free.</summary>
    public sealed record AgentsRemoved(EquatableArray<NodeId> Nodes, AuditDetails Audit) : EntryPayload
    {
        /// <summary>A release before 0.6.0 removed them because they expired, and did not audit that.</summary>
        public bool IsExpiry { get; init; }

        /// <summary>The <see cref="Ordered"/> entry that this one carries out, which is audited in its place; zero if there is none.</summary>
        public LogIndex Order { get; init; }
    }

    /// <summary>These members and agents have exactly these labels from here on.</summary>
    /// <param name="Labels">Sorted by key.</param>
    public sealed record NodesLabelled(
        EquatableArray<NodeId> Nodes,
        EquatableArray<NodeLabel> Labels,
        AuditDetails Audit
    ) : EntryPayload
    {
        /// <summary>The <see cref="Ordered"/> entry that this one carries out, which is audited in its place; zero if there is none.</summary>
        public LogIndex Order { get; init; }
    }

    /// <summary>These agents are expected, and have not joined yet.</summary>
    /// <param name="First">The id of the first node; the others have consecutive ids. A request for new nodes has zero, because the master
    /// assigns the ids. A request with the ids of agents that are already expected corrects their addresses.</param>
    public sealed record NodesDeclared(NodeId First, EquatableArray<DeclaredNode> Nodes, AuditDetails Audit)
        : EntryPayload
    {
        /// <summary>Most nodes of one entry.</summary>
        public const int NodesPerEntryMax = 4096;

        /// <summary>The request comes from an automatic import, so the master leaves out the names of removed agents instead of adding them
        /// again.</summary>
        public bool KeepsRemovals { get; init; }

        /// <summary>In the order of <see cref="Nodes"/>.</summary>
        public IEnumerable<NodeId> Ids() =>
            Enumerable.Range(First.Value, Nodes.Count).Select(static id => new NodeId(id));
    }

    /// <summary>A condition has a new count or reason, or is cleared.</summary>
    /// <param name="Condition">The complete condition, so that a snapshot needs only the latest change.</param>
    /// <param name="By">The operator who cleared it; empty: none did.</param>
    public sealed record ConditionChanged(IncidentId Incident, Condition Condition, bool IsCleared, string By)
        : EntryPayload;

    /// <summary>Only a request, from a node about its own condition. The master appends <see cref="Opened"/> or
    /// <see cref="ConditionChanged"/>.</summary>
    /// <param name="After">The commit index at which it was made. It is refused if the condition has changed since.</param>
    public sealed record ConditionRequested(NodeId Node, Condition Condition, bool IsCleared, LogIndex After)
        : EntryPayload;

    /// <summary>Only a request. The master appends <see cref="Ordered"/>.</summary>
    /// <param name="After">The commit index at which it was made. The master refuses a request so old that it may have decided it already
    /// and forgotten that.</param>
    public sealed record OrderRequested(Order Order, LogIndex After) : Command;

    /// <summary>The master's decision on an order. Once it is committed, this master or a later one carries it out.</summary>
    /// <param name="Order">The order, reduced to the nodes, joins, incident or issue that it changes, or to those that caused the
    /// refusal.</param>
    public sealed record Ordered(Order Order, OrderRefusal Refusal) : Command
    {
        /// <summary>For a removal, the nodes whose quarantine it ends.</summary>
        public EquatableArray<NodeId> Quarantined { get; init; }

        /// <summary>It is accepted and changes something, so it is the order's audit entry.</summary>
        public bool IsChange =>
            Refusal == OrderRefusal.None
            && Order switch
            {
                Order.Quarantine or Order.EndConditions or Order.Label or Order.Remove or Order.AnnotateOutages => Order
                    .Nodes
                    .Count > 0,
                Order.Approve approve => approve.Joins.Count > 0,
                Order.Revoke revoke => revoke.Subject.Length > 0,
                Order.Annotate note => note.Incident is not null,
                Order.ChangeIssue change => change.Issue is not null,
            };
    }

    /// <summary>An order adds a note to the first incident of a node's outage. From feature level 10.</summary>
    /// <param name="Order">The <see cref="Ordered"/> entry that this one carries out, which is audited in its place.</param>
    public sealed record Noted(IncidentId Incident, OutageNote Note, string By, LogIndex Order) : EntryPayload;

    /// <summary>A node's state in Slurm or Kubernetes has changed. From feature level 10.</summary>
    /// <param name="Incident">One of the node's outage, which keeps the record. Null in a request: the master opens one.</param>
    public sealed record SchedulerSeen(NodeId Node, IncidentId? Incident, SchedulerState State) : EntryPayload;

    /// <summary>Marks the latest order as carried out: all its entries precede this one.</summary>
    public sealed record OrderDone : EntryPayload;

    /// <summary>An entry written by a newer release. Its bytes are stored and replicated unchanged.</summary>
    public sealed record Unknown(EquatableArray<byte> Bytes) : EntryPayload;
}

/// <summary>The log up to an index, with every entry dropped that no longer matters. Replaying it gives the state.</summary>
/// <param name="LastIndex">The last index that the snapshot covers.</param>
/// <param name="LastTerm">That entry's term.</param>
/// <param name="Entries">What is retained, in order, with the original indices.</param>
public sealed record Snapshot(LogIndex LastIndex, Term LastTerm, EquatableArray<Entry> Entries);
