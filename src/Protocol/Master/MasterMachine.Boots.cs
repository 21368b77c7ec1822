using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which nodes are there in which life: what a master registers.</summary>
internal sealed partial class MasterMachine
{
    private readonly Seen<BootIdentity> registered = new(1024);
    private readonly Dictionary<NodeId, (BootIdentity Boot, Instant ReportedAt)> presences = [];

    /// <summary>A node's life and the handlers connected there.</summary>
    /// <param name="reportedAt">When it left the node, as far as this process can tell.</param>
    public void OnPresence(NodeId node, Message.Presence presence, Instant reportedAt)
    {
        var boots = Appended.NodeBoots.GetValueOrDefault(node);
        if (!raft.IsLeader || (boots is not null && IsOver(node, presence.Boot, reportedAt, boots)))
        {
            // Said before it died, and held on its way: a later life has registered meanwhile, and a boot does not come back.
            return;
        }

        presences[node] = (presence.Boot, Instant.Max(reportedAt, PresentAt(node, presence.Boot) ?? reportedAt));
        places.Note(node, presence.Process, presence.Handlers, step.Now - reportedAt);
        // Who is in the map again joins anew, be it in the same life: that ends no claim, and the ledger's tables need not know it.
        var isBack = Appended.IsYetToReturn(node) && !Appended.Open.ContainsKey(node);
        if (boots?.Current != presence.Boot || isBack)
        {
            Register(new EntryPayload.Joined(node, presence.Boot, presence.Disk), reportedAt);
        }

        dispatcher.Wake(raft.Term);
    }

    /// <summary>A life that registers adopts what is open under its tag (F2). A new disk may have given the tag of one that died
    /// unregistered, and then its own death would be no news (ADR 64).</summary>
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
                // Soon it is known whether this life goes on. Who lives says it again with each heartbeat.
                return;
            }
        }

        raft.Propose(joined);
    }

    /// <summary>Another master's claim is dated by when it was read, and a word that was kept through a reboot by that boot.</summary>
    private bool MayBeOlder(Incident incident) =>
        incident.OpenedIn != raft.Term
        || incident.Reports.Exists(reported => pool.GetValueOrDefault(reported.Report.Id)?.Report.AgeIsAtLeast == true);

    /// <summary>When a node was last there in a life; null: never for this process.</summary>
    /// <remarks>A life may be registered by what peers pass on, before any link to it is up: words on the death before must not be taken for its own (F3).</remarks>
    private Instant? PresentAt(NodeId node, BootIdentity boot)
    {
        var lived = liveness.LivedAt(node, boot);
        return presences.TryGetValue(node, out var last) && last.Boot == boot && !(lived > last.ReportedAt)
            ? last.ReportedAt
            : lived;
    }

    // One that was too short to register is told by the time, or by its tag where the node itself has told a later one lately: with another disk it
    // may count anew. Who lives says it again. Within one boot time alone decides: a data folder that was moved away may come back, and its tag with it.
    private bool IsOver(NodeId node, BootIdentity boot, Instant reportedAt, NodeBoots boots) =>
        boots.Current != boot
        && (
            reportedAt < boots.JoinedAt
            || (
                boot.Id != boots.Current.Id
                && (
                    registered.Contains(boot)
                    || boot == boots.Previous
                    || (
                        liveness.AnnouncedBoot(node) is { } reported
                        && boot.IsBefore(reported)
                        && !(reportedAt - liveness.LivedAt(node, reported) > options.SilentAfter)
                    )
                )
            )
        );

    /// <summary>Applies <see cref="BootCorrelation.WithAnnouncedBoot"/>, unless the announced boot has been registered before.</summary>
    private Report WithItsBoot(Report report, ClusterState state) =>
        Correlation.Victim(report.Event, nodes) is { } victim
        && state.NodeBoots.TryGetValue(victim, out var boots)
        && liveness.AnnouncedBoot(victim) is { } announced
        && !registered.Contains(announced)
            ? BootCorrelation.WithAnnouncedBoot(report, boots, announced, liveness.LivedAt(victim, announced))
            : report;

    /// <summary>The victim of another master's claim is heard in a life that is yet to register, and whose tag lies before the claim's.</summary>
    /// <remarks>Tags may begin anew, and this process dates such a claim by when it read it. Soon it knows which came first:
    /// a later life is heard beyond <see cref="Correlation.Slack" />, and an earlier one falls silent.</remarks>
    private bool MayBeFollowed(Incident incident) =>
        incident.IsOpen
        && incident.OpenedIn != raft.Term
        && liveness.AnnouncedBoot(incident.Victim) is { } reported
        && !incident.Boot.Means(reported)
        && State.NodeBoots.GetValueOrDefault(incident.Victim) is var boots
        && reported != boots?.Current
        && reported != boots?.Previous
        && step.Now - liveness.LivedAt(incident.Victim, reported) <= liveness.LongestSilence(incident.Victim);

    /// <summary>Committed entries, for the first time in this process.</summary>
    public void NoteBoots(IEnumerable<Entry> committed)
    {
        foreach (var entry in committed)
        {
            if (entry.Payload is EntryPayload.Joined { Node.IsAgent: false } joined)
            {
                registered.IsNew(joined.Boot);
            }
        }
    }
}
