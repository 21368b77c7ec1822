using ClusterRas.Fabric;
using ClusterRas.Node.Reloading;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using ClusterRas.Views;

namespace ClusterRas.Node.Schedulers;

/// <summary>Core state as the input of the controller's plan. Pure.</summary>
internal static class SchedulerView
{
    public const string MarkAction = ActionNames.SchedulerMark;
    public const string UnmarkedAction = "scheduler-unmarked";
    public const string HoldAction = "scheduler-hold";
    public const string RebootAction = "scheduler-reboot";

    private const long HourMs = 3_600_000;

    // Kubernetes drops an Event after an hour, and a new master must not create it again.
    private const long CrashIsNewsMs = HourMs / 2;

    // A fault that is back within this time was not cured by its reboot.
    private const long SameFaultMs = 24 * HourMs;

    /// <param name="name">Only this node; null: all.</param>
    /// <param name="archived">The nodes of the marks' incidents that only the archive has.</param>
    public static ClusterSnapshot Of(
        NodeStatus status,
        ConfigurationBoard reports,
        string? name,
        long now,
        IReadOnlyDictionary<ulong, NodeId>? archived = null
    )
    {
        var (site, lost) = (status.Nodes, status.State.LostHistory);
        var repeats = new RepeatSuspects(status.State);
        var cluster = new ClusterSnapshot((ulong)status.CommitIndex.Value, now, [])
        {
            History = HistoryId.Of(status.State),
            UnnamedMarksBelow = UnnamedMarksBelow(status.State),
            IsLossUnconfirmed = lost.IsUnconfirmed,
            IsLossRecent = lost.UnixMs > now - HourMs,
        };
        if (name is not null)
        {
            return cluster with { Nodes = site.IdOf(name) is { } id ? [Checked(id)] : [] };
        }

        var nodes = NodeQuery.Ordered(site);

        // One order is recorded in each of the node's faults, with the same time.
        var reboots =
            from node in nodes
            from record in status.State.Conditions.HistoryOf(node.Id)
            let at = RebootedAt(status.State, record)
            where at > now - HourMs
            select (node.Id, at);
        return cluster with
        {
            Nodes = [.. nodes.Select(node => Checked(node.Id))],
            RecentReboots = reboots.Distinct().Count(),
        };

        ClusterNode Checked(NodeId node) =>
            NodeOf(status, site.Listed(node)!, repeats, now) with
            {
                AwaitedChecks = CheckProof.Missing(status, node, reports),
                MayHaveChecks = status.State.Open.ContainsKey(node) && CheckProof.MayHaveChecks(status, node, reports),
                IsForeignIncident = number =>
                    VictimOf(status.State, archived, number) is not { } victim
                    || site.NameOf(victim) != site.NameOf(node),
            };
    }

    /// <summary>The open failures for which no node has been marked yet.</summary>
    public static IEnumerable<Incident> Unmarked(ClusterState state) =>
        state
            .Open.Keys.Select(state.OpenFatal)
            .OfType<Incident>()
            .Where(static incident => incident.Hold.State == HoldState.None && ActionOf(incident, MarkAction) is null);

    public static IEnumerable<ActiveFault> Faults(NodeStatus status) =>
        from record in status.State.Conditions.Active
        let hold = Hold.KindOf(record.Condition)
        where hold is not null
        select new ActiveFault(
            status.Nodes.NameOf(record.Node),
            (ulong)record.Incident.Index.Value,
            hold == HoldKind.Operator
        );

    /// <summary>Null: the node survives this kind, or may still veto it.</summary>
    public static FailureKind? KindOf(Incident incident) =>
        incident.Kind switch
        {
            EventKind.Panic => FailureKind.Panic,
            EventKind.KernelReboot => FailureKind.Reboot,
            EventKind.Silent => FailureKind.Unresponsive,
            _ => null,
        };

