using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One entry of the replicated log. It is the same bytes on every disk.</summary>
public sealed record Entry(LogIndex Index, Term Term, EntryPayload Payload)
{
    /// <summary>The master's wall clock at the append, for display only; null in the logs of release 0.1.0, or without a clock.</summary>
    public long? UnixMs { get; init; }

    /// <summary>How many indexes the log leaves out before this entry. Only the first entry after <see cref="LostHistory"/> skips any.</summary>
    public long Skipped { get; init; }

    /// <summary>The index of the entry before this one.</summary>
    public LogIndex Previous => new(Index.Value - Skipped - 1);

    /// <summary>The entry that a master appends after <paramref name="last"/>.</summary>
    internal static Entry After(LogIndex last, Term term, EntryPayload payload, long? unixMs)
    {
        var entry = payload is EntryPayload.LedgerLost lost
            ? LostHistory.FirstEntryAfter(last, term, payload, unixMs ?? lost.Audit?.UnixMs ?? 0)
            : new Entry(last.Next, term, payload);
        return entry with { UnixMs = unixMs };
    }
}

/// <summary>What an entry says. Entries of a newer version are kept as <see cref="Unknown"/> and passed on.</summary>
public closed record EntryPayload
{
    /// <summary>Most nodes that one entry names.</summary>
    public const int NodesMax = Limits.AgentCountMax + Limits.NodeCountMax;

    /// <summary>A new master's first entry: commits what older terms left.</summary>
    /// <remarks>As a request it appends nothing, and is granted once the asker has all that the master had committed.</remarks>
    public sealed record NoOp : EntryPayload;

    /// <summary>The first entry of a cluster: its id and first control group (B2, B3).</summary>
    /// <param name="Voters">All seeded control nodes. One without a disk was missing: its seat says nothing until it is taken away.</param>
    /// <param name="Audit">An operator had it founded without them; null: nobody was missing.</param>
    public sealed record Bootstrapped(ClusterId Cluster, EquatableArray<Voter> Voters, AuditDetails? Audit = null)
        : EntryPayload
    {
        /// <summary>The operator has given up a lost ledger. From feature level 10.</summary>
        public bool StartsEmpty { get; init; }

        /// <summary>Who was missing.</summary>
        public IEnumerable<NodeId> Missing() =>
            Voters.Where(static voter => voter.Disk.IsNone).Select(static voter => voter.Node);
    }

    /// <summary>A node is up in this life.</summary>
    public sealed record Joined(NodeId Node, BootIdentity Boot, DiskId Disk) : EntryPayload;

    /// <summary>An incident begins. Its id is this entry's index.</summary>
    /// <param name="Victim">Whom it is about.</param>
    /// <param name="Boot">The life it ends; boot zero: not registered yet (F2) or unknown.</param>
    /// <param name="SurvivedIncidents">Number of claims that this life survived before: 0 for the first.</param>
    /// <param name="Kind">First kind; grows with later reports.</param>
    /// <param name="Report">The word that opened it; null: declared silent by the master.</param>
    /// <param name="AgeMs">Age of the word when the master appended this.</param>
    /// <param name="LeftMs">What was left of its window then; null: no window.</param>
    /// <param name="Handlers">The handlers of this incident, frozen (H2).</param>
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
        /// <summary>The boot is over, so this entry also closes the incident (F6).</summary>
        public bool IsFoundAtBoot { get; init; }

        /// <summary>Its automatic actions wait for a <see cref="HoldDecided"/>.</summary>
        public bool AwaitsHoldDecision { get; init; }

        /// <summary>The condition that it sets, if its kind is <see cref="EventKind.Condition"/>.</summary>
        public Condition? Condition { get; init; }

        /// <summary>The <see cref="Ordered"/> entry for which the condition is set; zero: none.</summary>
        public LogIndex Order { get; init; }

        /// <summary>An operator set this quarantine through release 0.4.0 or earlier, so it has no <see cref="Order"/>.</summary>
        public bool IsLegacyOrder { get; init; }
    }

    /// <summary>The automatic actions of these incidents are held, or may start.</summary>
    /// <param name="Audit">The operator who released them; null: the master decided.</param>
    public sealed record HoldDecided(EquatableArray<IncidentId> Incidents, bool IsHeld, AuditDetails? Audit)
        : EntryPayload
    {
        /// <summary>Most incidents of one entry.</summary>
        public const int IncidentsMax = 256;
    }

    /// <summary>A further word on an incident; stored even when it is closed (F4).</summary>
    public sealed record Reported(IncidentId Incident, EventReport Report, long AgeMs, long? LeftMs) : EntryPayload;

    /// <summary>The handlers' verdict (H4).</summary>
    public sealed record Answered(
        IncidentId Incident,
        Verdict Verdict,
        ulong Result,
        EquatableArray<HandlerResult> Results
    ) : EntryPayload;

    /// <summary>What became of one answer at its witness. Nothing else may be told as "acked".</summary>
    /// <param name="LeftMs">What was left of the window at the release, by the witness's clock; null: no window.</param>
    public sealed record Released(
        IncidentId Incident,
        ReportId Report,
        Verdict Verdict,
        ReleaseOutcome Outcome,
        long? LeftMs
    ) : EntryPayload;

    /// <summary>The victim of an open incident has also fallen silent on our own links.</summary>
    public sealed record FellSilent(IncidentId Incident, BootIdentity Boot) : EntryPayload;

    /// <summary>What the master knew when it found a node silent: who had heard it last, when, and over which rail.</summary>
    /// <param name="Asked">Peers through whom the node was asked in vain whether it lives.</param>
    /// <param name="Contacts">Of the master, and of every node that it heard then; in order of node and DIE.</param>
    public sealed record SilenceSeen(
        IncidentId Incident,
        EquatableArray<NodeId> Asked,
        EquatableArray<LastContact> Contacts
    ) : EntryPayload;

    /// <summary>An incident ends.</summary>
    /// <param name="By">Who said so, for the audit; empty: the protocol.</param>
    public sealed record Closed(IncidentId Incident, CloseReason Reason, string By) : EntryPayload
    {
        /// <summary>The operator's reason, for the audit log.</summary>
        public string Why { get; init; } = "";

        /// <summary>A random number, by which an operator's server tells its own entry from an equal one; zero below feature level 9.</summary>
        public ulong Request { get; init; }
    }

    /// <summary>The control group from here on: one seat more or fewer than before (G1). Counts from when it is appended.</summary>
    /// <param name="Voters">All seats in seat order, so that a snapshot needs the newest change only.</param>
    /// <param name="Changed">Whose seat came or went.</param>
    /// <param name="Incident">The incident that a removal follows (G3); null: another cause.</param>
    public sealed record GroupChanged(
        EquatableArray<Voter> Voters,
        Voter Changed,
        GroupCause Cause,
        IncidentId? Incident
    ) : EntryPayload
    {
        /// <summary>True: a seat came; false: one went.</summary>
        public bool IsAddition => Voters.Contains(Changed);

        /// <summary>It differs from the group before by the one seat that it names.</summary>
        public bool IsOneStepFrom(EquatableArray<Voter> before) =>
            IsAddition
                ? Voters.Count == before.Count + 1 && !before.Contains(Changed) && before.All(Voters.Contains)
                : Voters.Count == before.Count - 1 && before.Contains(Changed) && Voters.All(before.Contains);
    }

    /// <summary>A node's disk is lost with all that it promised (B4, B5): it votes no more under its old name.</summary>
    /// <param name="New">The disk it has now; the old one again: that disk went back.</param>
    public sealed record DiskLost(NodeId Node, DiskId Old, DiskId New) : EntryPayload;

    /// <summary>A live node is to give up its seat, since somebody will stop it (G5). Void once it starts anew.</summary>
    /// <param name="IsOff">The plan is taken back.</param>
    public sealed record StopPlanned(NodeId Node, BootIdentity Boot, bool IsOff, AuditDetails Audit) : EntryPayload;

    /// <summary>An operator, or a node that is stopped, wishes another master. What comes of it is the next term's.</summary>
    /// <param name="To">The wished one; null: whoever can.</param>
    public sealed record HandoverAsked(NodeId? To, AuditDetails Audit) : EntryPayload;

    /// <summary>A majority of the group is lost, and an operator has one survivor go on alone, with what its log holds.</summary>
    /// <remarks>The only change of the group that nobody votes for. What it may break: docs/internals/adr/0012-recovery.md.</remarks>
    /// <param name="Epoch">One more than the recovery before; 1 for the first.</param>
    /// <param name="BaseTerm">Term of the entry before this one: what comes later than (this, that index) may be lost.</param>
    /// <param name="Survivor">The only seat from here on; others are seated as followers are.</param>
    /// <param name="Lost">Seats whose disks are declared lost: they take part no more.</param>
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
    /// <param name="Audit">How the servers noticed the loss; null: an operator ordered the empty start, as <see cref="Bootstrapped"/> records.</param>
    public sealed record LedgerLost(AuditDetails? Audit) : EntryPayload;

    /// <summary>An admin gives up the ledger whose loss the servers have noticed. From feature level 10.</summary>
    public sealed record LedgerLossAccepted(AuditDetails Audit) : EntryPayload;

    /// <summary>The cluster's map from here on, whole: who there is and where (protocol.md 15). Counts when it is committed.</summary>
    /// <remarks>As a wish it has version 0, no former nodes, and the map that it was made for as its only ancestor.</remarks>
    /// <param name="Version">Counts the maps that were applied, from 1. The one of the first start is version 0.</param>
    /// <param name="Ancestors">Digests of earlier maps, oldest first; the last one is that of the map before.</param>
    /// <param name="Text">The map, as a topology file.</param>
    /// <param name="Former">Nodes that earlier maps had and this one has not, by id.</param>
    public sealed record TopologyChanged(
        long Version,
        EquatableArray<string> Ancestors,
        string Text,
        EquatableArray<FormerNode> Former,
        AuditDetails Audit
    ) : EntryPayload;

    /// <summary>A handler is declared, or declared anew.</summary>
    public sealed record HandlerDeclared(HandlerDeclaration Handler) : EntryPayload;

    /// <summary>A handler is not wanted any more.</summary>
    public sealed record HandlerDropped(string Name) : EntryPayload
    {
        /// <summary>The operator who dropped it, from feature level 9. With it, this is an audit entry.</summary>
        public AuditDetails? Audit { get; init; }
    }

    /// <summary>Notices go to this channel too, of incidents that come after this entry.</summary>
    public sealed record ChannelDeclared(string Name) : EntryPayload
    {
        /// <summary>Replaces the channel's topics, from feature level 9. Null: they stay. Empty: the channel was removed.</summary>
        public EquatableArray<ChannelTopic>? Topics { get; init; }
    }

    /// <summary>How far the notice of one incident to one channel has come.</summary>
    /// <param name="Attempt">1 for the first start, then one more with each; with another stage: starts so far, 0 for none.</param>
    /// <param name="By">The node that sends it, or found out.</param>
    /// <param name="Process">Which process of that node: the one that comes after it must not take its start for its own.</param>
    /// <param name="Detail">For people; empty: nothing to say.</param>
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

    /// <summary>An operator wants no notices of these for a time. The incidents are the same without.</summary>
    /// <param name="Node">Whose incidents; null: everybody's.</param>
    /// <param name="Kinds">Of these kinds; empty: of all.</param>
    /// <param name="UntilUnixMs">Its end, by the wall clock.</param>
    /// <param name="IsMaintenance">Work on the node was announced.</param>
    public sealed record Muted(
        NodeId? Node,
        EquatableArray<EventKind> Kinds,
        long UntilUnixMs,
        bool IsMaintenance,
        AuditDetails Audit
    ) : EntryPayload
    {
        /// <summary>Further nodes, ascending and above <see cref="Node"/>.</summary>
        public EquatableArray<NodeId> MoreNodes { get; init; }

        /// <summary>The nodes that it names, ascending; empty: it covers every node.</summary>
        public EquatableArray<NodeId> AllNodes => Node is { } first ? [first, .. MoreNodes] : [];

        /// <summary>This incident falls under it, while it lasts.</summary>
        public bool Covers(Incident incident) =>
            Includes(incident.Victim) && (Kinds.Count == 0 || Kinds.Contains(incident.Kind));

        /// <summary>It names this node, or none.</summary>
        public bool Includes(NodeId node) => Node is null || Node == node || MoreNodes.AsSpan().BinarySearch(node) >= 0;
    }

    /// <summary>A mute ends before its time.</summary>
    /// <param name="Mute">Its entry.</param>
    public sealed record Unmuted(LogIndex Mute, AuditDetails Audit) : EntryPayload
    {
        /// <summary>From feature level 9: the nodes for which it ends, ascending; empty: all. It continues for the others.</summary>
        public EquatableArray<NodeId> Nodes { get; init; }

        /// <summary>It names this node, or none.</summary>
        public bool Includes(NodeId node) => Nodes.Count == 0 || Nodes.AsSpan().BinarySearch(node) >= 0;
    }

    /// <summary>Every node supports this feature level; once this is committed, its formats may be written.</summary>
    public sealed record FeatureLevelRaised(int Level) : EntryPayload;

    /// <summary>Evidence is added to an incident, open or closed.</summary>
    /// <param name="Replaces">The entry of the current version, or zero. The master checks it, so a late copy cannot undo an update.</param>
    public sealed record Attached(IncidentId Incident, Attachment Attachment, LogIndex Replaces) : EntryPayload;

    /// <summary>An action on a node, for the audit only.</summary>
    public sealed record Audited(string Action, NodeId Node, string Detail, AuditDetails Audit) : EntryPayload
    {
        /// <summary>Further nodes.</summary>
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
        /// <summary>Counts these entries, also across snapshots; zero in a request.</summary>
        public int Number { get; init; }
    }

    /// <summary>What a node runs in a boot; it replaces an earlier description.</summary>
    public sealed record BootDescribed(NodeId Node, BootId Boot, BootDetails Details, long UptimeMs) : EntryPayload;

    /// <summary>A node's BMC or console was tested.</summary>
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

    /// <summary>A request, never an entry: the master appends <see cref="AgentRegistered"/> and <see cref="Joined"/> as needed.</summary>
    /// <param name="Source">The IP address that the agent's call came from.</param>
    /// <param name="After">The entry of the node's current boot when the call was accepted; zero: it had none.</param>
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

        /// <summary>An operator lets this refused machine in at its next attempt.</summary>
        public bool IsApproved { get; init; }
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
        /// <summary>The master removed them, so it is not in the audit log.</summary>
        public bool IsExpiry { get; init; }

        /// <summary>The <see cref="Ordered"/> entry that it carries out, and that the audit log has instead; zero: none.</summary>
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
        /// <summary>The <see cref="Ordered"/> entry that it carries out, and that the audit log has instead; zero: none.</summary>
        public LogIndex Order { get; init; }
    }

    /// <summary>These agents are expected, and have not joined yet.</summary>
    /// <param name="First">The id of the first; the others follow. Zero in a request for new nodes, since the master assigns the ids. Those of expected agents correct their addresses.</param>
    public sealed record NodesDeclared(NodeId First, EquatableArray<DeclaredNode> Nodes, AuditDetails Audit)
        : EntryPayload
    {
        /// <summary>Most nodes of one entry.</summary>
        public const int NodesPerEntryMax = 4096;

        /// <summary>No operator asks for it, so the master leaves out the names of removed agents.</summary>
        public bool KeepsRemovals { get; init; }

        /// <summary>In the order of <see cref="Nodes"/>.</summary>
        public IEnumerable<NodeId> Ids() =>
            Enumerable.Range(First.Value, Nodes.Count).Select(static id => new NodeId(id));
    }

    /// <summary>A condition has a new count or reason, or is cleared.</summary>
    /// <param name="Condition">Whole, so that a snapshot needs only the latest change.</param>
    /// <param name="By">The operator who cleared it; empty: none did.</param>
    public sealed record ConditionChanged(IncidentId Incident, Condition Condition, bool IsCleared, string By)
        : EntryPayload;

    /// <summary>A node's request about its own condition, never an entry: the master appends <see cref="Opened"/> or <see cref="ConditionChanged"/>.</summary>
    /// <param name="After">The commit index at which it was made. It is refused if the condition has changed since.</param>
    public sealed record ConditionRequested(NodeId Node, Condition Condition, bool IsCleared, LogIndex After)
        : EntryPayload;

    /// <summary>A request, never an entry: the master appends <see cref="Ordered"/>.</summary>
    /// <param name="After">The commit index at which it was made.</param>
    public sealed record OrderRequested(Order Order, LogIndex After) : EntryPayload;

    /// <summary>The master's decision on an order. Once it is committed, this master or a later one carries it out.</summary>
    /// <param name="Order">With only the nodes, joins, incident or issue that change, or those that the refusal is about.</param>
    public sealed record Ordered(Order Order, OrderRefusal Refusal) : EntryPayload
    {
        /// <summary>Of a removal: the nodes whose quarantine it ends.</summary>
        public EquatableArray<NodeId> Quarantined { get; init; }

        /// <summary>It is accepted and changes something, so it is the order's audit entry.</summary>
        public bool IsChange =>
            Refusal == OrderRefusal.None
            && (
                Order.Nodes.Count + Order.Joins.Count > 0
                || Order.Revokes
                || Order.Incident is not null
                || Order.Issue is not null
            );
    }

    /// <summary>Every entry that the latest order needs is before this one.</summary>
    public sealed record OrderDone : EntryPayload;

    /// <summary>An entry of a version that this one does not know; its bytes as they came.</summary>
    public sealed record Unknown(EquatableArray<byte> Bytes) : EntryPayload;
}

/// <summary>The log up to an index, with every entry dropped that no longer matters. Replaying it gives the state.</summary>
/// <param name="LastIndex">The last index that it stands for.</param>
/// <param name="LastTerm">That entry's term.</param>
/// <param name="Entries">What is retained, in order, with the original indices.</param>
public sealed record Snapshot(LogIndex LastIndex, Term LastTerm, EquatableArray<Entry> Entries);
