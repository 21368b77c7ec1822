using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides whether a node has failed too often, or has had the same critical fault in too many successive boots
/// (docs/guides/conditions.md).</summary>
internal static class QuarantineRule
{
    private const long HourMs = 3_600_000;

    public static bool IsEnabled(Tuning tuning) =>
        tuning[ClusterOption.QuarantineFailures] > 0 || tuning[ClusterOption.QuarantineBoots] > 0;

    /// <summary>Why the node must be quarantined now; null: it need not be, or is already.</summary>
    public static string? Reason(ClusterState state, Tuning tuning, NodeId node, long nowUnixMs)
    {
        var (limit, hours) = (tuning[ClusterOption.QuarantineFailures], tuning[ClusterOption.QuarantineHours]);
        var last = state.Conditions.LastQuarantineOf(node);
        if (!IsEnabled(tuning) || state.Conditions.IsQuarantined(node))
        {
            return null;
        }

        var failures = state
            .FatalIncidentsOf(node)
            .Where(incident => IsRecent(incident) && IsStrike(state, incident))
            .ToList();
        if (limit > 0 && failures.Count >= limit)
        {
            return $"{failures.Count} failure{(failures.Count == 1 ? "" : "s")} in {hours} h, the latest in incident {failures[^1].Id}";
        }

        var boots = tuning[ClusterOption.QuarantineBoots];
        var conditions = state
            .Conditions.HistoryOf(node)
            .Where(static record => RepeatedFaults.Counts(record.Condition))
            .Select(record => state.Incidents[record.Incident])
            .Where(incident => IsRecent(incident) && !WasInMaintenance(state, incident));
        return boots > 0 && RepeatedFaults.Find(conditions, boots) is { } latest
            ? $"{latest.Condition!.Condition.Type} in {boots} successive boot{(boots == 1 ? "" : "s")}, the latest in incident {latest.Id}"
            : null;

        // Only incidents since the last release from quarantine count, or the same failures would quarantine the node again at once.
        bool IsRecent(Incident incident) =>
            incident.Id.Index.Value > (last?.Index.Value ?? 0) && incident.OpenedUnixMs > nowUnixMs - (hours * HourMs);
    }

    /// <summary>A failure that counts towards quarantine: it is confirmed, and no administrator was working on the node.</summary>
    /// <remarks>Maintenance excuses every failure here, but <see cref="Incident.IsFailure"/> would still count a panic, so maintenance is
    /// checked separately.</remarks>
    private static bool IsStrike(ClusterState state, Incident incident) =>
        incident.IsFailure(inMaintenance: false) && IsConfirmed(incident) && !WasInMaintenance(state, incident);

    /// <summary>
    /// A panic counts once the node has rebooted or stopped responding. An unresponsive node may only be partitioned, so it counts only
    /// once it has rebooted. If many nodes became unresponsive together, as in a power cut, their automatic actions are held until an
    /// operator releases them (H6). Quarantine is such an action, so a held incident does not count.
    /// </summary>
    private static bool IsConfirmed(Incident incident) =>
        incident.Kind switch
        {
            EventKind.Panic => incident.Closed == CloseReason.Rebooted || incident.FellSilent,
            EventKind.Silent => incident.Closed == CloseReason.Rebooted && incident.Hold.State != HoldState.Held,
            _ => false,
        };

    /// <summary>
    /// Whether the incident opened during maintenance. A maintenance that was ended early is no longer among the notification rules, so
    /// the recent audit entries that the core keeps are searched too.
    /// </summary>
    private static bool WasInMaintenance(ClusterState state, Incident incident)
    {
        var earlier = state.Audit.Entries.Where(entry => entry.Index.Value < incident.Id.Index.Value).ToList();
        return state
                .NotificationRules.Covering(incident.Victim, incident.OpenedUnixMs ?? long.MaxValue)
                .Any(one => one.Index.Value < incident.Id.Index.Value && one.Mute.IsMaintenance)
            || earlier.Exists(entry =>
                entry.Payload is EntryPayload.Muted mute
                && Covers(mute)
                && !earlier.Exists(later =>
                    later.Payload is EntryPayload.Unmuted end
                    && end.Mute == entry.Index
                    && end.Includes(incident.Victim)
                )
            );

        bool Covers(EntryPayload.Muted mute) =>
            mute.IsMaintenance && mute.Includes(incident.Victim) && mute.UntilUnixMs > incident.OpenedUnixMs;
    }
}
