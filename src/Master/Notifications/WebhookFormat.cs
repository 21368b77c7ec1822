using System.Text.Json;
using ClusterRas.Master.Handlers;

namespace ClusterRas.Master.Notifications;

/// <summary>In which words a webhook is told.</summary>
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
        json.WriteBoolean("silent", one.IsSilent);
        json.WriteBoolean("drill", one.IsDrill);
        json.WriteString("summary", one.Summary);
        json.WriteString("words", one.Words);
        json.WriteStartArray("witnesses");
        foreach (var witness in one.Witnesses)
        {
            json.WriteStringValue(witness);
        }

        json.WriteEndArray();
        json.WriteString("at", one.At.UtcDateTime);
        json.WriteString("master", one.Master);
        json.WriteEndObject();
    }

    private static void WriteText(Utf8JsonWriter json, Notification one)
    {
        var text = one.Summary;
        if (one.Words.Length > 0)
        {
            text += $"\n> {InertText.OneLine(one.Words)}";
        }

        if (one.Witnesses.Count > 0)
        {
            text += $"\nreported by {string.Join(", ", one.Witnesses)}; master {one.Master}";
        }

        if (one.Attempt > 1)
        {
            text += $"\nattempt {one.Attempt}: possible duplicate";
        }

        // Those who read this form give these three a meaning.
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
