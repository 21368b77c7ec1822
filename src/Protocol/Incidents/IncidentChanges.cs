namespace ClusterRas.Protocol;

/// <summary>What each kind of entry does to a single incident. <see cref="IncidentSet"/> finds the incident and stores the result.</summary>
internal static class IncidentChanges
{
    /// <param name="boots">The victim's boots; null if it has never joined.</param>
    public static Incident Open(Entry entry, EntryPayload.Opened opened, NodeBoots? boots, Instant now)
    {
        var id = new IncidentId(entry.Index);
        var incident = new Incident
        {
            Id = id,
            OpenedIn = entry.Term,
            Victim = opened.Victim,
            Boot = opened.Boot,
            SurvivedIncidents = opened.SurvivedIncidents,
            Kind = opened.Kind,
            Handlers = opened.Handlers,
            Condition = opened.Condition is { } set
                ? new(entry.Index, opened.Victim, set, id, entry.UnixMs)
                {
                    Order = opened.Order,
                    IsOrdered = opened.Order != default || opened.IsLegacyOrder,
                }
                : null,
            Hold = new(opened.AwaitsHoldDecision ? HoldState.Pending : HoldState.None),
            FellSilent = opened.Kind == EventKind.Silent,
            OccurredAt = now - TimeSpan.FromMilliseconds(opened.AgeMs),
            KindReportedAt = now - TimeSpan.FromMilliseconds(opened.AgeMs),
            WindowEnds = opened.LeftMs is { } left ? now + TimeSpan.FromMilliseconds(left) : null,
        };
        if (opened.Report is not null)
        {
            incident = incident with
            {
                Reports = [new RecordedReport(entry.Index, opened.Report, opened.AgeMs, opened.LeftMs)],
                FirstReportedAt = incident.OccurredAt,
            };
        }

        if (opened.Kind.IsOnlyNoted())
        {
            return Close(incident, CloseReason.Noted, "", entry.Index);
        }

        // The node's next boot asked for this incident (F6). Its kind is silent, but nobody saw the heartbeats stop.
        if (opened.IsFoundAtBoot)
        {
            return Close(incident, CloseReason.Rebooted, "", entry.Index) with
            {
                IsFoundAtBoot = true,
                FellSilent = false,
            };
        }

        if (boots is not null && HasEnded(opened.Boot, boots))
        {
            // The report arrived after the victim had rejoined, so no later Joined entry will close the incident.
            // A replay needs both registrations to reach the same conclusion.
            return Close(incident, CloseReason.Rebooted, "", entry.Index) with
            {
                DependsOn = boots.PreviousIndex is { } before ? [before, boots.CurrentIndex] : [boots.CurrentIndex],
            };
        }

        if (boots is not null && opened.Boot.Counter != 0 && opened.Boot.Id == default)
        {
            // Only the boot counter is known, and HasEnded compared it with the current registration. Keep that entry: a snapshot may
            // hold an older one for another incident, and a replay against that one could close this incident.
            return incident with { DependsOn = [boots.CurrentIndex] };
        }

        return incident;
    }

    /// <summary>A closed incident only stores the report (F4). One that is open, or was found at boot (F6), can also escalate.</summary>
    public static Incident AddReport(Incident incident, LogIndex index, EntryPayload.Reported reported, Instant now)
    {
        var reportedAt = now - TimeSpan.FromMilliseconds(reported.AgeMs);
        var next = incident with
        {
            Reports = incident.Reports.Add(new RecordedReport(index, reported.Report, reported.AgeMs, reported.LeftMs)),
            FirstReportedAt = incident.FirstReportedAt ?? reportedAt,
        };
        if (!incident.IsOpen && !incident.IsFoundAtBoot)
        {
            return next;
        }

        var kind = incident.Kind.MayBecome(reported.Report.Kind) ? reported.Report.Kind : incident.Kind;
        var kindReportedAt = incident.KindReportedAt;
        if (kind != incident.Kind)
        {
            kindReportedAt = reportedAt;
        }
        else if (kind == reported.Report.Kind)
        {
            kindReportedAt = Instant.Max(kindReportedAt, reportedAt);
        }

        // The ack must reach every witness in time, so the window that ends first counts.
        var windowEnds = incident.WindowEnds;
        if (reported.LeftMs is { } left)
        {
            var ends = now + TimeSpan.FromMilliseconds(left);
            windowEnds = Instant.Min(windowEnds ?? ends, ends);
        }

        return next with
        {
            Kind = kind,
            // The hold guards against live nodes that only look dead, as behind a failed switch. A report lifts it (H6).
            Hold = incident.Hold.Lifted(index),
            KindReportedAt = kindReportedAt,
            WindowEnds = windowEnds,
        };
    }

    /// <summary>An incident has only one verdict (H4), so the first one stays.</summary>
    public static Incident Answer(Incident incident, EntryPayload.Answered answered) =>
        incident.IsAnswered
            ? incident
            : incident with
            {
                IsAnswered = true,
                Verdict = answered.Verdict,
                Result = answered.Result,
                Results = answered.Results,
            };

    public static Incident AddSilence(Incident incident, LogIndex index, EntryPayload.SilenceSeen seen) =>
        incident.Silence is null ? incident with { Silence = new(index, seen.Asked, seen.Contacts) } : incident;

    public static Incident AddNotification(Incident incident, LogIndex index, EntryPayload.Notified notified) =>
        incident.WhyNot(notified).Length > 0
            ? incident
            : incident with
            {
                Notifications = [.. incident.Notifications, NotificationRecord.Of(index, notified)],
            };

    /// <summary>The victim has joined with a new boot. That ends the incident, unless the incident is about this very boot.</summary>
    public static Incident AfterJoin(Incident incident, LogIndex index, BootIdentity boot)
    {
        if (incident.Boot == boot)
        {
            return incident;
        }

        // The report came before the registration and had only the boot counter. The boot now adopts the incident (F2).
        return incident.Boot.IsOnlyCounterOf(boot)
            ? incident with
            {
                Boot = boot,
                DependsOn = [.. incident.DependsOn, index],
            }
            : Close(incident, CloseReason.Rebooted, "", index);
    }

    public static Incident Close(Incident incident, LogIndex index, EntryPayload.Closed closed, Instant now)
    {
        if (incident.IsOpen && closed.Reason == CloseReason.Operator)
        {
            return Close(incident, closed.Reason, closed.By, index) with { DismissedAt = now };
        }

        // An operator closed it earlier, and the master has now heard the same boot again.
        if (incident.Closed == CloseReason.Operator && closed.Reason == CloseReason.HeardAgain)
        {
            return incident with { DismissedAt = null, IsOutlived = true };
        }

        return Close(incident, closed.Reason, closed.By, index);
    }

    public static Incident Close(Incident incident, CloseReason reason, string by, LogIndex at) =>
        incident.IsOpen ? incident with { Closed = reason, ClosedBy = by, ClosedAt = at } : incident;

    /// <summary>True for the previous boot, and for a boot that never registered and whose counter is before the current one.</summary>
    private static bool HasEnded(BootIdentity boot, NodeBoots boots) =>
        boots.Previous == boot || (boot.Id == default && boot.IsBefore(boots.Current));
}
