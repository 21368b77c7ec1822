using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Recognises a correctly signed report that this process has not seen, but that is no news.</summary>
/// <remarks>Wall clocks play no part, so a wrong clock cannot lose a panic.</remarks>
internal static class ReplayCheck
{
    // Long enough for a lockup detector to turn a hang into a panic.
    private static readonly TimeSpan HeartbeatCountsFor = TimeSpan.FromMinutes(5);

    /// <summary>The event belongs to an earlier boot, or the ledger shows that its kernel has stopped waiting.</summary>
    /// <param name="lastHeard">The boot in the victim's last heartbeat.</param>
    public static bool IsStale(KernelEventId id, NodeStatus status, BootId? lastHeard) =>
        !IsCurrentBoot(id, status, lastHeard) || IsOver(id, status.State);

    /// <summary>The same for an agent, whose kernel has no key before its boot is committed.</summary>
    public static bool IsStaleForAgent(KernelEventId id, ClusterState state) =>
        state.NodeBoots.GetValueOrDefault(id.Node)?.Current != id.Boot || IsOver(id, state);

    /// <summary>The log has the event, and shows that its kernel no longer waits.</summary>
    public static bool IsOver(KernelEventId id, ClusterState state) =>
        state.FatalIncidentsOf(id.Node).Any(incident => IsOver(id, incident));

    /// <summary>The event belongs to the boot that its node is in.</summary>
    public static bool IsCurrentBoot(KernelEventId id, NodeStatus status, BootId? lastHeard)
    {
        var boot = id.Boot.Id;
        var registered = status.State.NodeBoots.GetValueOrDefault(id.Node);

        // A node can panic before its boot is committed. One whose certificate or clock keeps it out never commits it.
        var links = status.Links.Where(link => link.Link.Peer == id.Node);
        return boot == registered?.Current.Id
            || (
                boot != registered?.Previous?.Id
                && (
                    (boot == lastHeard && links.Any(link => link.HeardAgo < HeartbeatCountsFor))
                    || (
                        registered?.Current.IsBefore(id.Boot) != false
                        && links.Any(link => link.RejectedAgo < HeartbeatCountsFor)
                    )
                )
            );
    }

    /// <summary>The report is about this event, whichever witness made it.</summary>
    public static bool IsOfEvent(ReportId report, KernelEventId id) =>
        report.Kind == id.Kind && new UInt128(report.High, report.Low) == id.ReportNonce;

    private static bool IsOver(KernelEventId id, Incident incident) =>
        incident.Reports.Exists(report =>
            IsOfEvent(report.Report.Id, id) && (!incident.IsOpen || report.Report.Waiter == Waiter.Nobody)
        )
        // Overtaken means that a witness restarted; the kernel may still wait.
        || incident.Releases.Exists(release =>
            IsOfEvent(release.Report, id) && release.Outcome != ReleaseOutcome.Overtaken
        );
}
