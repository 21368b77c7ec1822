using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The state that the log stands for: lives, incidents, handlers. Immutable; <see cref="Apply"/> gives the next.</summary>
/// <remarks>Every node folds the same entries in the same order to the same book. The instants in it are each node's own
/// and decide nothing but how a later word without a tag is folded by the master (F3).</remarks>
public sealed partial record ClusterState
{
    /// <summary>The book of an empty log.</summary>
    public static readonly ClusterState Empty = new();

    /// <summary>The cluster and its first group; null: the log is empty.</summary>
    public Entry? BootstrapEntry { get; init; }

    /// <summary>The cluster's feature level: see <see cref="FeatureLevels"/>.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.Initial;

    /// <summary>The entries that raised the level. A snapshot keeps all, so each still precedes the formats that it allows.</summary>
    private EquatableArray<LogIndex> FeatureLevelEntries { get; init; }

    /// <summary>The entry that set <see cref="FeatureLevel"/>; zero: none.</summary>
    public LogIndex FeatureLevelRaisedAt => FeatureLevelEntries is [.., var last] ? last : default;

    /// <summary>The latest decisions on operators' orders.</summary>
    public OrderRecord Orders { get; private init; } = OrderRecord.Empty;

    /// <summary>The crash signatures that operators have marked.</summary>
    public KnownIssues KnownIssues { get; private init; } = KnownIssues.Empty;

    /// <summary>What the log says about the control group.</summary>
    public GroupRecord Group { get; init; } = GroupRecord.Empty;

    /// <summary>The restores, quorum recoveries and empty start that the cluster has been through.</summary>
    public LostHistory LostHistory { get; private init; } = LostHistory.None;

    /// <summary>What the log says about the cluster's map.</summary>
    public TopologyRecord TopologyRecord { get; init; } = TopologyRecord.Empty;

    /// <summary>What operators did.</summary>
    public AuditRecord Audit { get; init; } = AuditRecord.Empty;

    /// <summary>To whom notices go, and what operators want none of.</summary>
    public NotificationRules NotificationRules { get; init; } = NotificationRules.Empty;

    /// <summary>The revoked credentials.</summary>
    public RevocationRecord Revocations { get; init; } = RevocationRecord.Empty;

    /// <summary>The agents, and the labels of all nodes.</summary>
    public AgentRegistry Agents { get; init; } = AgentRegistry.Empty;

    /// <summary>The machines that ask to join as agents and are refused.</summary>
    public RefusedJoins RefusedJoins { get; private init; } = RefusedJoins.Empty;

    /// <summary>The lives of all nodes that ever joined.</summary>
    public ImmutableSortedDictionary<NodeId, NodeBoots> NodeBoots { get; init; } =
        ImmutableSortedDictionary<NodeId, NodeBoots>.Empty;

    /// <summary>What the nodes ran in their boots.</summary>
    public BootIndex Boots { get; init; } = BootIndex.Empty;

    /// <summary>Which BMCs and consoles have proved to be their nodes' own.</summary>
    public ProofIndex Proofs { get; private init; } = ProofIndex.Empty;

    /// <summary>The conditions among <see cref="Incidents"/>.</summary>
    public ConditionIndex Conditions { get; private init; } = ConditionIndex.Empty;

    /// <summary>All incidents that are retained, by id.</summary>
    public ImmutableSortedDictionary<IncidentId, Incident> Incidents
    {
        get => Index.All;
        init => Index = value.Values.Aggregate(IncidentIndex.Empty, static (index, one) => index.With(one));
    }

    /// <summary>The open ones of <see cref="Incidents"/>, by victim; a victim that has none is not in it.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> Open { get; private init; } =
        ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>>.Empty;

    /// <summary>Which incident a word was folded into.</summary>
    public ImmutableDictionary<ReportId, IncidentId> ByReport { get; init; } =
        ImmutableDictionary<ReportId, IncidentId>.Empty;

    /// <summary>The declared handlers, by name, each with its entry.</summary>
    public ImmutableSortedDictionary<string, (HandlerDeclaration Handler, LogIndex Index)> Handlers { get; init; } =
        ImmutableSortedDictionary.Create<string, (HandlerDeclaration, LogIndex)>(StringComparer.Ordinal);

    private IncidentIndex Index { get; init; } = IncidentIndex.Empty;

