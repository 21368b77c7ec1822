using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    private static readonly TimeSpan ContradictedAfterPanic = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ContradictedAfterReboot = TimeSpan.FromSeconds(60);

    private readonly AgentTurns incidentTurns = new();
    private Instant nextReview;
    private Instant nextSiteReview;
    private readonly ReviewMemo reviewed = new();

    /// <summary>Whether the log records that the node is silent, with or without a report of its failure.</summary>
    public bool IsKnownSilent(NodeId node) =>
        Appended.OpenFatal(node) is { } incident ? incident.FellSilent : IsDismissed(node);

    /// <summary>Reviews one node at once, because the last observation needed to declare it unresponsive may have just arrived.</summary>
    public void ReviewSilence(NodeId node)
    {
        if (raft.IsReady && Appended.NodeBoots.TryGetValue(node, out var boots))
        {
            ReviewNode(node, boots);
            batcher.Flush();
        }
    }

    /// <summary>Declares silent nodes unresponsive, and closes the incidents of nodes that turn out to be running.</summary>
    private void Review()
    {
        StepAside();
        CorrelateRefused();

        // With much of a site down, reviewing every agent would take the time that acks need. Members, which come first, are reviewed
        // every time. Agents then take turns at a longer interval, which also applies to the decision on holds below.
        var isSiteDue = Appended.Open.Count <= AgentTurns.PerRound || step.Now >= nextSiteReview;
        nextSiteReview = isSiteDue ? step.Now + AgentTiming.ObserveEvery : nextSiteReview;
        var suspects = liveness.Suspects().TakeWhile(node => isSiteDue || !node.IsAgent);
        foreach (var node in suspects.Where(node => !node.IsAgent || MayHaveFallenSilent(node)))
        {
            // Thousands of agents can go silent at once, and their entries must leave room in the log for panics. The next review goes on.
            if (node.IsAgent && (batcher.IsFull || raft.UncommittedCount >= options.UnpersistedMax / 2))
            {
                nextSiteReview = step.Now;
                break;
            }

            if (Appended.NodeBoots.TryGetValue(node, out var boots))
            {
                ReviewNode(node, boots);
            }
        }

        batcher.Flush();
        var victims = Appended
            .Open.Keys.TakeWhile(static node => !node.IsAgent)
            .Concat(isSiteDue ? incidentTurns.Next(Appended.Open.Keys).Where(liveness.IsHeard) : []);
        foreach (var id in victims.SelectMany(node => Appended.Open[node]).Order().ToArray())
        {
            // This includes power-offs. A granted one may never happen, and if it stayed open it would be blamed for any later failure.
            if (Appended.Incidents[id] is { IsOpen: true } incident)
            {
                ReviewFatalIncident(incident);
            }
        }

        foreach (var incident in Appended.Dismissed())
        {
            ReviewDismissed(incident);
        }

        if (!isSiteDue || !reviewed.HasPendingHold(Appended))
        {
            return;
        }

        bool? isEveryNodeKnown = null;
        foreach (
            var decision in SilenceHold.Decide(
                Appended,
                SilenceHold.LimitOf(activeTopology.Topology, Appended),
                step.Now,
                IsSettled
            )
        )
        {
            raft.Propose(decision);
        }

        // Whether every node that went silent with this one has been noticed by now, so that their count is final (H6). After a pause of
        // this process, it must listen again before it can miss anyone.
        bool IsSettled(Incident silence) =>
            step.Now >= Instant.Max(silence.OccurredAt, leadsSince) + (liveness.LongestSilence(silence.Victim) * 2)
            && (
                isEveryNodeKnown ??= liveness
                    .Suspects()
                    .All(node => liveness.IsThere(node) is not null || (node.IsAgent && IsKnownSilent(node)))
            );
    }

    /// <summary>
    /// Skips the agents that are not silent or whose silence is fully recorded, since a whole site can be down for hours.
    /// </summary>
    private bool MayHaveFallenSilent(NodeId agent) =>
        !reviewed.IsSilenceRecorded(Appended, agent) && liveness.MayBeSilent(agent);

    /// <summary>If the node is silent, records that in its open incident, or opens one.</summary>
    private void ReviewNode(NodeId node, NodeBoots boots)
    {
        // The servers' observations are about the agent's committed boot. They say nothing about a later boot that is only appended.
        if (
            liveness.Silence(node) != SilenceVerdict.Silent
            || (node.IsAgent && liveness.AnnouncedBoot(node) != boots.Current)
        )
        {
            return;
        }

        var incident = Appended.OpenFatal(node);

        // Count a removal that is only appended too, although the node is still in the topology until it commits.
        var isOut =
            nodes.FindNode(node) is null
            || Appended.Agents.Former.ContainsKey(node)
            || Appended.TopologyRecord.IsFormer(node);
        if (incident is null && (isOut || Appended.IsYetToReturn(node) || IsDismissed(node)))
        {
            // Open no incident. A removed node stays linked for a while and may be switched off meanwhile. A node that was added again may
            // not be started for days. And an operator who closed the node's incident already knows that it is down.
            return;
        }

        if (incident is null && TryOpenShutdown(node))
        {
            return;
        }

        if (incident is null)
        {
            notifications.DeclarePendingChannels();
            raft.Propose(
                new EntryPayload.Opened(
                    node,
                    boots.Current,
                    IncidentsSurvived(node, boots.Current),
                    EventKind.Silent,
                    null,
                    0,
                    null,
                    Offered(node, HandlersFor(EventKind.Silent))
                )
                {
                    AwaitsHoldDecision = SilenceHold.IsPossible(activeTopology.Topology, Appended),
                }
            );
        }
        else if (!incident.FellSilent)
        {
            batcher.Add(new EntryPayload.FellSilent(incident.Id, boots.Current));
        }

        // One boot can have both a reboot and a power-off incident. Each has its own handlers, which may be waiting for the silence.
        foreach (var id in Appended.Open.GetValueOrDefault(node) ?? [])
        {
            if (
                Appended.Incidents[id] is { IsFailureReported: true, FellSilent: false, IsDrill: false } other
                && other.Boot == incident?.Boot
                && id != incident.Id
                && other.Handlers.Any(static handler => handler.NeedsSilence)
            )
            {
                batcher.Add(new EntryPayload.FellSilent(id, boots.Current));
            }
        }

        // The evidence is a separate entry, because nodes of older releases could not read the entries above with more fields.
        if (Appended.OpenFatal(node) is { Silence: null } found && (found.FellSilent || found.Id == incident?.Id))
        {
            batcher.Add(liveness.EvidenceOf(found.Id, node));
        }
    }

    /// <summary>An operator has closed the node's last silence, and the node has not been heard since. It must not be reopened.</summary>
    private bool IsDismissed(NodeId node)
    {
        if (Appended.NodeBoots.GetValueOrDefault(node) is not { } boots)
        {
            return false;
        }

        // Do not filter by boot, because the incident may be about one that was too short to register. Order by closing and not by opening:
        // a power-off can stay open through a temporary silence, and fall silent itself afterwards.
        var last = Appended
            .FatalIncidentsOf(node)
            .Where(static incident => incident.FellSilent)
            .MaxBy(static incident => incident.ClosedAt?.Value);
        // A registration after the closing also shows that the node came back, even if this process started later and never heard it.
        return last?.DismissedAt is { } at
            && !(liveness.LivedAt(node, boots.Current) > at)
            && boots.CurrentIndex.CompareTo(last.ClosedAt!.Value) < 0;
    }

    /// <summary>
    /// Records in the log that a node was heard after an operator closed its incident. The next master could not know that otherwise.
    /// </summary>
    private void ReviewDismissed(Incident incident)
    {
        if (
            Appended.NodeBoots.GetValueOrDefault(incident.Victim) is { } boots
            && boots.CurrentIndex.CompareTo(incident.ClosedAt!.Value) < 0
            && liveness.SpokeAt(incident.Victim, boots.Current) is { } lived
            && step.Now - lived <= liveness.SilentAfter(incident.Victim)
            && IncidentCorrelation.IsSurvived(incident, lived)
        )
        {
            // The incident keeps its close reason and operator, and is only marked as outlived. Nodes of older releases ignore the entry.
            raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.HeardAgain, ""));
        }
    }

    /// <summary>
    /// After the verdict, the log does not show whether an optional handler finished. An idempotent one can safely run again (H3).
    /// </summary>
    /// <remarks>
    /// Restart it only if the victim was heard so recently that the handler may still have been running. Otherwise every new master would
    /// again fence a machine that has been dead for a week.
    /// </remarks>
    public bool IsCutShort(Incident incident, HandlerDeclaration handler) =>
        incident.IsOpen
        && handler.Idempotent
        && !incident.Results.Any(result => result.Handler == handler.Name)
        && liveness.AnnouncedBoot(incident.Victim) is { } announced
        && liveness.LivedAt(incident.Victim, announced) is { } lived
        // A victim that was last heard around the time of the report is not back, however recent that was.
        && (!liveness.IsHeard(incident.Victim) || lived <= incident.DeadBy)
        && step.Now - lived
            <= liveness.LongestSilence(incident.Victim) + handler.Deadline + (options.ElectionTimeoutMax * 2);

    /// <summary>
    /// Closes the incident, which may also be a power-off, if its victim is heard now and so has rebooted or did not fail.
    /// </summary>
    private void ReviewFatalIncident(Incident incident)
    {
        if (
            Appended.NodeBoots.GetValueOrDefault(incident.Victim)?.Current is not { } current
            || liveness.SpokeAt(incident.Victim, current) is not { } lived
            || step.Now - lived > liveness.SilentAfter(incident.Victim)
        )
        {
            return;
        }

        if (incident.Boot != current)
        {
            // The node runs in a boot other than the incident's. That boot is the later one unless its counter is lower. Counters restart
            // with a new disk, so it is also the later one if it was heard well after the report.
            if (!current.IsBefore(incident.Boot) || lived > incident.DeadBy)
            {
                // The incident's boot ended without registering. The registration that would have closed the incident is earlier in the
                // log, so close it here. If it stayed open, it would hide the node's next failure.
                raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.Rebooted, ""));
            }

            return;
        }

        if (incident.Kind == EventKind.Silent)
        {
            raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.HeardAgain, ""));
            return;
        }

        // The node is still heard, so the report is false once the node has had ample time to go down. Use only reports of the current
        // kind: a panic that follows a reboot which never happened has its own deadline.
        var shortest = incident
            .Reports.Where(reported => reported.Report.Kind == incident.Kind)
            .Min(reported => reported.Report.WindowMs);
        var window = shortest is { } ms ? TimeSpan.FromMilliseconds(ms) : options.WindowDefault;
        var until =
            incident.Kind == EventKind.Panic
                ? incident.KindReportedAt + window + ContradictedAfterPanic
                : incident.KindReportedAt + (window * 2) + ContradictedAfterReboot;
        if (lived > until)
        {
            raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.Contradicted, ""));
        }
    }

    /// <summary>How many fatal incidents this boot has had. That number and the boot identify its next incident.</summary>
    private int IncidentsSurvived(NodeId node, BootIdentity boot)
    {
        // Use the highest number and not a count, because earlier incidents may have been dropped from the state.
        var survived = 0;
        foreach (var incident in Appended.FatalIncidentsOf(node))
        {
            if (incident.Boot == boot && incident.Kind.IsFatal())
            {
                survived = Math.Max(survived, incident.SurvivedIncidents + 1);
            }
        }

        return survived;
    }
}
