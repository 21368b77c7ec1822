using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>The members of a notification channel.</summary>
internal static class ChannelMembers
{
    private const string Audit = "audit";
    private const int DayMs = 86_400_000;
    private const int WebhookTimeoutMs = 5000;

    // A mail program that is killed too early may have sent its mail, and sends it again on every retry.
    private const int ProgramTimeoutMs = 60_000;

    public static readonly JsonMember<string> Name = new(
        "name",
        "a unique name: a lower-case DNS label",
        Label("pager"),
        isRequired: true
    );

    private static readonly JsonMember<ImmutableArray<string>> Events = new(
        "events",
        "incident kinds to notify, and audit for the audit log. Default: all kinds except link changes, orderly reboots and conditions below critical",
        EventKinds(Audit)
    );

    private static readonly JsonMember<Uri> Webhook = new(
        "webhook",
        "an HTTP or HTTPS URL to POST to; delivery is at least once",
        WebUrl("an absolute http or https URL, with any password percent-encoded", "https://pager.example/hook"),
        isSecret: true
    );

    private static readonly JsonMember<ImmutableArray<Located<string>>> Program = new(
        "command",
        "the program's path and its arguments, without a shell; it is run again if it fails",
        Command(NonEmptyText, """["/usr/bin/siren", "on"]"""),
        fallback: []
    );

    private static readonly JsonMember<string> Format = new(
        "format",
        "the format of a webhook's body. Default: plain, unless webhook is an Alertmanager or Slack URL",
        Choice("plain", "alertmanager", "slack")
    );

    private static readonly JsonMember<bool> End = new(
        "end",
        "also notify when an incident closes",
        Flag,
        fallback: true
    );

    private static readonly JsonMember<int> TimeoutMs = new(
        "timeout_ms",
        "the timeout of one attempt. Default: 5000 for a webhook, 60000 for a command",
        Milliseconds(WebhookTimeoutMs)
    );

    private static readonly JsonMember<int> GiveUpMs = new(
        "give_up_ms",
        "stop retrying this long after the first attempt. Default: retry while the incident is open, and at least an hour",
        Milliseconds(600_000)
    );

    private static readonly JsonMember<int> ResendMs = new(
        "resend_ms",
        "how often firing alerts are resent to Alertmanager",
        Milliseconds(30_000)
    );

    private static readonly JsonMember<int> MinFiringMs = new(
        "min_firing_ms",
        "the shortest time an alert fires in Alertmanager",
        Milliseconds(315_000)
    );

    private static readonly JsonMember<bool> Group = new(
        "group",
        "send one message for incidents of one kind that come together. Default: true, except for Alertmanager",
        Flag
    );

    private static readonly JsonMember<int> GroupWaitMs = new(
        "group_wait_ms",
        "how long a group waits for another incident",
        Number(1, 60_000, example: 2000, "ms")
    );

    private static readonly JsonMember<bool> Updates = new(
        "updates",
        "send one update when the diagnosis arrives later. Default: true, except for Alertmanager",
        Flag
    );

    private static readonly JsonMember<string> MinSeverity = new(
        "min_severity",
        "send only incidents that are at least this severe. Default: info, but critical for conditions unless events is set",
        Choice(ConditionRule.Severities)
    );

    private static readonly JsonMember<bool> KernelLog = new(
        "kernel_log",
        "include kernel messages, causes, processes, users and jobs. Default: true, except in clear text from a TLS cluster",
        Flag
    );

    private static readonly JsonMember[] Targets = [Webhook, HttpMembers.WebhookFile, Program];
    private static readonly JsonMember[] OfWebhook = [Format, .. HttpMembers.All];
    private static readonly JsonMember[] OfAny =
    [
        Events,
        End,
        TimeoutMs,
        GiveUpMs,
        Group,
        GroupWaitMs,
        Updates,
        MinSeverity,
    ];

    public static JsonType<MemberValues> Channel { get; } = DeclareChannel();

    public static JsonType<int> Milliseconds(int? example = null) => Number(1, DayMs, example, "ms");

    public static JsonType<Uri> WebUrl(string expected, string example) =>
        Text(expected, example, "^https?://.")
            .Select(text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : throw new BadValueException())
            .Where(url => url is { Scheme: "http" or "https", Host.Length: > 0 });

