using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Where a word belongs.</summary>
internal abstract record CorrelationDecision
{
    private CorrelationDecision() { }

    /// <summary>Nobody in the topology (F5).</summary>
    public sealed record UnknownVictim : CorrelationDecision;

    /// <summary>The book has this very word.</summary>
    public sealed record Known(Incident Incident) : CorrelationDecision;

    /// <summary>One more word on this claim, open or closed (F4).</summary>
    public sealed record Into(Incident Incident) : CorrelationDecision;

    /// <summary>A claim of its own.</summary>
    public sealed record New(NodeId Victim, BootIdentity Boot, int SurvivedIncidents) : CorrelationDecision;
}

/// <summary>The folding rules F1 to F5 (protocol.md 2). Used by the master when it appends, and by nobody later.</summary>
internal static class Correlation
{
    /// <summary>Clocks of kernels and the way to the master differ by this much at most.</summary>
    public static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    /// <summary>A UVB sender with many dead peers resends this late (1.2 s for each of up to 32).</summary>
    private static readonly TimeSpan UvbSlack = TimeSpan.FromSeconds(40);

    /// <param name="state">Everything appended so far, committed or not.</param>
    /// <param name="livedAt">When a node was last heard of in a life; null: never by this process.</param>
    public static CorrelationDecision Decide(
        ClusterState state,
        Report report,
        INodeDirectory nodes,
        ProtocolOptions options,
        Func<NodeId, BootIdentity, Instant?> livedAt
    )
    {
        var eventReport = report.Event;
        if (state.FindByReport(eventReport.Id) is { } known)
        {
            return new CorrelationDecision.Known(known);
        }

        if (Victim(eventReport, nodes) is not { } victim)
        {
            return new CorrelationDecision.UnknownVictim();
        }

        if (EndedIn(state, victim, eventReport) is { } full)
        {
            return new CorrelationDecision.Into(full);
        }

        var boots = state.NodeBoots.GetValueOrDefault(victim);
        if (eventReport.BootCounter != 0 && boots is not null && !NamesBoot(eventReport, boots))
        {
            // A tag of another disk cannot be told from the fraction of a timeout. But an old word that is only one more goes where its tag has a claim.
            var withoutCounter = Decide(
                state,
                report with
                {
                    Event = eventReport with { BootCounter = 0 },
                },
                nodes,
                options,
                livedAt
            );
            return
                withoutCounter is CorrelationDecision.Into
                && report.AgeIsAtLeast
                && IsAboutPreviousBoot(report, boots, livedAt(victim, boots.Current))
                && LastFatalIncident(state, victim, new BootIdentity(default, eventReport.BootCounter), IsUnrefuted)
                    is { } old
                ? new CorrelationDecision.Into(old)
                : withoutCounter;
        }

        if (!eventReport.Kind.IsFatal())
        {
            // Local events are named by their own node: another id is another event. One that was kept through a reboot is the earlier boot's.
            var own =
                eventReport.VictimBoot == default
                    ? boots?.Current ?? default
                    : BootOf(state, report, victim, boots, livedAt);
            return new CorrelationDecision.New(victim, own, 0);
        }

        var boot = BootOf(state, report, victim, boots, livedAt);
        var lived = livedAt(victim, boot);
        // Drills are counted too: a claim is known by its life and its number.
        var number = LastFatalIncident(state, victim, boot, static _ => true)?.SurvivedIncidents + 1 ?? 0;
        var isToCome = IsYetToRegister(boot, boots, report, victim, livedAt);
        var incident = LastFatalIncident(state, victim, boot, IsOfIt);

        // A drill has one witness, and is there to run the handlers.
        if (incident is null || eventReport.IsDrill)
        {
            return new CorrelationDecision.New(victim, boot, number);
        }

        // A claim that the life has survived takes what is said of that danger, and no fresh death.
        var isFresh = boot == boots?.Current && !HasLivedSince(report, lived);
        if (!(isFresh && IsSurvived(incident, lived)) && BelongsTo(incident, report, options, lived))
        {
            return new CorrelationDecision.Into(incident);
        }

        // An earlier one may stand yet, as a reboot's does for longer than a panic's (S6).
        var earlier = IsArmed(eventReport)
            ? LastFatalIncident(state, victim, boot, known => IsOfIt(known) && !IsSurvived(known, lived))
            : null;
        return earlier is not null
            ? new CorrelationDecision.Into(earlier)
            : new CorrelationDecision.New(victim, boot, number);

        bool IsUnrefuted(Incident known) =>
            IsAlike(known, eventReport) && !IsSurvived(known, livedAt(victim, known.Boot));

        // Another disk may have given its tag before: what was over when the present life registered is not of a later one.
        bool IsOfIt(Incident known) =>
            IsAlike(known, eventReport)
            && !(isToCome && known.ClosedAt?.Value <= boots?.CurrentIndex.Value)
            && !IsOfANamesake(known, boot, report, boots, livedAt);
    }

