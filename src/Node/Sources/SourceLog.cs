using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Node.Sources;

/// <summary>What sources have to say.</summary>
internal static partial class SourceLog
{
    [LoggerMessage(
        EventName = "source.opened",
        Level = LogLevel.Information,
        Message = "Reading device records from {Path} ({Kind}, open #{Epoch}); enabled kinds: {Kinds}"
    )]
    public static partial void Opened(ILogger log, string path, string kind, int epoch, string kinds);

    [LoggerMessage(
        EventName = "source.not_opened",
        Level = LogLevel.Warning,
        Message = "Cannot read device records from {Path}: {Reason}; retrying every {RetryEvery}"
    )]
    public static partial void NotOpened(ILogger log, string path, string reason, TimeSpan retryEvery);

    [LoggerMessage(
        EventName = "source.gone",
        Level = LogLevel.Warning,
        Message = "Lost {Path}: {Reason}; dropping its pending acks and reopening it"
    )]
    public static partial void Gone(ILogger log, string path, string reason);

    [LoggerMessage(
        EventName = "source.second_reader",
        Level = LogLevel.Error,
        Message = "{Path} has another reader, probably sentry_msg_monitor. Stopping that also unloads the drivers, so start rasd with --sentry first (docs/sysSentry.md); retrying every {RetryEvery}"
    )]
    public static partial void SecondReader(ILogger log, string path, TimeSpan retryEvery);

    [LoggerMessage(
        EventName = "source.sole_reader",
        Level = LogLevel.Information,
        Message = "{Path} can be read again"
    )]
    public static partial void SoleReader(ILogger log, string path);

    [LoggerMessage(
        EventName = "source.not_kicked",
        Level = LogLevel.Warning,
        Message = "Cannot create a timer for {Path}: {Reason}; a record may be delayed until the next one arrives"
    )]
    public static partial void NotKicked(ILogger log, string path, string reason);

    [LoggerMessage(
        EventName = "source.fifo_made",
        Level = LogLevel.Information,
        Message = "Created the FIFO {Path} (mode 0600)"
    )]
    public static partial void FifoMade(ILogger log, string path);

    [LoggerMessage(
        EventName = "source.ack_path_missing",
        Level = LogLevel.Warning,
        Message = "Cannot create {Path}: {Reason}; acks will fail until it exists"
    )]
    public static partial void AckPathMissing(ILogger log, string path, string reason);

    [LoggerMessage(
        EventName = "source.version_unknown",
        Level = LogLevel.Warning,
        Message = "Cannot get the driver version of {Path}: {Reason}; continuing"
    )]
    public static partial void VersionUnknown(ILogger log, string path, string reason);

    [LoggerMessage(
        EventName = "source.version_differs",
        Level = LogLevel.Warning,
        Message = "The driver of {Path} has version {Version} and rasd expects {Known}; continuing"
    )]
    public static partial void VersionDiffers(ILogger log, string path, DriverVersion version, DriverVersion known);

    [LoggerMessage(
        EventName = "source.record_refused",
        Level = LogLevel.Warning,
        Message = "Invalid record from {Path}: {Reason}; starts with {Head} ({Count} so far)"
    )]
    public static partial void RecordRefused(ILogger log, string path, string reason, string head, long count);

    [LoggerMessage(
        EventName = "source.record_lost",
        Level = LogLevel.Error,
        Message = "The driver of {Path} lost a record on the way to user space (EFAULT)"
    )]
    public static partial void RecordLost(ILogger log, string path);

    [LoggerMessage(
        EventName = "source.kind_off",
        Level = LogLevel.Information,
        Message = "Ignoring {Kind} records from {Path}; add the kind to --events to report them"
    )]
    public static partial void KindOff(ILogger log, EventKind kind, string path);

    [LoggerMessage(
        EventName = "source.shared_msgid",
        Level = LogLevel.Warning,
        Message = "Not acking {Report} from {Path}: the driver reused its msgid for another node"
    )]
    public static partial void SharedMsgid(ILogger log, ReportId report, string path);

    [LoggerMessage(
        EventName = "source.not_released",
        Level = LogLevel.Warning,
        Message = "Cannot ack {Report} at {Path} ({Outcome}): {Reason}"
    )]
    public static partial void NotReleased(
        ILogger log,
        ReportId report,
        string path,
        ReleaseOutcome outcome,
        string reason
    );

    [LoggerMessage(
        EventName = "source.message_refused",
        Level = LogLevel.Warning,
        Message = "Ignored a kernel message from {From}: {Why} ({Count} so far)"
    )]
    public static partial void MessageRefused(ILogger log, Eid from, string why, long count);

    [LoggerMessage(
        EventName = "source.failed",
        Level = LogLevel.Critical,
        Message = "Unexpected error reading {Path}; reopening it in {RetryEvery}"
    )]
    public static partial void Failed(ILogger log, string path, TimeSpan retryEvery, Exception error);

    [LoggerMessage(
        EventName = "source.stuck",
        Level = LogLevel.Error,
        Message = "The reader of {Path} did not stop in time; exiting without it"
    )]
    public static partial void Stuck(ILogger log, string path);
}