    /// <summary>Null if it has no valid name or target.</summary>
    public static ChannelSetting? Build(MemberValues channel)
    {
        var hasTarget =
            (channel.Find(Webhook), channel.Find(HttpMembers.WebhookFile), channel.Find(Program))
            is not
            (null, null, null);
        if (channel.Find(Name) is not { } name || !hasTarget)
        {
            return null;
        }

        var (events, severity) = (channel.Find(Events), channel.Find(MinSeverity)?.Value);
        return new(
            name,
            events?.Value.RemoveAll(word => word == Audit) ?? NotificationFile.EventsDefault,
            channel.Get(End),
            channel.Find(Webhook)?.Value,
            FormatOf(channel),
            HttpMembers.TokenFileOf(channel),
            channel.Get(Program),
            channel.Find(TimeoutMs)?.Value ?? (channel.Has(Program) ? ProgramTimeoutMs : WebhookTimeoutMs),
            channel.Find(GiveUpMs)?.Value
        )
        {
            Http = HttpMembers.Build(channel),
            MinSeverity = severity ?? "info",
            MinConditionSeverity = severity ?? (events is null ? "critical" : "info"),
            SendsAudit = events?.Value.Contains(Audit) == true,
            SendsOrderlyReboots = events is not null,
            ResendMs = channel.Find(ResendMs)?.Value,
            MinFiringMs = channel.Find(MinFiringMs)?.Value,
            Groups = IsOn(channel, Group),
            GroupWaitMs = channel.Find(GroupWaitMs)?.Value,
            SendsUpdates = IsOn(channel, Updates),
            SendsKernelLog = channel.Find(KernelLog)?.Value,
        };
    }

    private static JsonType<MemberValues> DeclareChannel()
    {
        var type = ObjectOf(
            "channel",
            [Name, .. Targets, .. OfAny, KernelLog, ResendMs, MinFiringMs, .. OfWebhook],
            Check
        );
        return type with
        {
            Schema = () =>
                SchemaParts.Requiring(type.Schema(), "oneOf", [.. Targets.Select(one => new[] { one.Name })]),
        };
    }

    /// <summary>These two receivers refuse every other format.</summary>
    private static string FormatOf(MemberValues channel) =>
        channel.Find(Format)?.Value
        ?? channel.Find(Webhook)?.Value switch
        {
            { } url when url.AbsolutePath.EndsWith("/api/v2/alerts", StringComparison.Ordinal) => "alertmanager",
            { Host: "hooks.slack.com", Segments: [_, "services/", ..] } => "slack",
            _ => "plain",
        };

    /// <summary>Alertmanager groups alerts itself, and always receives the diagnosis.</summary>
    private static bool IsOn(MemberValues channel, JsonMember<bool> flag) =>
        channel.Find(flag)?.Value ?? FormatOf(channel) != "alertmanager";

    private static void Check(MemberValues channel)
    {
        channel.ExactlyOne(Targets);
        HttpMembers.Check(channel);
        if (Targets.Where(channel.Has).SequenceEqual([Program]))
        {
            foreach (var member in OfWebhook)
            {
                channel.Refuse(
                    member,
                    "does not apply to a command",
                    $"{member.Name} only in a webhook channel",
                    "remove it"
                );
            }
        }

        if (FormatOf(channel) == "alertmanager")
        {
            if (channel.Find(Events)?.Value.Contains(Audit) == true)
            {
                channel.Refuse(
                    Events,
                    "has audit, which is no alert",
                    "audit only in a plain, slack or command channel",
                    "give it a channel of its own"
                );
            }

            foreach (var flag in new[] { Group, Updates }.Where(channel.Get))
            {
                channel.Refuse(
                    flag,
                    "does not apply to Alertmanager",
                    $"{flag.Name} only in a plain, slack or command channel",
                    "remove it; Alertmanager groups alerts itself, and always receives the diagnosis"
                );
            }
        }
        else if (!channel.Has(Format) || channel.Find(Format) is not null)
        {
            foreach (var member in new[] { ResendMs, MinFiringMs })
            {
                channel.Refuse(
                    member,
                    "applies only to Alertmanager",
                    "\"format\": \"alertmanager\"",
                    "remove it or set the format"
                );
            }
        }

        if (!IsOn(channel, Group))
        {
            channel.Refuse(
                GroupWaitMs,
                "is set, but the channel does not group",
                "\"group\": true",
                "remove it or enable grouping"
            );
        }
    }
}
