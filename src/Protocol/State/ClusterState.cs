using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The replicated state machine. It is immutable: <see cref="Apply"/> passes an entry to the parts that it concerns.</summary>
/// <remarks>Every node applies the same entries in the same order and reaches the same state, apart from the <see cref="Instant"/> values.
/// Those come from each node's own clock. The master uses them only to choose the boot and incident for a later report that has no boot
/// counter (F3).</remarks>
public sealed partial record ClusterState
{
    public static readonly ClusterState Empty = new();

    // The parts.

    /// <summary>The log's first entry, with the cluster's id and first voters; null while the log is empty.</summary>
    public Entry? BootstrapEntry { get; init; }

    public GroupRecord Group { get; init; } = GroupRecord.Empty;

    public TopologyRecord TopologyRecord { get; init; } = TopologyRecord.Empty;

    public LostHistory LostHistory { get; private init; } = LostHistory.None;

    /// <summary>The agents, and the labels of all nodes.</summary>
    public AgentRegistry Agents { get; init; } = AgentRegistry.Empty;

    public RefusedJoins RefusedJoins { get; private init; } = RefusedJoins.Empty;

    /// <summary>The kernel and firmware of each boot. <see cref="NodeBoots"/> says which boot is the current one.</summary>
    public BootIndex Boots { get; init; } = BootIndex.Empty;

    /// <summary>Whether each BMC and console was shown to belong to its node.</summary>
    public ProofIndex Proofs { get; private init; } = ProofIndex.Empty;

    public OrderRecord Orders { get; private init; } = OrderRecord.Empty;

    public CommandRecord Commands { get; private init; } = CommandRecord.Empty;

    public KnownIssues KnownIssues { get; private init; } = KnownIssues.Empty;

    public NotificationRules NotificationRules { get; init; } = NotificationRules.Empty;

    public RevocationRecord Revocations { get; init; } = RevocationRecord.Empty;

    public AuditRecord Audit { get; init; } = AuditRecord.Empty;

    private IncidentSet IncidentSet { get; init; } = IncidentSet.Empty;

    private BootRegistry BootRegistry { get; init; } = BootRegistry.Empty;

    private HandlerRegistry HandlerRegistry { get; init; } = HandlerRegistry.Empty;

    private FeatureLevelRecord FeatureLevelRecord { get; init; } = FeatureLevelRecord.Empty;

    private ChangeList<NodeId>? NodeChanges { get; init; }

    // Queries of the private parts.

    /// <summary>All retained incidents. Setting it, for a read-only view, leaves <see cref="Open"/> and <see cref="ByReport"/> as they are.</summary>
    public ImmutableSortedDictionary<IncidentId, Incident> Incidents
    {
        get => IncidentSet.Index.All;
        init => IncidentSet = IncidentSet with { Index = IncidentIndex.Of(value.Values) };
    }

    /// <summary>The open incidents by victim. A node that has none has no key.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> Open => IncidentSet.Open;

    public ImmutableDictionary<ReportId, IncidentId> ByReport => IncidentSet.ByReport;

    public ConditionIndex Conditions => IncidentSet.Conditions;

    public ImmutableSortedDictionary<NodeId, NodeBoots> NodeBoots
    {
        get => BootRegistry.ByNode;
        init => BootRegistry = new(value);
    }

    public ImmutableSortedDictionary<string, (HandlerDeclaration Handler, LogIndex Index)> Handlers
    {
        get => HandlerRegistry.ByName;
        init => HandlerRegistry = new(value);
    }

    public int FeatureLevel
    {
        get => FeatureLevelRecord.Level;
        init => FeatureLevelRecord = FeatureLevelRecord with { Level = value };
    }

    /// <summary>The entry that set <see cref="FeatureLevel"/>; zero if it was never raised.</summary>
    public LogIndex FeatureLevelRaisedAt => FeatureLevelRecord.RaisedAt;

    /// <inheritdoc cref="IncidentSet.IncidentOf"/>
    internal static IncidentId? IncidentOf(Entry entry) => IncidentSet.IncidentOf(entry);

    public Incident? FindByReport(ReportId report) =>
        ByReport.TryGetValue(report, out var id) ? IncidentSet.Find(id) : null;

    /// <inheritdoc cref="IncidentSet.OpenFatal"/>
    public Incident? OpenFatal(NodeId victim) => IncidentSet.OpenFatal(victim);

    /// <inheritdoc cref="IncidentSet.ClosedBy"/>
    public IEnumerable<Incident> ClosedBy(Entry entry, ClusterState before) =>
        IncidentSet.ClosedBy(entry, before.IncidentSet);