    private static ClusterNode NodeOf(NodeStatus status, TopologyNode node, RepeatSuspects repeats, long now)
    {
        var state = status.State;
        var known = ClusterNode.Of(NodeMessages.Of(status, node, ownVersion: ""));
        var open = state.OpenFatal(node.Id);
        var crash = state
            .FatalIncidentsOf(node.Id)
            .LastOrDefault(incident => incident.OpenedUnixMs > now - CrashIsNewsMs && IsCrash(incident));
        var rebootedFor = state
            .Conditions.HistoryOf(node.Id)
            .Where(record => RebootedAt(state, record) is { } at && (record.IsActive || at > now - SameFaultMs))
            .Select(static record => record.Condition.Type)
            .ToList();

        // An earlier crash may have had its hold, and an administrator's release, in lost history.
        var isCrashComplete = crash?.Id.Index.Value >= state.LostHistory.ResumedAt.Value;
        return known with
        {
            Failure = open is { Hold.State: HoldState.None } ? FailureOf(open) : null,
            Crash = crash is null ? null : FailureOf(crash),
            FindSuspect = () => isCrashComplete ? JobToHold(crash!, repeats) : null,
            Conditions = [.. known.Conditions.Select(one => one with { HadReboot = rebootedFor.Contains(one.Type) })],
            InMaintenance = state.NotificationRules.IsInMaintenance(node.Id, now),
            SurvivingQuarantines = [.. SurvivingQuarantines(state, node.Id)],
        };
    }

    private static NodeId? VictimOf(ClusterState state, IReadOnlyDictionary<ulong, NodeId>? archived, ulong number) =>
        archived is not null && archived.TryGetValue(number, out var victim)
            ? victim
            : state.Incidents.GetValueOrDefault(new(new((long)number)))?.Victim;

    // A new cluster starts at this level, so it takes no mark of an earlier cluster for its own, even if the number and the node agree.
    private static ulong UnnamedMarksBelow(ClusterState state) =>
        state.FeatureLevel < FeatureLevels.HistoryLoss ? ulong.MaxValue : (ulong)state.FeatureLevelRaisedAt.Value;

    private static IEnumerable<ulong> SurvivingQuarantines(ClusterState state, NodeId node) =>
        from record in state.Conditions.HistoryOf(node)
        let number = record.Incident.Index.Value
        let resumedAt = state.LostHistory.ResumedAt.Value
        where record.Condition.Type == Condition.Quarantine && number < resumedAt && !state.LostHistory.IsLost(number)
        where record.IsActive || (record.ClearedBy.Length > 0 && record.Index.Value >= resumedAt)
        select (ulong)number;

    // One hold for a series of crashes, so that an administrator's release stands.
    private static Workload? JobToHold(Incident crash, RepeatSuspects repeats) =>
        repeats.Of(crash) is { ProvenJob: { } job } suspect
        && suspect.Incidents[^1].Id == crash.Id
        && !suspect.Incidents.Any(static one => ActionOf(one, HoldAction)?.State == AttachmentStates.Complete)
            ? job
            : null;

    // Silence is a crash once the node has booted again.
    private static bool IsCrash(Incident incident) =>
        incident.IsDowntime()
        && (incident.IsCrash() || incident is { Kind: EventKind.Silent, Closed: CloseReason.Rebooted });

    private static Failure? FailureOf(Incident incident)
    {
        if (KindOf(incident) is not { } kind)
        {
            return null;
        }

        var diagnosis = Diagnosis.Of(incident);
        var cause = diagnosis.Cause.Length > 0 ? diagnosis.Cause : incident.Message;
        var text = Failure.Describe(kind, cause, diagnosis.Signature, diagnosis.IsDumping);
        return new((ulong)incident.Id.Index.Value, kind, text, incident.OpenedUnixMs ?? 0)
        {
            IsMarked = ActionOf(incident, MarkAction) is not null,
            Lost = Casualties.Of(incident),
        };
    }

    private static long? RebootedAt(ClusterState state, ConditionRecord record) =>
        state.Incidents.GetValueOrDefault(record.Incident) is { } incident
            ? ActionOf(incident, RebootAction)?.UnixMs
            : null;

    public static Attachment? ActionOf(Incident incident, string name) =>
        incident
            .Attachments.FirstOrDefault(record =>
                record.Attachment.Key == (AttachmentTypes.Action, AttachmentSources.Policy, name)
            )
            ?.Attachment;
}