    private ChangeList<NodeId>? NodeChanges { get; init; }

    /// <summary>The incidents that have a <see cref="Incident.DismissedAt"/>, oldest first.</summary>
    internal IEnumerable<Incident> Dismissed() => Index.Dismissed.Select(id => Incidents[id]);

    /// <summary>A node's panic, reboot, silent and power-off incidents, open or closed, oldest first.</summary>
    public IEnumerable<Incident> OutagesOf(NodeId victim) => Index.OutagesOf(victim).Values;

    /// <summary>The incidents with an id below <paramref name="before"/>. Lazy: a page costs only its own length.</summary>
    public IEnumerable<Incident> NewestFirst(long before = long.MaxValue) =>
        Index.Below(before).Select(id => Incidents[id]);

    /// <summary>The incidents that are new or different since an earlier book, oldest first.</summary>
    public IEnumerable<Incident> ChangedSince(ClusterState earlier) =>
        Index
            .WrittenSince(earlier.Index)
            .Select(Incidents.GetValueOrDefault)
            .OfType<Incident>()
            .Where(incident => incident != earlier.Incidents.GetValueOrDefault(incident.Id));

    /// <summary>The nodes that have booted, registered or been removed since an earlier book; null: any may have.</summary>
    public IReadOnlyCollection<NodeId>? NodesChangedSince(ClusterState earlier) =>
        NodeChanges?.Since(earlier.NodeChanges);

    /// <summary>The book after one more entry, seen by this process at <paramref name="now"/>.</summary>
    public ClusterState Apply(Entry entry, Instant now)
    {
        var next = ApplyPayload(entry, now).Dated(entry, this).WithNodeChanges(entry);
        var refused = RefusedJoins.Apply(entry, Agents);
        next = ReferenceEquals(refused, RefusedJoins) ? next : next with { RefusedJoins = refused };
        var lost = LostHistory.Apply(entry);
        next = ReferenceEquals(lost, LostHistory) ? next : next with { LostHistory = lost };
        var audit = Audit.Apply(entry);
        return ReferenceEquals(audit, Audit) ? next : next with { Audit = audit };
    }

    /// <summary>The incident that an entry names; null: none, or an attachment or change of a condition, which is retained only until it is replaced.</summary>
    internal static IncidentId? IncidentOf(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Opened => new IncidentId(entry.Index),
            EntryPayload.Reported reported => reported.Incident,
            EntryPayload.Answered answered => answered.Incident,
            EntryPayload.Released released => released.Incident,
            EntryPayload.FellSilent silent => silent.Incident,
            EntryPayload.SilenceSeen seen => seen.Incident,
            EntryPayload.Closed closed => closed.Incident,
            EntryPayload.Notified notified => notified.Incident,
            EntryPayload.Ordered { IsChange: true } ordered => ordered.Order.Incident,
            _ => null,
        };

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

    /// <summary>Adds an entry's time to the incidents that it changed.</summary>
    private ClusterState Dated(Entry entry, ClusterState before)
    {
        if (entry.UnixMs is not { } time)
        {
            return this;
        }

        if (IncidentOf(entry) is not { } id)
        {
            return ClosedBy(entry, before).Aggregate(this, (state, closed) => state.With(closed.Dated(entry, time)));
        }

        return Incidents.TryGetValue(id, out var incident) && incident != before.Incidents.GetValueOrDefault(id)
            ? With(incident.Dated(entry, time))
            : this;
    }

