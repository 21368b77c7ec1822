namespace ClusterRas.Protocol;

/// <summary>Decides which boot of its victim a report is about (F1 to F3).</summary>
/// <remarks>
/// A report can arrive after its victim has rebooted. Blaming the new boot for the old panic would fence a healthy node, and blaming the
/// old boot for a new panic would hide a failure. The evidence is, best first: the boot id, the boot counter, and the report's time.
/// </remarks>
internal static class BootCorrelation
{
    /// <returns>The boot. Its id or counter is zero if neither the report nor the log has it.</returns>
    public static BootIdentity BootOf(Report report, VictimHistory victim)
    {
        var (id, counter) = (report.Event.VictimBoot, report.Event.BootCounter);
        if (id == default && !report.Event.Kind.IsFatal())
        {
            // A node reports its own non-fatal events while it runs, so this is about its current boot. A report that it kept through a
            // reboot has a boot id, and is handled below.
            return victim.Boots?.Current ?? default;
        }

        if (victim.Boots is not { } boots)
        {
            return new BootIdentity(id, counter);
        }

        if (id != default)
        {
            return ById(new BootIdentity(id, counter), boots);
        }

        return NamesBoot(report.Event, boots) ? ByCounter(report, victim, boots) : ByTime(report, victim, boots);
    }

    /// <summary>Fills in the boot id if the report is about a boot that the victim has announced, but that is not in the log yet (F1).</summary>
    /// <remarks>
    /// For example, the log has boot 4. The node reboots, sends a heartbeat as boot 5, and panics before the master has registered boot 5.
    /// A report without a counter would be blamed on boot 4. One with counter 5 could be blamed on a boot 5 of the node's previous disk.
    /// </remarks>
    /// <param name="announced">The boot that the victim last announced.</param>
    /// <param name="livedAt">When the announced boot was last heard.</param>
    public static Report WithAnnouncedBoot(Report report, NodeBoots boots, BootIdentity announced, Instant? livedAt)
    {
        // AgeIsAtLeast means that the witness has rebooted since it got the report, which may therefore be of any age.
        if (report.AgeIsAtLeast || announced == boots.Current || livedAt is null)
        {
            return report;
        }

        var fitsAnnounced =
            !NamesBoot(report.Event, boots)
            || (report.Event.VictimBoot == default && report.Event.BootCounter == announced.Counter);

        // The announcement is stale if this node heard boot 3, lost its link to the victim, and then read of boot 4 in the log.
        var isStale = livedAt < boots.JoinedAt && announced.IsBefore(boots.Current);
        if (!fitsAnnounced || HasLivedSince(report, livedAt) || isStale)
        {
            return report;
        }

        return report with
        {
            Event = report.Event with { VictimBoot = announced.Id, BootCounter = announced.Counter },
        };
    }

    /// <summary>Whether the report has a boot id, or a boot counter that is plausible for this node (F2).</summary>
    /// <remarks>
    /// A sysSentry record has no field for the counter, so rasd puts it into the kernel's timeout: 35017 ms means 35 s and boot 17. If
    /// another program has set the timeout to 35500 ms, every boot seems to be boot 500. So a counter is believed only if it is near that
    /// of a known boot, or low enough to come from a new disk.
    /// </remarks>
    public static bool NamesBoot(EventReport report, NodeBoots boots) =>
        report.VictimBoot != default
        || (
            report.BootCounter != 0
            && (boots.Current.IsNear(report.BootCounter) || boots.Previous?.IsNear(report.BootCounter) == true)
        );

    /// <summary>Whether the report's time shows that it is about a boot before the current one (F3).</summary>
    /// <remarks>
    /// It is not enough that the report predates the registration, because <see cref="NodeBoots.JoinedAt"/> is when this process read the
    /// entry. If a master starts at 12:00:05 and replays last week's registration, a panic of 12:00:04 looks older than the boot that it ended.
    /// So the current boot must also have been heard after the report.
    /// </remarks>
    /// <param name="livedAt">When the current boot was last heard.</param>
    public static bool IsAboutPreviousBoot(Report report, NodeBoots boots, Instant? livedAt) =>
        (report.AgeIsAtLeast || report.RaisedAt < boots.JoinedAt) && HasLivedSince(report, livedAt);

    /// <summary>Whether a boot was heard so long after the report that it cannot have ended with the reported event.</summary>
    public static bool HasLivedSince(Report report, Instant? livedAt) => livedAt > report.RaisedAt + Correlation.Slack;

    // A boot id that the log does not have is that of a boot that has not registered (F1).
    private static BootIdentity ById(BootIdentity reported, NodeBoots boots)
    {
        if (reported.Id == boots.Current.Id)
        {
            return boots.Current;
        }

        return boots.Previous is { } previous && reported.Id == previous.Id ? previous : reported;
    }

    private static BootIdentity ByCounter(Report report, VictimHistory victim, NodeBoots boots)
    {
        var counter = report.Event.BootCounter;
        if (boots.Previous is { } previous && previous.Counter == counter)
        {
            // A replaced disk restarts the boot counter, so two boots in a row can both be boot 1. Use the report's time to choose (F1).
            var isCurrent =
                boots.Current.Counter == counter && !IsAboutPreviousBoot(report, boots, victim.LivedAt(boots.Current));
            return isCurrent ? boots.Current : previous;
        }

        // Any other counter is that of an unregistered boot (F2): the log has boot 4, and boot 5 panicked before it could join.
        return counter == boots.Current.Counter ? boots.Current : new BootIdentity(default, counter);
    }

    private static BootIdentity ByTime(Report report, VictimHistory victim, NodeBoots boots)
    {
        var livedAt = victim.LivedAt(boots.Current);
        if (!IsAboutPreviousBoot(report, boots, livedAt))
        {
            return boots.Current;
        }

        // A witness that has rebooted knows only that its report was raised at RaisedAt or earlier. If the current boot had registered by
        // then, the report may be about either boot. Choose the current one only if it already has an incident that it has not survived.
        var fitsCurrentIncident =
            report.AgeIsAtLeast
            && report.RaisedAt >= boots.JoinedAt
            && victim.LastFatalIncident(boots.Current, known =>
                IncidentCorrelation.IsAlike(known, report.Event) && !IncidentCorrelation.IsSurvived(known, livedAt)
            )
                is not null;

        // A report from before the node's first registration is about a boot that the log does not know.
        return fitsCurrentIncident ? boots.Current : boots.Previous ?? default;
    }
}
