using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides whether a report joins one of its boot's incidents or opens a new one (F2 to F4).</summary>
/// <remarks>
/// A boot fails only once, so its fatal reports normally share one incident (S6). It needs another if it survived the first: a node is cut
/// off by a switch, comes back, and panics a day later.
/// A report's <c>AgeIsAtLeast</c> means that its witness has rebooted since, so the report may be any amount older than it seems.
/// </remarks>
internal static class IncidentCorrelation
{
    /// <summary>How late a kernel may repeat its report over UVB, one of sysSentry's transports: each call to a dead peer takes 1.2 s to
    /// time out, and there can be 32 peers.</summary>
    private static readonly TimeSpan UvbSlack = TimeSpan.FromSeconds(40);

    /// <param name="boot">The result of <see cref="BootCorrelation.BootOf"/>.</param>
    public static CorrelationDecision IncidentOf(
        Report report,
        BootIdentity boot,
        VictimHistory victim,
        ProtocolOptions options
    )
    {
        if (!report.Event.Kind.IsFatal())
        {
            // Only the node itself reports such an event, so two reports are two events.
            return new CorrelationDecision.New(victim.Node, boot, 0);
        }

        var counter = report.Event.BootCounter;
        if (counter == 0 || victim.Boots is not { } boots || BootCorrelation.NamesBoot(report.Event, boots))
        {
            return FatalIncidentOf(report, boot, victim, options);
        }

        // The counter is more than 8 from those of the known boots, and too high for a new disk, which counts from 1. So ignore it (F2).
        // It may still be real: a witness kept a report on boot 840, and the victim has since booted twice from a new disk.
        // If such an old report would only join an incident anyway, prefer the incident of boot 840.
        var withoutCounter = report with { Event = report.Event with { BootCounter = 0 } };
        var decision = FatalIncidentOf(withoutCounter, boot, victim, options);
        var isOldEvidence =
            decision is CorrelationDecision.Into
            && report.AgeIsAtLeast
            && BootCorrelation.IsAboutPreviousBoot(report, boots, victim.LivedAt(boots.Current));
        return isOldEvidence && victim.LastFatalIncident(new BootIdentity(default, counter), EndedItsBoot) is { } old
            ? new CorrelationDecision.Into(old)
            : decision;

        bool EndedItsBoot(Incident known) =>
            IsAlike(known, report.Event) && !IsSurvived(known, victim.LivedAt(known.Boot));
    }

    /// <summary>Whether the incident's boot is known to have kept running after it.</summary>
    /// <remarks>An operator may close a real failure or a false one. It counts as survived only if the boot is heard afterwards: either the
    /// log says so (<c>IsOutlived</c>), or this node heard it more than the slack after the close (<c>DismissedAt</c>).
    /// <c>Cancelled</c> means that the victim withdrew its own report.</remarks>
    public static bool IsSurvived(Incident incident, Instant? livedAt) =>
        incident.Closed is CloseReason.Cancelled or CloseReason.Contradicted or CloseReason.HeardAgain
        || incident.IsOutlived
        || livedAt > incident.DismissedAt + Correlation.Slack;

    /// <summary>Both are drills, or both are real. A real panic that joined a drill's incident would raise no alarm.</summary>
    public static bool IsAlike(Incident known, EventReport report) => known.IsDrill == report.IsDrill;

    private static CorrelationDecision FatalIncidentOf(
        Report report,
        BootIdentity boot,
        VictimHistory victim,
        ProtocolOptions options
    )
    {
        var livedAt = victim.LivedAt(boot);

        // An incident is identified by its boot and this number, so drills count too.
        var number = victim.LastFatalIncident(boot, static _ => true)?.SurvivedIncidents + 1 ?? 0;
        var isUpcoming = IsYetToRegister(boot, report, victim);
        var last = victim.LastFatalIncident(boot, IsCandidate);

        // A drill has one witness and exists to run the handlers, so each drill opens an incident.
        if (last is null || report.Event.IsDrill)
        {
            return new CorrelationDecision.New(victim.Node, boot, number);
        }

        // If this boot survived the incident, attach late reports to it, but open a new incident for a new crash. A crash is new if the node
        // has not been heard since the report.
        var isNewCrash = boot == victim.Boots?.Current && !BootCorrelation.HasLivedSince(report, livedAt);
        if (!(isNewCrash && IsSurvived(last, livedAt)) && BelongsTo(last, report, options, livedAt))
        {
            return new CorrelationDecision.Into(last);
        }

        // A report without a counter opens a second incident if it comes after the first one's window. The boot may survive the second
        // while the first is still open: a false reboot report is contradicted after two windows and 60 s, but a false panic only 10 s
        // after its window. A report that names this boot then joins the open incident (S6).
        var earlier = IsArmed(report.Event)
            ? victim.LastFatalIncident(boot, known => IsCandidate(known) && !IsSurvived(known, livedAt))
            : null;
        return earlier is not null
            ? new CorrelationDecision.Into(earlier)
            : new CorrelationDecision.New(victim.Node, boot, number);

        // Counters repeat after a disk is replaced. If boot 1 of the new disk is current and boot 2 panics before it registers, an incident
        // that was closed by the time boot 1 registered is about the old disk's boot 2.
        bool IsCandidate(Incident known) =>
            IsAlike(known, report.Event)
            && !(isUpcoming && known.ClosedAt?.Value <= victim.Boots?.CurrentIndex.Value)
            && !IsOfEarlierBootWithSameCounter(known, boot, report, victim);
    }