    private ClusterState ApplyPayload(Entry entry, Instant now) =>
        entry.Payload switch
        {
            EntryPayload.Bootstrapped => BootstrapEntry is null ? this with { BootstrapEntry = entry } : this,
            EntryPayload.Joined joined => ApplyJoined(entry.Index, joined, now) with { Group = Group.Apply(entry) },
            EntryPayload.GroupChanged or EntryPayload.DiskLost or EntryPayload.StopPlanned or EntryPayload.Recovered =>
                this with
                {
                    Group = Group.Apply(entry),
                },
            EntryPayload.TopologyChanged => ApplyTopology(entry),
            EntryPayload.AgentsRemoved removed => OpenOf(removed.Nodes)
                .Aggregate(this with { Agents = Agents.Apply(entry) }, (state, id) =>
                    state.With(Close(Incidents[id], CloseReason.Operator, removed.Audit.By, entry.Index))
                ),
            EntryPayload.AgentRegistered or EntryPayload.NodesLabelled or EntryPayload.NodesDeclared => this with
            {
                Agents = Agents.Apply(entry),
            },
            EntryPayload.AccessChecked tested => this with { Proofs = Proofs.Apply(entry.Index, tested) },
            EntryPayload.BootDescribed described => this with { Boots = Boots.Apply(entry, described) },
            EntryPayload.FeatureLevelRaised raised when raised.Level > FeatureLevel => this with
            {
                FeatureLevel = raised.Level,
                FeatureLevelEntries = [.. FeatureLevelEntries, entry.Index],
            },
            EntryPayload.Opened opened => ApplyOpened(entry, opened, now),
            EntryPayload.Reported reported => ApplyReported(entry.Index, reported, now),
            EntryPayload.Answered answered => Change(answered.Incident, incident =>
                incident.IsAnswered
                    ? incident
                    : incident with
                    {
                        IsAnswered = true,
                        Verdict = answered.Verdict,
                        Result = answered.Result,
                        Results = answered.Results,
                    }
            ),
            EntryPayload.Released released => Change(released.Incident, incident =>
                incident.After(entry.Index, released)
            ),
            EntryPayload.FellSilent silent => Change(silent.Incident, incident => incident with { FellSilent = true }),
            EntryPayload.SilenceSeen seen => Change(seen.Incident, incident =>
                incident.Silence is not null
                    ? incident
                    : incident with
                    {
                        Silence = new SilenceRecord(entry.Index, seen.Asked, seen.Contacts),
                    }
            ),
            EntryPayload.Closed closed => Change(closed.Incident, incident => incident.IsOpen
                && closed.Reason == CloseReason.Operator
                    ? Close(incident, closed.Reason, closed.By, entry.Index) with
                    {
                        DismissedAt = now,
                    }
                : incident.Closed == CloseReason.Operator && closed.Reason == CloseReason.HeardAgain
                    ? incident with
                    {
                        DismissedAt = null,
                        IsOutlived = true,
                    }
                : Close(incident, closed.Reason, closed.By, entry.Index)),
            EntryPayload.HoldDecided hold => hold.Incidents.Aggregate(this, (state, id) =>
                state.Change(id, incident => ActionHold.Apply(incident, entry.Index, hold.IsHeld))
            ),
            EntryPayload.HandlerDeclared declared => this with
            {
                Handlers = Handlers.SetItem(declared.Handler.Name, (declared.Handler, entry.Index)),
            },
            EntryPayload.HandlerDropped dropped => this with { Handlers = Handlers.Remove(dropped.Name) },
            EntryPayload.Notified notified => Change(notified.Incident, incident =>
                incident.WhyNot(notified).Length > 0
                    ? incident
                    : incident with
                    {
                        Notifications = [.. incident.Notifications, NotificationRecord.Of(entry.Index, notified)],
                    }
            ),
            EntryPayload.Attached attached => Change(attached.Incident, incident =>
                AttachmentRules.Apply(incident, entry.Index, attached.Attachment)
            ),
            EntryPayload.ConditionChanged change => Change(change.Incident, incident =>
                incident with
                {
                    Condition = incident.Condition?.After(entry, change),
                }
            ),
            EntryPayload.Ordered { IsChange: true, Order.Revokes: true } ordered => this with
            {
                Orders = Orders.Apply(entry),
                Revocations = Revocations.Apply(entry.Index, ordered.Order),
            },
            EntryPayload.SessionEnded end => this with
            {
                Revocations = Revocations with { Sessions = Revocations.Sessions.Apply(entry.Index, end) },
            },
            EntryPayload.Ordered ordered => ApplyTriage(entry, ordered) with { Orders = Orders.Apply(entry) },
            EntryPayload.OrderDone => this with { Orders = Orders.Apply(entry) },
            EntryPayload.Revoked revoked => this with { Revocations = Revocations.Apply(entry.Index, revoked) },
            EntryPayload.ChannelDeclared or EntryPayload.Muted or EntryPayload.Unmuted => this with
            {
                NotificationRules = NotificationRules.Apply(entry, FeatureLevel),
            },
            _ => this,
        };