    /// <summary>The node that the words are about; null: not in this topology.</summary>
    public static NodeId? Victim(EventReport report, INodeDirectory nodes)
    {
        if (report.VictimNode is { } node)
        {
            return nodes.FindNode(node)?.Id;
        }

        if (report.VictimEid is { } eid && nodes.FindDie(eid) is { } die)
        {
            return die.Node.Id;
        }

        return report.VictimCna is { } cna ? nodes.FindNode(cna)?.Id : null;
    }

    /// <summary>The words say by boot id or tag which life of their victim they are about.</summary>
    /// <remarks>Where somebody else has armed its kernel, the fraction of a second in that timeout stands where the tag does.</remarks>
    public static bool NamesBoot(EventReport report, NodeBoots boots) =>
        report.VictimBoot != default
        || (
            report.BootCounter != 0
            && (boots.Current.IsNear(report.BootCounter) || boots.Previous?.IsNear(report.BootCounter) == true)
        );

    /// <summary>Whether a word that names no life was said before the present one was registered (F3).</summary>
    /// <param name="livedAt">When the node was last heard of in its present life.</param>
    /// <remarks>A process that has just started, or was cut off, sees registered only now who was long before. A word of
    /// that time is about the life before only where the node has lived on since, or a fresh death would pass for an old one.</remarks>
    public static bool IsAboutPreviousBoot(Report report, NodeBoots boots, Instant? livedAt) =>
        (report.AgeIsAtLeast || report.RaisedAt < boots.JoinedAt) && HasLivedSince(report, livedAt);

    // A full incident does not store the word, but how it ended. Its witness may have booted since, and know its age no more.
    private static Incident? EndedIn(ClusterState state, NodeId victim, EventReport report) =>
        report.Kind.IsFatal()
            ? state
                .OutagesOf(victim)
                .FirstOrDefault(known => known.IsFull && known.Releases.Exists(ended => ended.Report == report.Id))
            : null;

    // Who says of itself that it reboots lives on for a moment.
    private static bool HasLivedSince(Report report, Instant? livedAt) => livedAt > report.RaisedAt + Slack;

    private static BootIdentity BootOf(
        ClusterState state,
        Report report,
        NodeId victim,
        NodeBoots? boots,
        Func<NodeId, BootIdentity, Instant?> livedAt
    )
    {
        var eventReport = report.Event;
        if (boots is null)
        {
            return new BootIdentity(eventReport.VictimBoot, eventReport.BootCounter);
        }

        // F1: the boot id or the tag of a life that we know.
        if (eventReport.VictimBoot != default)
        {
            if (eventReport.VictimBoot == boots.Current.Id)
            {
                return boots.Current;
            }

            if (boots.Previous is { } before && eventReport.VictimBoot == before.Id)
            {
                return before;
            }

            return new BootIdentity(eventReport.VictimBoot, eventReport.BootCounter);
        }

        if (eventReport.BootCounter != 0)
        {
            if (eventReport.BootCounter == boots.Current.Counter)
            {
                // Two disks in a row may have given it, and then time tells.
                return
                    boots.Previous is { } alike
                    && alike.Counter == eventReport.BootCounter
                    && IsAboutPreviousBoot(report, boots, livedAt(victim, boots.Current))
                    ? alike
                    : boots.Current;
            }

            // F2 for any other tag: a life that has not registered yet.
            return boots.Previous is { } before && eventReport.BootCounter == before.Counter
                ? before
                : new BootIdentity(default, eventReport.BootCounter);
        }

        // F3: no tag; older than the present life's registration means the life before. Before the first there was one that the log does not know.
        var previous = boots.Previous ?? default;
        var lived = livedAt(victim, boots.Current);
        var isOlder = IsAboutPreviousBoot(report, boots, lived);
        if (report.AgeIsAtLeast && report.RaisedAt >= boots.JoinedAt)
        {
            // It may be about either life: it goes where a claim stands already. One that was survived takes no death.
            isOlder &=
                LastFatalIncident(state, victim, boots.Current, known =>
                    IsAlike(known, eventReport) && !IsSurvived(known, lived)
                )
                    is null;
        }

        return isOlder ? previous : boots.Current;
    }