    /// <summary>The incidents that an operator has closed and whose boot has not been heard since, oldest first.</summary>
    internal IEnumerable<Incident> Dismissed() => IncidentSet.Index.Dismissed.Select(id => Incidents[id]);

    /// <summary>A node's panic, reboot, silent and power-off incidents, open or closed, oldest first.</summary>
    public IEnumerable<Incident> FatalIncidentsOf(NodeId victim) =>
        IncidentSet.Index.FatalIncidentsOf(victim).Select(id => Incidents[id]);

    /// <summary>A node's incidents that have records of its state in the scheduler, oldest first.</summary>
    public IEnumerable<Incident> SchedulerIncidentsOf(NodeId victim) =>
        IncidentSet.Index.WithSchedulerOf(victim).Select(id => Incidents[id]);

    /// <summary>The incidents whose latest such record has their node out of service.</summary>
    public IEnumerable<Incident> OutOfScheduler() => IncidentSet.Index.OutOfScheduler.Select(id => Incidents[id]);

    /// <summary>The incidents with an id below <paramref name="before"/>. Lazy: a page costs only its own length.</summary>
    public IEnumerable<Incident> NewestFirst(long before = long.MaxValue) =>
        IncidentSet.Index.Below(before).Select(id => Incidents[id]);

    /// <summary>The incidents that are new or different since an earlier state, oldest first.</summary>
    public IEnumerable<Incident> ChangedSince(ClusterState earlier) =>
        IncidentSet
            .Index.WrittenSince(earlier.IncidentSet.Index)
            .Select(Incidents.GetValueOrDefault)
            .OfType<Incident>()
            .Where(incident => incident != earlier.Incidents.GetValueOrDefault(incident.Id));

    /// <summary>The nodes that have booted, registered or been removed since an earlier state; null if that is no longer known.</summary>
    public IReadOnlyCollection<NodeId>? NodesChangedSince(ClusterState earlier) =>
        NodeChanges?.Since(earlier.NodeChanges);

    /// <summary>The node was removed from the topology and added again, but has not rejoined. Until it does, it is not declared
    /// unresponsive (M6).</summary>
    public bool IsYetToReturn(NodeId node) =>
        BootRegistry.Of(node)?.LeftAt is not null && !TopologyRecord.IsFormer(node);

    /// <inheritdoc cref="BootRegistry.IsCurrentBoot"/>
    public bool IsCurrentBoot(Incident incident, BootIdentity? announcedBoot) =>
        BootRegistry.IsCurrentBoot(incident, announcedBoot);

    /// <inheritdoc cref="BootRegistry.IsFollowed"/>
    public bool IsFollowed(Incident incident, BootIdentity announcedBoot, DiskId announcedDisk, Instant? heardAt) =>
        BootRegistry.IsFollowed(incident, announcedBoot, announcedDisk, heardAt);

    /// <summary>The state after one more entry, which this process sees at <paramref name="now"/>.</summary>
    public ClusterState Apply(Entry entry, Instant now)
    {
        var next = ApplyPayload(entry, now).WithNodeChanges(entry);

        // These parts see every entry, and pick out the ones that concern them.
        var refused = RefusedJoins.Apply(entry, Agents);
        next = ReferenceEquals(refused, RefusedJoins) ? next : next with { RefusedJoins = refused };
        var lost = LostHistory.Apply(entry);
        next = ReferenceEquals(lost, LostHistory) ? next : next with { LostHistory = lost };
        var commands = Commands.Apply(entry);
        next = ReferenceEquals(commands, Commands) ? next : next with { Commands = commands };
        var audit = Audit.Apply(entry);
        return ReferenceEquals(audit, Audit) ? next : next with { Audit = audit };
    }