    /// <summary>The incident that holds this word; null: none.</summary>
    public Incident? FindByReport(ReportId report) =>
        ByReport.TryGetValue(report, out var id) ? Incidents.GetValueOrDefault(id) : null;

    /// <summary>The incidents that this entry, by which this book came from the one before, has closed; in order of their ids.</summary>
    public IEnumerable<Incident> ClosedBy(Entry entry, ClusterState before)
    {
        IEnumerable<IncidentId> touched = entry.Payload switch
        {
            EntryPayload.AgentsRemoved removed => before.OpenOf(removed.Nodes),
            EntryPayload.Joined joined => before.Open.GetValueOrDefault(joined.Node) ?? [],
            EntryPayload.Opened => [new IncidentId(entry.Index)],
            EntryPayload.Released released => [released.Incident],
            EntryPayload.Closed closed => [closed.Incident],
            _ => [],
        };
        return touched.Select(Incidents.GetValueOrDefault).OfType<Incident>().Where(one => one.ClosedAt == entry.Index);
    }

    /// <summary>The open told-or-silent claim on a node's present life, the newest; null: none. A drill is no such claim.</summary>
    /// <remarks>One on a life that nobody could tell is about a former one, and counts where there is no other.</remarks>
    public Incident? OpenFatal(NodeId victim)
    {
        Incident? vague = null;
        if (Open.TryGetValue(victim, out var open))
        {
            for (var at = open.Count - 1; at >= 0; at--)
            {
                var incident = Incidents[open[at]];
                if ((incident.Kind.IsFatal() || incident.IsFailureReported) && !incident.IsDrill)
                {
                    if (incident.Boot != default)
                    {
                        return incident;
                    }

                    vague ??= incident;
                }
            }
        }

        return vague;
    }

    /// <summary>The node was out of the map, and has not said since it is in it again that it is there: nobody can miss it yet.</summary>
    public bool IsYetToReturn(NodeId node) =>
        NodeBoots.GetValueOrDefault(node)?.LeftAt is not null && !TopologyRecord.IsFormer(node);

    /// <summary>The incident is about the life that its victim is in now.</summary>
    /// <param name="applyPayload">The life that the victim itself has told last: a new one is in the log a moment later, and it may die in that moment.
    /// Null: none, and a later life that was spoken of is the one, if a power cut took its registration.</param>
    public bool IsCurrentBoot(Incident incident, BootIdentity? applyPayload) =>
        NodeBoots.GetValueOrDefault(incident.Victim) is not { } boots
        || incident.Boot.Means(boots.Current)
        || (
            applyPayload is { } boot
                ? boot != boots.Previous && incident.Boot.Means(boot)
                : boots.Current.IsBefore(incident.Boot) && boots.Current.IsNear(incident.Boot.Counter)
        );

    /// <summary>The victim has had another life since the one that the incident is about.</summary>
    /// <param name="applyPayload">The life that the victim itself has told last, be it in the log or not.</param>
    /// <param name="announcedDisk">The disk that it had then.</param>
    /// <param name="reportedAt">When it was heard in that life last; null: never by this process.</param>
    public bool IsFollowed(Incident incident, BootIdentity applyPayload, DiskId announcedDisk, Instant? reportedAt) =>
        applyPayload != NodeBoots.GetValueOrDefault(incident.Victim)?.Previous
        && !incident.Boot.Means(applyPayload)
        // Who dies before anybody has heard his new life has told one shortly before it. With a new disk tags begin anew, but who is heard
        // after the word does not lie before it, nor does a tag of another count.
        && (
            reportedAt > incident.DeadBy
            || (
                NodeBoots.GetValueOrDefault(incident.Victim) is { } boots
                && boots.Disk != announcedDisk
                && applyPayload.IsBefore(boots.Current)
            )
            || !(applyPayload.IsBefore(incident.Boot) && incident.Boot.IsNear(applyPayload.Counter))
        );

    /// <summary>The book without some closed incidents and their words.</summary>
    public ClusterState Without(IEnumerable<IncidentId> forgotten)
    {
        var state = this;
        foreach (var id in forgotten)
        {
            if (Incidents.TryGetValue(id, out var incident))
            {
                state = state with
                {
                    Index = state.Index.Without(incident),
                    Conditions = state.Conditions.Without(incident.Condition),
                    // A follower's copy of what was appended may not know yet that it is closed.
                    Open = state.OpenAfter(incident, isOpen: false),
                    // A word that was said again after others had forgotten this incident stands in a later one.
                    ByReport = state.ByReport.RemoveRange(
                        incident
                            .Reports.Select(report => report.Report.Id)
                            .Where(reportId => state.ByReport.GetValueOrDefault(reportId) == id)
                    ),
                };
            }
        }

        return state;
    }

