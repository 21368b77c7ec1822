using System.Text.Json;

namespace ClusterRas.Master.Notifications;

/// <summary>The format of a webhook's request body.</summary>
public enum WebhookFormat
{
    /// <summary>One JSON object with all fields.</summary>
    Plain,

    /// <summary>Alertmanager's <c>POST /api/v2/alerts</c>: one alert that fires until its end comes.</summary>
    Alertmanager,

    /// <summary>An object with a <c>text</c>, as Slack's incoming webhooks and many others take it.</summary>
    Slack,
}

/// <summary>Notifications as the bytes of requests.</summary>
public static class WebhookBody
{
    /// <summary>UTF-8 JSON.</summary>
    /// <param name="now">By the sender's wall clock.</param>
    public static byte[] Of(Notification notification, WebhookFormat format, DateTimeOffset now)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            switch (format)
            {
                case WebhookFormat.Alertmanager:
                    AlertBody.Write(json, [notification], now);
                    break;
                case WebhookFormat.Slack:
                    WriteText(json, notification);
                    break;
                case WebhookFormat.Plain when notification.Audit is { } entry:
                    WriteAudit(json, notification, entry);
                    break;
                default:
                    WritePlain(json, notification);
                    break;
            }
        }

        return bytes.ToArray();
    }

    private static void WritePlain(Utf8JsonWriter json, Notification one)
    {
        json.WriteStartObject();
        json.WriteString("id", one.Key);
        json.WriteNumber("attempt", one.Attempt);
        json.WriteString("moment", one.MomentWord);
        json.WriteString("cluster", one.Cluster);
        json.WriteNumber("incident", one.Incident.Index.Value);
        json.WriteString("node", one.Node);
        json.WriteString("kind", one.KindWord);
        json.WriteString("severity", one.Severity);
        Array.ForEach(one.ConditionFields, field => json.WriteString(field.Name, field.Value));
        json.WriteBoolean("silent", one.IsSilent);
        json.WriteBoolean("drill", one.IsDrill);
        json.WriteString("summary", one.Summary);
        json.WriteString("words", one.VictimMessage);
        WriteStrings(json, "witnesses", one.Witnesses);
        json.WriteString("at", one.At.UtcDateTime);
        json.WriteString("master", one.Master);
        json.WriteString("update", one.UpdateWord);
        WriteDetails(json, one.Details);
        json.WriteString("link", one.Link);
        WriteStrings(json, "nodes", one.Nodes);
        json.WriteStartArray("incidents");
        foreach (var incident in one.Incidents)
        {
            json.WriteNumberValue(incident.Index.Value);
        }

        json.WriteEndArray();
        json.WriteString("description", string.Join('\n', MessageLines.Of(one)));
        json.WriteEndObject();
    }

    private static void WriteAudit(Utf8JsonWriter json, Notification one, AuditEvent entry)
    {
        json.WriteStartObject();
        json.WriteString("id", one.Key);
        json.WriteNumber("attempt", one.Attempt);
        json.WriteString("cluster", one.Cluster);
        json.WriteString("kind", one.KindWord);
        json.WriteString("summary", one.Summary);
        json.WriteString("at", one.At.UtcDateTime);
        entry.Write(json);
        json.WriteString("link", one.Link);
        json.WriteEndObject();
    }

    private static void WriteDetails(Utf8JsonWriter json, CrashDetails details)
    {
        json.WriteString("cause", details.Cause);
        json.WriteBoolean("cause_unauthenticated", details.IsUnauthenticated);
        WriteStrings(json, "frames", details.Frames);
        json.WriteString("signature", details.Signature);
        json.WriteString("kernel", details.Kernel);
        json.WriteString("known_issue", details.KnownIssue);
        json.WriteString("known_issue_link", details.KnownIssueLink);
        json.WriteBoolean("regression", details.IsRegression);
        json.WriteString("owner", details.Owner);
        json.WriteString("note", details.LastNote);
        json.WriteNumber("occurrences", details.Occurrences);
        json.WriteNumber("occurrence_nodes", details.OccurrenceNodes);
        json.WriteString("dump", details.DumpPath);
        json.WriteString("dump_state", details.DumpState);
        json.WriteString("running", details.Running);
        json.WriteString("repeat_suspect", details.RepeatSuspect);
        json.WriteString("lost", details.Lost);
    }

    private static void WriteStrings(Utf8JsonWriter json, string name, IEnumerable<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values)
        {
            json.WriteStringValue(value);
        }

        json.WriteEndArray();
    }

    private static void WriteText(Utf8JsonWriter json, Notification one)
    {
        var text = string.Join('\n', MessageLines.Of(one).Prepend(one.Summary));

        // Slack treats these three characters as markup.
        text = text.Replace("&", "&amp;", StringComparison.Ordinal)
            .Replace("<", "&lt;", StringComparison.Ordinal)
            .Replace(">", "&gt;", StringComparison.Ordinal);
        json.WriteStartObject();
        json.WriteString("text", text);

        // Slack has no escape for * _ ~ and `, which are common in kernel messages.
        json.WriteBoolean("mrkdwn", false);
        json.WriteBoolean("unfurl_links", false);
        json.WriteBoolean("unfurl_media", false);
        json.WriteEndObject();
    }
}