    private ClusterState ApplyPayload(Entry entry, Instant now) =>
        entry.Payload switch
        {
            EntryPayload.Opened
            or EntryPayload.Reported
            or EntryPayload.Answered
            or EntryPayload.Released
            or EntryPayload.FellSilent
            or EntryPayload.SilenceSeen
            or EntryPayload.Closed
            or EntryPayload.HoldDecided
            or EntryPayload.Notified
            or EntryPayload.Attached
            or EntryPayload.Noted
            or EntryPayload.SchedulerSeen
            or EntryPayload.ConditionChanged => ApplyToIncidents(entry, now),
            EntryPayload.Batch => entry.Parts.Aggregate(this, (state, part) => state.ApplyToIncidents(part, now)),
            EntryPayload.Bootstrapped => BootstrapEntry is null ? this with { BootstrapEntry = entry } : this,
            EntryPayload.Joined joined => this with
            {
                IncidentSet = IncidentSet.Apply(entry, BootRegistry, now),
                BootRegistry = BootRegistry.Apply(entry.Index, joined, TopologyRecord, now),
                Group = Group.Apply(entry),
            },
            EntryPayload.GroupChanged or EntryPayload.DiskLost or EntryPayload.StopPlanned or EntryPayload.Recovered =>
                this with
                {
                    Group = Group.Apply(entry),
                },
            EntryPayload.TopologyChanged => ApplyTopology(entry),
            EntryPayload.AgentsRemoved => this with
            {
                IncidentSet = IncidentSet.Apply(entry, BootRegistry, now),
                Agents = Agents.Apply(entry),
            },
            EntryPayload.AgentRegistered or EntryPayload.NodesLabelled or EntryPayload.NodesDeclared => this with
            {
                Agents = Agents.Apply(entry),
            },
            EntryPayload.AccessChecked tested => this with { Proofs = Proofs.Apply(entry.Index, tested) },
            EntryPayload.BootDescribed described => this with { Boots = Boots.Apply(entry, described) },
            EntryPayload.FeatureLevelRaised raised => ApplyFeatureLevel(entry.Index, raised),
            EntryPayload.HandlerDeclared or EntryPayload.HandlerDropped => this with
            {
                HandlerRegistry = HandlerRegistry.Apply(entry),
            },
            EntryPayload.Ordered ordered => ApplyOrder(entry, ordered, now) with { Orders = Orders.Apply(entry) },
            EntryPayload.OrderDone => this with { Orders = Orders.Apply(entry) },
            EntryPayload.SessionEnded end => this with
            {
                Revocations = Revocations with { Sessions = Revocations.Sessions.Apply(entry.Index, end) },
            },
            EntryPayload.Revoked revoked => this with { Revocations = Revocations.Apply(entry.Index, revoked) },
            EntryPayload.ChannelDeclared or EntryPayload.Muted or EntryPayload.Unmuted => this with
            {
                NotificationRules = NotificationRules.Apply(entry, FeatureLevel),
            },

            // Only RefusedJoins, LostHistory, Commands and Audit record these.
            EntryPayload.JoinRefused
            or EntryPayload.CommandFinished
            or EntryPayload.LedgerLost
            or EntryPayload.LedgerLossAccepted
            or EntryPayload.HandoverAsked
            or EntryPayload.Audited => this,

            // Requests, which the master turns into other entries. They never reach the log.
            EntryPayload.AgentJoinRequested or EntryPayload.ConditionRequested or EntryPayload.OrderRequested => this,
            EntryPayload.NoOp or EntryPayload.Unknown => this,
        };

    private ClusterState ApplyToIncidents(Entry entry, Instant now)
    {
        var incidents = IncidentSet.Apply(entry, BootRegistry, now);
        return incidents == IncidentSet ? this : this with { IncidentSet = incidents };
    }

    private ClusterState ApplyFeatureLevel(LogIndex index, EntryPayload.FeatureLevelRaised raised)
    {
        var record = FeatureLevelRecord.Apply(index, raised);
        return record.Level == FeatureLevel ? this : this with { FeatureLevelRecord = record };
    }

    /// <summary>An order that revokes, or that changes a note, an owner or a known issue, takes effect with this entry. For other orders,
    /// <see cref="OrderRunner"/> appends further entries.</summary>
    private ClusterState ApplyOrder(Entry entry, EntryPayload.Ordered ordered, Instant now) =>
        ordered.Order switch
        {
            _ when !ordered.IsChange => this,
            Order.Revoke order => this with { Revocations = Revocations.Apply(entry.Index, order) },
            Order.Annotate => ApplyToIncidents(entry, now),
            Order.ChangeIssue { Issue: { } issue } order => this with
            {
                KnownIssues = KnownIssues.Apply(entry.Index, order, issue),
            },
            _ => this,
        };

    private ClusterState ApplyTopology(Entry entry)
    {
        var topology = TopologyRecord.Apply(entry);
        return ReferenceEquals(topology, TopologyRecord)
            ? this
            : this with
            {
                TopologyRecord = topology,
                BootRegistry = BootRegistry.Apply(entry.Index, topology),
            };
    }

    private ClusterState WithNodeChanges(Entry entry)
    {
        var changes = NodeChanges;
        var nodes = entry.Payload is EntryPayload.AgentRegistered agent
            ? [agent.Node]
            : ReplayableIncident.NodesAffectedBy(entry);
        foreach (var node in nodes)
        {
            changes = new(node, changes);
        }

        return changes == NodeChanges ? this : this with { NodeChanges = changes };
    }
}