    private IEnumerable<IncidentId> OpenOf(EquatableArray<NodeId> nodes) =>
        nodes.Distinct().SelectMany(node => Open.GetValueOrDefault(node) ?? []).Order();

    private ClusterState ApplyTriage(Entry entry, EntryPayload.Ordered ordered) =>
        ordered switch
        {
            { IsChange: true, Order: { Incident: { } id } order } => Change(id, incident =>
                incident with
                {
                    Notes = [.. incident.Notes, IncidentNote.Of(entry, order)],
                }
            ),
            { IsChange: true, Order: { Issue: { } issue } order } => this with
            {
                KnownIssues = KnownIssues.Apply(entry.Index, order, issue),
            },
            _ => this,
        };

    private ClusterState ApplyTopology(Entry entry)
    {
        var topologyRecord = TopologyRecord.Apply(entry);
        var away = NodeBoots.Where(node =>
            !ReferenceEquals(topologyRecord, TopologyRecord) && topologyRecord.IsFormer(node.Key)
        );
        return this with
        {
            TopologyRecord = topologyRecord,
            NodeBoots = NodeBoots.SetItems(
                away.Select(node => KeyValuePair.Create(node.Key, node.Value with { LeftAt = entry.Index }))
            ),
        };
    }

    private ClusterState ApplyJoined(LogIndex index, EntryPayload.Joined joined, Instant now)
    {
        var before = NodeBoots.GetValueOrDefault(joined.Node);
        if (before?.Current == joined.Boot)
        {
            var returned = before.Under(TopologyRecord, joined.Node) with { ReturnedAt = index };
            return this with { NodeBoots = NodeBoots.SetItem(joined.Node, returned) };
        }

        var boots = new NodeBoots(joined.Boot, before?.Current, now, index, before?.CurrentIndex)
        {
            Disk = joined.Disk,
        };
        var state = this with { NodeBoots = NodeBoots.SetItem(joined.Node, boots.Under(TopologyRecord, joined.Node)) };
        foreach (var id in Open.GetValueOrDefault(joined.Node) ?? [])
        {
            var incident = Incidents[id];
            var isThisBoot = incident.Boot == joined.Boot || incident.Boot.IsOnlyCounterOf(joined.Boot);
            state = state.With(
                isThisBoot ? Adopted(incident, joined.Boot, index) : Close(incident, CloseReason.Rebooted, "", index)
            );
        }

        return state;
    }

    private static Incident Adopted(Incident incident, BootIdentity boot, LogIndex registration) =>
        incident.Boot == boot
            ? incident
            : incident with
            {
                Boot = boot,
                DependsOn = [.. incident.DependsOn, registration],
            };