    // A drill is known to be false: a death in earnest that was put to it would be told to nobody.
    private static bool IsAlike(Incident known, EventReport report) => known.IsDrill == report.IsDrill;

    // Its tag follows the present one, and the word is not known to be old.
    private static bool IsYetToRegister(
        BootIdentity boot,
        NodeBoots? boots,
        Report report,
        NodeId victim,
        Func<NodeId, BootIdentity, Instant?> livedAt
    ) =>
        boot.Id == default
        && boots is not null
        && boots.Current.IsBefore(boot)
        && !report.AgeIsAtLeast
        && !HasLivedSince(report, livedAt(victim, boots.Current));

    // A life that registers adopts what is open under its tag. What was over under that tag is of another disk's life, and takes only words
    // that are old, or of unknown age.
    private static bool IsOfANamesake(
        Incident incident,
        BootIdentity boot,
        Report report,
        NodeBoots? boots,
        Func<NodeId, BootIdentity, Instant?> livedAt
    )
    {
        if (
            incident.Boot.Id != default
            || incident.Closed != CloseReason.Rebooted
            || report.AgeIsAtLeast
            || boots is null
        )
        {
            return false;
        }

        var lived = livedAt(incident.Victim, boot);
        return boot == boots.Current || boot == boots.Previous
            ? !IsAboutPreviousBoot(report, boots, lived)
            : IsHeardLater(boot, boots, lived)
                && incident.ClosedAt?.Value <= boots.CurrentIndex.Value
                && !HasLivedSince(report, livedAt(incident.Victim, boots.Current));
    }

    // By time, or by its tag: a process that has just started sees the present life registered only now.
    private static bool IsHeardLater(BootIdentity boot, NodeBoots boots, Instant? livedAt) =>
        livedAt is { } at && (at > boots.JoinedAt || boots.Current.IsBefore(boot));

    private static Incident? LastFatalIncident(
        ClusterState state,
        NodeId victim,
        BootIdentity boot,
        Func<Incident, bool> which
    )
    {
        Incident? last = null;
        foreach (var incident in state.OutagesOf(victim))
        {
            if (incident.Kind.IsFatal() && SameBoot(incident.Boot, boot) && which(incident))
            {
                last = incident;
            }
        }

        return last;
    }

    private static bool SameBoot(BootIdentity left, BootIdentity right) =>
        left.Id == default || right.Id == default ? left.Counter == right.Counter : left == right;

    /// <summary>The life that a claim is about went on after it.</summary>
    /// <remarks>An operator may close what is true and what is not: which of them it was, the node tells by living on.</remarks>
    public static bool IsSurvived(Incident incident, Instant? livedAt) =>
        incident.Closed is CloseReason.Cancelled or CloseReason.Contradicted or CloseReason.HeardAgain
        || incident.IsOutlived
        || livedAt > incident.DismissedAt + Slack;

    /// <summary>The words say which life they are about.</summary>
    private static bool IsArmed(EventReport report) => report.BootCounter != 0 || report.VictimBoot != default;

    private static bool BelongsTo(Incident incident, Report report, ProtocolOptions options, Instant? livedAt)
    {
        if (
            !IsSurvived(incident, livedAt)
            && (
                IsArmed(report.Event)
                || report.AgeIsAtLeast
                || incident.Closed == CloseReason.Rebooted
                || incident.Reports.Count == 0
            )
        )
        {
            // An armed life ends once: whatever is said of it belongs to its one claim (S6). A life that is over takes
            // later words as evidence (F4). And what was declared silent becomes one with the words that say why.
            // Of a word that its witness kept through a reboot of its own nobody knows the age, only a least one.
            return true;
        }

        if (incident.Reports.Count == 0)
        {
            // A silence that was refuted: nobody had said anything that could be said again, so these words are news.
            return false;
        }

        // The claim's own window says how long its victim may repeat itself, not the newcomer's. It begins with the first word: a machine that
        // hangs may have been silent for minutes before its watchdog has it panic.
        var claimed = incident.Reports.Count > 0 ? incident.Reports[0].Report.WindowMs : null;
        var window = claimed is { } ms ? TimeSpan.FromMilliseconds(ms) : options.WindowDefault;
        var until = (incident.FirstReportedAt ?? incident.OccurredAt) + window + Slack;
        if (options.UvbEnabled)
        {
            until += UvbSlack;
        }

        return report.RaisedAt - report.Doubt <= until;
    }
}
