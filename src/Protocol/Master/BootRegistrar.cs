using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Registers each member's boot in the log when the member announces it, and ignores announcements that arrive too late.</summary>
/// <remarks>A member announces its boot in a periodic <see cref="Message.Presence"/>. The "Joined" entry registers it.</remarks>
internal sealed class BootRegistrar(
    INodeDirectory nodes,
    ILiveness liveness,
    ProtocolOptions options,
    StepContext step,
    IReplicatedLog raft,
    StateVersions states,
    ReportPool pool
)
{
    // The state has only each node's last two boots. This also recognizes older ones.
    private readonly Seen<BootIdentity> registered = new(1024);
    private readonly Dictionary<NodeId, (BootIdentity Boot, Instant ReportedAt)> presences = [];

    private ClusterState Appended => states.Appended;

    /// <summary>Call with entries that this process sees committed for the first time.</summary>
    public void OnCommitted(IEnumerable<Entry> committed)
    {
        foreach (var entry in committed)
        {
            if (entry.Payload is EntryPayload.Joined { Node.IsAgent: false } joined)
            {
                registered.IsNew(joined.Boot);
            }
        }
    }

    /// <summary>Whether a presence message was delayed until a later boot had started. Registering it would make a dead boot current.</summary>
    /// <remarks>Dropping a good message does no harm, because a running node repeats it.</remarks>
    public bool IsStale(NodeId node, BootIdentity boot, Instant reportedAt)
    {
        if (Appended.NodeBoots.GetValueOrDefault(node) is not { } boots || boots.Current == boot)
        {
            return false;
        }

        if (reportedAt < boots.JoinedAt)
        {
            return true;
        }

        // The same kernel boot gets another counter if its data directory is moved away, and the old counter again if the directory is
        // put back. So for one boot id, only the time above decides.
        if (boot.Id == boots.Current.Id)
        {
            return false;
        }

        if (registered.Contains(boot) || boot == boots.Previous)
        {
            return true;
        }

        // A boot that was too short to register is stale if the node has announced a later counter. That announcement must be recent,
        // because a new disk restarts the counter: boot 1 may really follow a boot 5 that is no longer heard.
        return liveness.AnnouncedBoot(node) is { } announced
            && boot.IsBefore(announced)
            && !(reportedAt - liveness.LivedAt(node, announced) > options.SilentAfter);
    }

    /// <summary>Records a presence message that is not stale, and registers its boot if the log lacks it.</summary>
    public void OnPresence(NodeId node, Message.Presence presence, Instant reportedAt)
    {
        presences[node] = (presence.Boot, Instant.Max(reportedAt, PresentAt(node, presence.Boot) ?? reportedAt));

        // A node that was removed from the topology and added again joins again, even in the same boot. That waits until it has no open
        // incident, so that the entry never closes one and the ledger's tables need no special case for it.
        var isBack = Appended.IsYetToReturn(node) && !Appended.Open.ContainsKey(node);
        if (Appended.NodeBoots.GetValueOrDefault(node)?.Current != presence.Boot || isBack)
        {
            Register(new EntryPayload.Joined(node, presence.Boot, presence.Disk), reportedAt);
        }
    }

    /// <summary>When a boot was last known to be running; null if this process has never heard it.</summary>
    /// <remarks>
    /// Presence messages count as well as heartbeats, because a relayed one can register a boot before any link to the node is up.
    /// Otherwise a late report of the previous boot's panic would be blamed on the new boot (F3).
    /// </remarks>
    public Instant? PresentAt(NodeId node, BootIdentity boot)
    {
        var lived = liveness.LivedAt(node, boot);
        return presences.TryGetValue(node, out var last) && last.Boot == boot && !(lived > last.ReportedAt)
            ? last.ReportedAt
            : lived;
    }

    /// <summary>Applies <see cref="BootCorrelation.WithAnnouncedBoot"/>, unless the announced boot has been registered before.</summary>
    public Report WithAnnouncedBoot(Report report, ClusterState state) =>
        Correlation.Victim(report.Event, nodes) is { } victim
        && state.NodeBoots.TryGetValue(victim, out var boots)
        && liveness.AnnouncedBoot(victim) is { } announced
        && !registered.Contains(announced)
            ? BootCorrelation.WithAnnouncedBoot(report, boots, announced, liveness.LivedAt(victim, announced))
            : report;

    /// <summary>
    /// Whether the victim may have rebooted since: an earlier master opened the incident, and the victim was just heard in another boot
    /// that has not registered.
    /// </summary>
    /// <remarks>
    /// It is not yet known which boot came first: counters restart with a new disk, and this process dates the incident by when it read it.
    /// That resolves itself. A later boot is still heard after <see cref="Correlation.Slack"/>, and an earlier one is not.
    /// </remarks>
    public bool MayBeFollowed(Incident incident) =>
        incident.IsOpen
        && incident.OpenedIn != raft.Term
        && liveness.AnnouncedBoot(incident.Victim) is { } announced
        && !incident.Boot.Means(announced)
        && states.Committed.NodeBoots.GetValueOrDefault(incident.Victim) is var boots
        && announced != boots?.Current
        && announced != boots?.Previous
        && step.Now - liveness.LivedAt(incident.Victim, announced) <= liveness.LongestSilence(incident.Victim);

    // A boot that registers takes over the open incidents that name only its counter (F2). That is wrong if boot 2 died unregistered, the
    // disk was replaced, and the new disk's boot 2 now joins: its own crash would join the old incident and raise no alarm. So on a new
    // disk, first close any such incident if the joining boot was running after DeadBy, the last time at which the failed boot could run.
    private void Register(EntryPayload.Joined joined, Instant reportedAt)
    {
        var hasNewDisk = Appended.NodeBoots.TryGetValue(joined.Node, out var boots) && boots.Disk != joined.Disk;
        foreach (var id in Appended.Open.GetValueOrDefault(joined.Node) ?? [])
        {
            var incident = Appended.Incidents[id];
            if (!hasNewDisk || incident.IsDrill || !incident.Boot.IsOnlyCounterOf(joined.Boot))
            {
                continue;
            }

            if (reportedAt > incident.DeadBy)
            {
                raft.Propose(new EntryPayload.Closed(id, CloseReason.Rebooted, ""));
            }
            else if (MayBeOlder(incident))
            {
                // Wait. If this boot keeps running, it repeats its presence with each heartbeat, and one of those will be after DeadBy.
                return;
            }
        }

        raft.Propose(joined);
    }

    // The incident may be older than its timestamp. One from an earlier term is dated by when this process read it, and a report that its
    // witness kept through a reboot has only a minimum age.
    private bool MayBeOlder(Incident incident) =>
        incident.OpenedIn != raft.Term
        || incident.Reports.Exists(reported => pool.Find(reported.Report.Id)?.Report.AgeIsAtLeast == true);
}
