using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Whom people's notifications go to; the same file on every node that can be master.</summary>
/// <param name="Channels">Each name once.</param>
public sealed record NotificationFile(ImmutableArray<ChannelSetting> Channels)
{
    /// <summary>Kinds of incidents that a channel may have: those of events, and what nobody says.</summary>
    public static readonly ImmutableArray<string> EventWords = [.. NodeOption.EventWords, "silent", "condition"];

    /// <summary>Of a channel that names none. Such a channel gets only some of the reboots and conditions.</summary>
    public static readonly ImmutableArray<string> EventsDefault = EventWords.Remove("link");

    /// <summary>The base of the links in notifications; null: the master's own console.</summary>
    public Uri? ConsoleUrl { get; init; }

    /// <summary>How long a reboot may take before it is critical; null for the default.</summary>
    public int? RebootTimeoutMs { get; init; }
}

/// <summary>One channel: a webhook or a program.</summary>
/// <param name="Name">A DNS label.</param>
/// <param name="Events">Words of <see cref="NotificationFile.EventWords"/>; none if it takes only the audit log.</param>
/// <param name="TellsEnd">Also when an incident is over.</param>
/// <param name="Webhook">An absolute http or https address; null: a program, or a <c>webhook_file</c>.</param>
/// <param name="Format">plain, alertmanager or slack.</param>
/// <param name="TokenFile">Holds a bearer token for the webhook; null: none is sent.</param>
/// <param name="Command">A program and its arguments; empty: a webhook.</param>
/// <param name="TimeoutMs">Of one try.</param>
/// <param name="GiveUpMs">How long a message is retried; null: while its incident is open.</param>
public sealed record ChannelSetting(
    Located<string> Name,
    ImmutableArray<string> Events,
    bool TellsEnd,
    Uri? Webhook,
    string Format,
    Located<string>? TokenFile,
    ImmutableArray<Located<string>> Command,
    int TimeoutMs,
    int? GiveUpMs
)
{
    /// <summary>Credentials, TLS and proxy of a webhook.</summary>
    public required ChannelHttpSetting Http { get; init; }

    /// <summary>How often alerts are resent to Alertmanager; null for the default.</summary>
    public int? ResendMs { get; init; }

    /// <summary>The shortest time an alert fires in Alertmanager; null for the default.</summary>
    public int? MinFiringMs { get; init; }

    /// <summary>Incidents that are less severe are not sent: one of <see cref="ConditionRule.Severities"/>.</summary>
    public required string MinSeverity { get; init; }

    /// <summary>The same for conditions.</summary>
    public required string MinConditionSeverity { get; init; }

    /// <summary>False: of the reboots, it takes only drills and those that turn out to be failures.</summary>
    public bool SendsOrderlyReboots { get; init; }

    /// <summary>Sends every entry of the audit log.</summary>
    public bool SendsAudit { get; init; }

    /// <summary>Sends one message for incidents of one kind that come together.</summary>
    public bool Groups { get; init; }

    /// <summary>How long a group waits for another incident; null for the default.</summary>
    public int? GroupWaitMs { get; init; }

    /// <summary>Sends one update when the diagnosis arrives later.</summary>
    public bool SendsUpdates { get; init; }

    /// <summary>Includes kernel messages, processes, users and jobs; null: unless that is clear text from a TLS cluster.</summary>
    public bool? SendsKernelLog { get; init; }
}

/// <summary>The HTTP client settings of a webhook.</summary>
/// <param name="Values">The strings of the channel and of its sections by member name, such as <c>ca_file</c>.</param>
/// <param name="Headers">In the file's order.</param>
public sealed record ChannelHttpSetting(
    ImmutableDictionary<string, Located<string>> Values,
    ImmutableArray<HeaderSetting> Headers
);

/// <summary>One value of a custom header, or the path of the file that holds it.</summary>
public sealed record HeaderSetting(string Name, string Value, bool IsFile);
