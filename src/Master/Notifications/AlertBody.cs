using System.Globalization;
using System.Text.Json;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>The body of Alertmanager's <c>POST /api/v2/alerts</c>.</summary>
internal static class AlertBody
{
    /// <summary>Long, so that a cluster that loses its master does not appear to have recovered.</summary>
    private static readonly TimeSpan Expiry = TimeSpan.FromDays(7);

    /// <summary>Alertmanager ignores an earlier end that is still in its future, so ends are backdated by this much.</summary>
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ReminderFiresFor = TimeSpan.FromHours(1);

    public static byte[] Of(IEnumerable<Notification> notifications, DateTimeOffset now)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            Write(json, notifications, now);
        }

        return bytes.ToArray();
    }

    public static void Write(Utf8JsonWriter json, IEnumerable<Notification> notifications, DateTimeOffset now)
    {
        json.WriteStartArray();
        foreach (var one in notifications)
        {
            if (one.Moment == NotificationMoment.Reminder)
            {
                WriteAlert(
                    json,
                    one with
                    {
                        Labels = AlertLabels.Current,
                        Condition = null,
                    },
                    hasKind: true,
                    now + ReminderFiresFor
                );
                continue;
            }

            var end =
                one.Moment == NotificationMoment.Closed
                    ? now - ClockSkewMax
                    : now + (one.Ended == CloseReason.Noted ? one.FiresFor : Expiry);
            var first =
                one.Moment == NotificationMoment.Overdue ? one with { Moment = NotificationMoment.Opened } : one;
            if (one.Labels.HasKind)
            {
                WriteAlert(json, first, hasKind: true, end);
            }

            if (one.Labels.HasLegacy)
            {
                WriteAlert(json, first, hasKind: false, end);
            }

            if (one.Labels.HasOverdue)
            {
                var moment = one.Moment == NotificationMoment.Closed ? one.Moment : NotificationMoment.Overdue;
                WriteAlert(
                    json,
                    one with
                    {
                        Moment = moment,
                        Labels = one.Labels with { OfOpened = one.Labels.OfOverdue },
                    },
                    hasKind: true,
                    end,
                    isOverdue: true
                );
            }

            foreach (var kind in one.Labels.Superseded)
            {
                WriteAlert(json, first with { Kind = kind }, hasKind: true, now - ClockSkewMax);
            }
        }

        json.WriteEndArray();
    }

    private static void WriteAlert(
        Utf8JsonWriter json,
        Notification one,
        bool hasKind,
        DateTimeOffset end,
        bool isOverdue = false
    )
    {
        // The labels of an overdue alert stay the same if its incident escalates.
        var (kind, severity) = isOverdue
            ? ((one with { Kind = EventKind.KernelReboot }).KindWord, "critical")
            : (one.Moment == NotificationMoment.Reminder ? "reminder" : one.KindWord, one.Severity);
        json.WriteStartObject();
        json.WriteStartObject("labels");
        json.WriteString("alertname", "ClusterRasIncident");
        json.WriteString("cluster", one.Cluster);
        json.WriteString("incident", one.TestId ?? one.Incident.ToString());
        json.WriteString("node", one.Node);
        if (hasKind)
        {
            json.WriteString("kind", kind);
            json.WriteString("severity", severity);
            foreach (var (name, value) in one.Labels.OfOpened)
            {
                json.WriteString(name, value);
            }
        }

        if (one.Condition is { } condition)
        {
            json.WriteString("condition", condition.Type);
        }

        if (one.IsDrill)
        {
            json.WriteString("drill", "true");
        }

        json.WriteEndObject();
        json.WriteStartObject("annotations");
        json.WriteString("summary", one.Summary);
        json.WriteString("kind", kind);
        json.WriteString("severity", severity);
        json.WriteString("words", one.VictimMessage);
        json.WriteString("witnesses", string.Join(", ", one.Witnesses));
        json.WriteString("attempt", one.Attempt.ToString(CultureInfo.InvariantCulture));
        json.WriteString("description", string.Join('\n', MessageLines.Of(one with { Attempt = 1 })));
        foreach (var (name, value) in one.Details.Fields.Where(static field => field.Value.Length > 0))
        {
            json.WriteString(name, value);
        }

        json.WriteEndObject();
        if (one.Link.Length > 0)
        {
            json.WriteString("generatorURL", one.Link);
        }

        // Alertmanager rejects an end before the start.
        json.WriteString("startsAt", one.At.UtcDateTime);
        json.WriteString("endsAt", (end > one.At ? end : one.At).UtcDateTime);
        json.WriteEndObject();
    }
}
