using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The log lines of notices and of what operators want none of, as the ledger has it.</summary>
internal static partial class NotificationLines
{
    /// <summary group="Notifications">A notification was sent, muted, or inhibited by a more serious incident on the
    /// same node.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "notice.recorded",
        Message = "Incident {Incident}, {Moment}: {Channel} {Stage}, attempt {Attempt}, by {By}: {Detail}"
    )]
    public static partial void NotificationRecorded(
        this ILogger log,
        long incident,
        NotificationMoment moment,
        string channel,
        NotificationStage stage,
        int attempt,
        string by,
        string detail
    );

    /// <summary group="Notifications">A notification was given up.</summary>
    /// <remarks>Alert the recipients another way, and fix the logged cause. rasctl events show ID lists every channel's
    /// outcome.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "notice.failed",
        Message = "Incident {Incident}, {Moment}: no confirmed delivery to {Channel} ({Stage}), attempt {Attempt}, by {By}: {Detail}"
    )]
    public static partial void NotificationFailed(
        this ILogger log,
        long incident,
        NotificationMoment moment,
        string channel,
        NotificationStage stage,
        int attempt,
        string by,
        string detail
    );

    /// <summary group="Notifications">The master's notifications file lacks a channel, so nothing is sent to it.</summary>
    /// <remarks>Unless you removed the channel, use the same --notifications file on every node that can be master.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "notice.no-channel",
        Message = "Channel {Channel} gets no more notifications, because this master's notifications file lacks it"
    )]
    public static partial void NoChannel(this ILogger log, string channel);

    /// <summary group="Notifications">A channel fell behind, and a closed incident expired before it was
    /// sent.</summary>
    /// <remarks>Check the receiver, or mute the noisy node with rasctl mute add.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "notice.forgotten",
        Message = "Incident {Incident} was not sent to channel {Channel}: it expired from the history while queued"
    )]
    public static partial void NotificationForgotten(this ILogger log, long incident, string channel);

    /// <summary group="Notifications">A webhook request or a program failed. rasd retries with backoff.</summary>
    /// <remarks>If it persists, fix the logged cause and run rasctl notify test CHANNEL.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "notice.retried",
        Message = "Incident {Incident}: channel {Channel} failed on attempt {Attempt}, retrying in {InMs} ms: {Why}"
    )]
    public static partial void NotificationRetried(
        this ILogger log,
        long incident,
        string channel,
        int attempt,
        long inMs,
        string why
    );

    /// <summary group="Notifications">A channel has not accepted an audit entry. rasd retries until it does.</summary>
    /// <remarks>If it persists, fix the logged cause and run rasctl notify test CHANNEL.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "notice.audit_retried",
        Message = "Audit entry {Index}: channel {Channel} failed, retrying: {Why}"
    )]
    public static partial void AuditRetried(this ILogger log, long index, string channel, string why);

    /// <summary group="Notifications">A channel was registered. It covers incidents from now on.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "notice.channel",
        Message = "Channel {Channel} covers incidents after entry {Index}"
    )]
    public static partial void ChannelDeclared(this ILogger log, string channel, long index);

    /// <summary group="Operators">An operator muted some notifications for a limited time.</summary>
    /// <remarks>rasctl mute list shows mutes; rasctl mute end ID ends one.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.mute",
        Message = "{By} muted notifications for {What} until {Until:u}: {Why} (entry {Index})"
    )]
    public static partial void MuteAsked(
        this ILogger log,
        string by,
        string what,
        DateTimeOffset until,
        string why,
        long index
    );

    /// <summary group="Operators">An operator ended a mute early.</summary>
    /// <remarks>rasctl audit.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.unmute",
        Message = "{By} ended mute {Mute} for {Nodes}: {Why} (entry {Index})"
    )]
    public static partial void UnmuteAsked(
        this ILogger log,
        string by,
        long mute,
        string nodes,
        string why,
        long index
    );

    /// <summary group="Notifications">Gives the result of rasctl notify test on this node.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "notice.tested",
        Message = "Test of channel {Channel}: {Detail}"
    )]
    public static partial void ChannelTested(this ILogger log, string channel, string detail);
}
