using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>The label sets that an incident has in Alertmanager, which identifies an alert by all its labels.</summary>
/// <remarks>The ledger entry that starts a delivery records the kind label, so every later master can resolve it.</remarks>
/// <param name="HasLegacy">Release 0.1.0 sent it, without kind and severity.</param>
/// <param name="HasKind">It is sent with kind and severity.</param>
/// <param name="Superseded">Kinds that it may have been sent with before it escalated.</param>
internal sealed record AlertLabels(bool HasLegacy, bool HasKind, IReadOnlyList<EventKind> Superseded)
{
    public static AlertLabels Current { get; } = new(false, true, []);

    /// <summary>A critical alert for an overdue reboot fires beside the others.</summary>
    public bool HasOverdue { get; init; }

    /// <summary>The <see cref="AlertIdentity"/> of the incident's own alert.</summary>
    public IReadOnlyList<(string Name, string Value)> OfOpened { get; init; } = [];

    /// <summary>The <see cref="AlertIdentity"/> of the alert for an overdue reboot.</summary>
    public IReadOnlyList<(string Name, string Value)> OfOverdue { get; init; } = [];

    /// <summary>The detail of a start entry. This is a stored format; release 0.1.0 wrote an empty one.</summary>
    public static string StartDetail(EventKind kind) => $"kind={kind}";

    /// <param name="starting">A delivery that is about to start, and is not in the ledger yet.</param>
    /// <param name="detail">The detail of its start entry.</param>
    public static AlertLabels Of(
        Incident incident,
        string channel,
        NotificationMoment? starting = null,
        string detail = ""
    )
    {
        var sent = SentKinds(incident, channel, NotificationMoment.Opened);
        var first = sent.Min();
        var kinds = sent.OfType<EventKind>().Concat(incident.Reports.Select(report => report.Report.Kind));
        return new AlertLabels(
            sent.Contains(null),
            starting == NotificationMoment.Opened || first is not null,
            [.. kinds.Where(kind => kind >= first && kind < incident.Kind).Distinct()]
        )
        {
            HasOverdue =
                starting == NotificationMoment.Overdue
                || SentKinds(incident, channel, NotificationMoment.Overdue).Count > 0,
            OfOpened = IdentityOf(NotificationMoment.Opened),
            OfOverdue = IdentityOf(NotificationMoment.Overdue),
        };

        List<(string, string)> IdentityOf(NotificationMoment moment) =>
            AlertIdentity.Parse(
                AlertIdentity.FirstDetail(incident, channel, moment) ?? (starting == moment ? detail : "")
            );
    }

    /// <summary>The kind label of each started delivery; null where it had none.</summary>
    public static List<EventKind?> SentKinds(Incident incident, string channel, NotificationMoment moment) =>
        [
            .. incident
                .Notifications.Where(notification =>
                    notification.Channel == channel && notification.Moment == moment && !notification.IsFinal
                )
                .Select(notification =>
                    notification.Detail.Split('=', ';') is ["kind", var name, ..]
                    && Enum.TryParse<EventKind>(name, out var kind)
                        ? kind
                        : (EventKind?)null
                ),
        ];
}