    // The boot is known only by a counter that follows the current one, and nothing suggests that the report is old.
    private static bool IsYetToRegister(BootIdentity boot, Report report, VictimHistory victim) =>
        boot.Id == default
        && victim.Boots is { } boots
        && boots.Current.IsBefore(boot)
        && !report.AgeIsAtLeast
        && !BootCorrelation.HasLivedSince(report, victim.LivedAt(boots.Current));

    // A boot that registers adopts the open incidents with its counter, and gives them its boot id (F2). So an incident that was closed as
    // rebooted and still has no boot id is about another boot. For example, boot 2 died unregistered, the disk was replaced, and now the new
    // disk's boot 2 panics. That panic needs its own incident. Only a report that is old, or of unknown age, may join the closed one.
    private static bool IsOfEarlierBootWithSameCounter(
        Incident incident,
        BootIdentity boot,
        Report report,
        VictimHistory victim
    )
    {
        var endedUnregistered = incident.Boot.Id == default && incident.Closed == CloseReason.Rebooted;
        if (!endedUnregistered || report.AgeIsAtLeast || victim.Boots is not { } boots)
        {
            return false;
        }

        var livedAt = victim.LivedAt(boot);
        if (boot == boots.Current || boot == boots.Previous)
        {
            return !BootCorrelation.IsAboutPreviousBoot(report, boots, livedAt);
        }

        // The report's boot is unregistered too. The two are different boots if the current one lies between them, which takes three facts:
        // - The report's boot was heard, and follows the current one. The counter can show that order where the time cannot, because a
        //   process that has just started dates every registration to its own start.
        // - The incident was closed by the time that the current boot registered.
        // - The current boot has not been heard since the report. Otherwise the report is an old one.
        var followsCurrent = livedAt is { } at && (at > boots.JoinedAt || boots.Current.IsBefore(boot));
        return followsCurrent
            && incident.ClosedAt?.Value <= boots.CurrentIndex.Value
            && !BootCorrelation.HasLivedSince(report, victim.LivedAt(boots.Current));
    }

    /// <summary>The report names its boot, as it does if rasd armed the victim's kernel.</summary>
    private static bool IsArmed(EventReport report) => report.BootCounter != 0 || report.VictimBoot != default;

    private static bool BelongsTo(Incident incident, Report report, ProtocolOptions options, Instant? livedAt)
    {
        // Unless the boot survived the incident, the report's time does not matter in these cases:
        // - The report names the boot, and a boot fails only once (S6).
        // - The witness has rebooted, so the report's age is unknown.
        // - The boot is over, so the report can only be late evidence (F4).
        // - The node became unresponsive without a report, and this report explains why.
        var ignoresTime =
            IsArmed(report.Event)
            || report.AgeIsAtLeast
            || incident.Closed == CloseReason.Rebooted
            || incident.Reports.Count == 0;
        if (ignoresTime && !IsSurvived(incident, livedAt))
        {
            return true;
        }

        if (incident.Reports.Count == 0)
        {
            // The node was unresponsive and came back. That incident had no report, so this one cannot be a repeat.
            return false;
        }

        // A kernel repeats its report until its window ends (F3), so use the window of the incident's first report. Count from that report
        // and not from the opening: a node that hangs can be unresponsive for minutes before its watchdog makes it panic.
        var window = incident.Reports[0].Report.WindowMs is { } ms
            ? TimeSpan.FromMilliseconds(ms)
            : options.WindowDefault;
        var until = (incident.FirstReportedAt ?? incident.OccurredAt) + window + Correlation.Slack;
        if (options.UvbEnabled)
        {
            until += UvbSlack;
        }

        // The report may be older than measured by up to Doubt, so use its earliest possible time.
        return report.RaisedAt - report.Doubt <= until;
    }
}
