using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    private static readonly TimeSpan ContradictedAfterPanic = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ContradictedAfterReboot = TimeSpan.FromSeconds(60);

    private readonly AgentTurns claimTurns = new();
    private Instant nextReview;
    private Instant nextSiteReview;

    /// <summary>The log has it that this node is silent, be it told or not.</summary>
    public bool IsKnownSilent(NodeId node) =>
        Appended.OpenFatal(node) is { } incident ? incident.FellSilent : IsDismissed(node);

    /// <summary>Calls a node silent if it is; the word that was missing may have come.</summary>
    public void ReviewSilence(NodeId node)
    {
        if (raft.IsReady && Appended.NodeBoots.TryGetValue(node, out var boots))
        {
            ReviewNode(node, boots);
        }
    }

    /// <summary>Looks at every node and open claim: silence, its end, and words that time has contradicted.</summary>
    private void Review()
    {
        StepAside();
        CorrelateRefused();
        foreach (var node in liveness.Suspects().Where(node => !node.IsAgent || MayHaveFallenSilent(node)))
        {
            // A site's worth of silences must leave room in the log for panics. The next review continues.
            if (node.IsAgent && raft.UncommittedCount >= options.UnpersistedMax / 2)
            {
                break;
            }

            if (Appended.NodeBoots.TryGetValue(node, out var boots))
            {
                ReviewNode(node, boots);
            }
        }

        // With much of a site down, the work below would take the time that acks need.
        var isSiteDue = Appended.Open.Count <= AgentTurns.PerRound || step.Now >= nextSiteReview;
        nextSiteReview = isSiteDue ? step.Now + AgentTiming.ObserveEvery : nextSiteReview;
        var claimed = Appended
            .Open.Keys.TakeWhile(static node => !node.IsAgent)
            .Concat(isSiteDue ? claimTurns.Next(Appended.Open.Keys) : []);
        foreach (var id in claimed.SelectMany(node => Appended.Open[node]).Order().ToArray())
        {
            // A power-off too: one that was let go need not happen, and would pass for the cause of any later death.
            if (Appended.Incidents[id] is { IsOpen: true } incident)
            {
                ReviewFatalIncident(incident);
            }
        }

        foreach (var incident in Appended.Dismissed())
        {
            ReviewDismissed(incident);
        }

        if (!isSiteDue)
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

        // After a pause of this process, it must listen again before it can miss anyone.
        bool IsSettled(Incident silence) =>
            step.Now >= Instant.Max(silence.OccurredAt, leadsSince) + (liveness.LongestSilence(silence.Victim) * 2)
            && (
                isEveryNodeKnown ??= liveness
                    .Suspects()
                    .All(node => liveness.IsThere(node) is not null || (node.IsAgent && IsKnownSilent(node)))
            );
    }

    /// <summary>A quick test, since a whole site can be down for hours.</summary>
    private bool MayHaveFallenSilent(NodeId agent) =>
        liveness.MayBeSilent(agent)
        && !(Appended.OpenFatal(agent) is { FellSilent: true, Silence: not null } && Appended.Open[agent].Count == 1);

    private void ReviewNode(NodeId node, NodeBoots boots)
    {
        // Observations of an agent are about its committed boot, and a later one may be appended.
        if (
            liveness.Silence(node) != SilenceVerdict.Silent
            || (node.IsAgent && liveness.AnnouncedBoot(node) != boots.Current)
        )
        {
            return;
        }

        var incident = Appended.OpenFatal(node);

        // A removal that is appended is not in force yet, and ends the wait for a return.
        var isOut =
            nodes.FindNode(node) is null
            || Appended.Agents.Former.ContainsKey(node)
            || Appended.TopologyRecord.IsFormer(node);
        if (incident is null && (isOut || Appended.IsYetToReturn(node) || IsDismissed(node)))
        {
            // Whoever was removed is linked for a while yet, and may be switched off meanwhile: nobody is to be told. Who was added again may
            // be started days later. And an operator who has closed it knows.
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
            raft.Propose(new EntryPayload.FellSilent(incident.Id, boots.Current));
        }

        // A reboot and a power-off may both be told of one life, and each has handlers of its own.
        foreach (var id in Appended.Open.GetValueOrDefault(node) ?? [])
        {
            if (
                Appended.Incidents[id] is { IsFailureReported: true, FellSilent: false, IsDrill: false } other
                && other.Boot == incident?.Boot
                && other.Handlers.Any(static handler => handler.NeedsSilence)
            )
            {
                raft.Propose(new EntryPayload.FellSilent(id, boots.Current));
            }
        }

        // An entry of its own, since older nodes know the ones above in their old bytes only.
        if (Appended.OpenFatal(node) is { FellSilent: true, Silence: null } found)
        {
            raft.Propose(liveness.EvidenceOf(found.Id, node));
        }
    }

    /// <summary>An operator has closed what was said of its silence, and it has not lived since: that is known, and no news.</summary>
    private bool IsDismissed(NodeId node)
    {
        if (Appended.NodeBoots.GetValueOrDefault(node) is not { } boots)
        {
            return false;
        }

        // Whatever life it was about: one that was too short to register is none that the log has.
        // By when they were closed: a power-off may stay open through a silence that ends, and fall silent itself after it.
        var last = Appended
            .OutagesOf(node)
            .Where(static incident => incident.FellSilent)
            .MaxBy(static incident => incident.ClosedAt?.Value);
        // The log knows of a later life, also where this process has started since and heard nothing of it.
        return last?.DismissedAt is { } at
            && !(liveness.LivedAt(node, boots.Current) > at)
            && boots.CurrentIndex.CompareTo(last.ClosedAt!.Value) < 0;
    }

    /// <summary>Only who has heard it knows that a node has lived on since an operator closed what was said of it: the next master reads it in the log.</summary>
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
            // Closed it stays, and by whom. Older nodes leave it at that.
            raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.HeardAgain, ""));
        }
    }

    /// <summary>A handler that nobody waits for: the log does not say whether it has done its work, and it may do it twice.</summary>
    /// <remarks>Only where this node has heard the victim so lately that it can be at work yet. Else each new master would fence a machine
    /// that stays dead for a week.</remarks>
    public bool IsCutShort(Incident incident, HandlerDeclaration handler) =>
        incident.IsOpen
        && handler.Idempotent
        && !incident.Results.Any(result => result.Handler == handler.Name)
        && liveness.AnnouncedBoot(incident.Victim) is { } reported
        && liveness.LivedAt(incident.Victim, reported) is { } lived
        // Who has not been heard since the word is not back, however short ago that was.
        && (!liveness.IsHeard(incident.Victim) || lived <= incident.DeadBy)
        && step.Now - lived
            <= liveness.LongestSilence(incident.Victim) + handler.Deadline + (options.ElectionTimeoutMax * 2);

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
            // With another disk tags begin anew: who is heard after the word is in a later life, whatever its tag.
            if (!current.IsBefore(incident.Boot) || lived > incident.DeadBy)
            {
                // It never registered, and is over: the registration that would have closed it lies before it in the log, and it would hide the next death.
                raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.Rebooted, ""));
            }

            return;
        }

        if (incident.Kind == EventKind.Silent)
        {
            raft.Propose(new EntryPayload.Closed(incident.Id, CloseReason.HeardAgain, ""));
            return;
        }

        // Of the words of this kind alone: a panic that follows a reboot which did not come has a time of its own.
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

    private int IncidentsSurvived(NodeId node, BootIdentity boot)
    {
        // By the last one's number: those before it may be forgotten.
        var claims = 0;
        foreach (var incident in Appended.OutagesOf(node))
        {
            if (incident.Boot == boot && incident.Kind.IsFatal())
            {
                claims = Math.Max(claims, incident.SurvivedIncidents + 1);
            }
        }

        return claims;
    }
}