    private ClusterState ApplyOpened(Entry entry, EntryPayload.Opened opened, Instant now)
    {
        var id = new IncidentId(entry.Index);
        var incident = new Incident
        {
            Id = id,
            OpenedIn = entry.Term,
            Victim = opened.Victim,
            Boot = opened.Boot,
            SurvivedIncidents = opened.SurvivedIncidents,
            Kind = opened.Kind,
            Handlers = opened.Handlers,
            Condition = opened.Condition is { } set
                ? new(entry.Index, opened.Victim, set, id, entry.UnixMs)
                {
                    Order = opened.Order,
                    IsOrdered = opened.Order != default || opened.IsLegacyOrder,
                }
                : null,
            Hold = new(opened.AwaitsHoldDecision ? HoldState.Pending : HoldState.None),
            FellSilent = opened.Kind == EventKind.Silent,
            OccurredAt = now - TimeSpan.FromMilliseconds(opened.AgeMs),
            KindReportedAt = now - TimeSpan.FromMilliseconds(opened.AgeMs),
            WindowEnds = opened.LeftMs is { } left ? now + TimeSpan.FromMilliseconds(left) : null,
        };
        if (opened.Report is not null)
        {
            incident = incident with
            {
                Reports = [new RecordedReport(entry.Index, opened.Report, opened.AgeMs, opened.LeftMs)],
                FirstReportedAt = incident.OccurredAt,
            };
        }

        var boots = NodeBoots.GetValueOrDefault(opened.Victim);
        if (opened.Kind.IsOnlyNoted())
        {
            incident = Close(incident, CloseReason.Noted, "", entry.Index);
        }
        else if (opened.IsFoundAtBoot)
        {
            incident = Close(incident, CloseReason.Rebooted, "", entry.Index) with
            {
                IsFoundAtBoot = true,
                FellSilent = false,
            };
        }
        else if (boots is not null && IsOver(boots, opened.Boot))
        {
            // The word came after the victim was back: the registration that would close it lies before it in the log.
            // That is seen by this registration and the one before it, so both belong to its story.
            incident = Close(incident, CloseReason.Rebooted, "", entry.Index) with
            {
                DependsOn = boots.PreviousIndex is { } before ? [before, boots.CurrentIndex] : [boots.CurrentIndex],
            };
        }
        else if (boots is not null && opened.Boot is { Counter: not 0 } withCounter && withCounter.Id == default)
        {
            // By an earlier registration, which a snapshot may keep for another's sake, it might be over.
            incident = incident with { DependsOn = [boots.CurrentIndex] };
        }

        return With(incident) with
        {
            ByReport = opened.Report is null ? ByReport : ByReport.SetItem(opened.Report.Id, id),
        };
    }

    /// <summary>The life before the present one, or one that never registered: tags count up, so they tell which came first.</summary>
    private static bool IsOver(NodeBoots boots, BootIdentity boot) =>
        boots.Previous == boot || (boot.Id == default && boot.IsBefore(boots.Current));

    private ClusterState ApplyReported(LogIndex index, EntryPayload.Reported reported, Instant now)
    {
        // By this incident alone: whoever has forgotten where the word stood before must come to the same book as who has not.
        if (
            !Incidents.TryGetValue(reported.Incident, out var incident)
            || incident.Reports.Exists(known => known.Report.Id == reported.Report.Id)
        )
        {
            return this;
        }

        var reportedAt = now - TimeSpan.FromMilliseconds(reported.AgeMs);
        var next = incident with
        {
            Reports = incident.Reports.Add(new RecordedReport(index, reported.Report, reported.AgeMs, reported.LeftMs)),
            FirstReportedAt = incident.FirstReportedAt ?? reportedAt,
        };
        if (incident.IsOpen || incident.IsFoundAtBoot)
        {
            Instant? ends = reported.LeftMs is { } left ? now + TimeSpan.FromMilliseconds(left) : null;
            var kind = incident.Kind.MayBecome(reported.Report.Kind) ? reported.Report.Kind : incident.Kind;
            next = next with
            {
                Kind = kind,
                Hold = incident.Hold.Lifted(index),
                KindReportedAt =
                    kind != incident.Kind ? reportedAt
                    : kind == reported.Report.Kind ? Instant.Max(incident.KindReportedAt, reportedAt)
                    : incident.KindReportedAt,
                WindowEnds =
                    incident.WindowEnds is { } known && ends is { } more
                        ? Instant.Min(known, more)
                        : ends ?? incident.WindowEnds,
            };
        }

        return With(next) with
        {
            ByReport = ByReport.SetItem(reported.Report.Id, incident.Id),
        };
    }

    private static Incident Close(Incident incident, CloseReason reason, string by, LogIndex at) =>
        incident.IsOpen ? incident with { Closed = reason, ClosedBy = by, ClosedAt = at } : incident;

    private ClusterState Change(IncidentId id, Func<Incident, Incident> change) =>
        Incidents.TryGetValue(id, out var incident) ? With(change(incident)) : this;

    private ClusterState With(Incident incident) =>
        this with
        {
            Index = Index.With(incident),
            Conditions = Conditions.With(incident.Condition),
            Open = OpenAfter(incident, incident.IsOpen),
        };

    private ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> OpenAfter(Incident incident, bool isOpen)
    {
        var known = Open.GetValueOrDefault(incident.Victim) ?? [];
        var open = isOpen ? known.Add(incident.Id) : known.Remove(incident.Id);
        return open == known ? Open
            : open.IsEmpty ? Open.Remove(incident.Victim)
            : Open.SetItem(incident.Victim, open);
    }
}
