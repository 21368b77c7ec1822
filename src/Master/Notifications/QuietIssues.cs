using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What a lowered or muted known issue does to the messages of one channel.</summary>
internal static class QuietIssues
{
    /// <summary>The channel does not get the incident's first message: it is muted, or lowered below what the channel takes.</summary>
    public static bool Withholds(KnownIssues issues, Incident incident, NotificationChannel channel)
    {
        var takesOnlyCritical =
            channel.Policy.MinSeverity == ConditionSeverity.Critical
            || (incident.Condition is not null && channel.Policy.MinConditionSeverity == ConditionSeverity.Critical);
        var paging = issues.PagingOf(incident);
        return paging == IssuePaging.Muted || (paging == IssuePaging.Lowered && takesOnlyCritical);
    }

    /// <summary>The message is at most a warning. The severity identifies an alert, so Alertmanager keeps the first.</summary>
    public static bool Lowers(
        KnownIssues issues,
        Incident incident,
        NotificationChannel channel,
        NotificationMoment moment
    )
    {
        if (channel.IsAlertmanager && FirstDetail(incident, channel) is { } first)
        {
            return AlertIdentity.IsLowered(first);
        }

        return moment != NotificationMoment.Overdue && issues.PagingOf(incident) != IssuePaging.Normal;
    }

    /// <summary>The channel has not been paged in full, so it must hear of a node that stays down.</summary>
    public static bool OwesPage(KnownIssues issues, Incident incident, NotificationChannel channel) =>
        FirstDetail(incident, channel) is { } first
            ? AlertIdentity.IsLowered(first)
            : Withholds(issues, incident, channel);

    private static string? FirstDetail(Incident incident, NotificationChannel channel) =>
        AlertIdentity.FirstDetail(incident, channel.Name, NotificationMoment.Opened);
}
