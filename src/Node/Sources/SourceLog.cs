using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Node.Sources;

/// <summary>What sources have to say.</summary>
internal static partial class SourceLog
{
    /// <summary group="Kernel device">rasd is reading records from the device.</summary>
    [LoggerMessage(
        EventName = "source.opened",
        Level = LogLevel.Information,
        Message = "Reading device records from {Path} ({Kind}, open #{Epoch}); enabled kinds: {Kinds}"
    )]
    public static partial void Opened(ILogger log, string path, string kind, int epoch, string kinds);

    /// <summary group="Kernel device">The device cannot be opened. rasd keeps trying.</summary>
    /// <remarks>Check that the driver is loaded (--sentry loads it) and that rasd runs as root.</remarks>
    [LoggerMessage(
        EventName = "source.not_opened",
        Level = LogLevel.Warning,
        Message = "Cannot read device records from {Path}: {Reason}; retrying every {RetryEvery}"
    )]
    public static partial void NotOpened(ILogger log, string path, string reason, TimeSpan retryEvery);

    /// <summary group="Kernel device">The device was lost. Pending acks are dropped, because its message ids may be
    /// reused.</summary>
    [LoggerMessage(
        EventName = "source.gone",
        Level = LogLevel.Warning,
        Message = "Lost {Path}: {Reason}; dropping its pending acks and reopening it"
    )]
    public static partial void Gone(ILogger log, string path, string reason);

    /// <summary group="Kernel device">Another process reads the device, and the driver allows only one.</summary>
    /// <remarks>Follow the migration steps in docs/guides/sysSentry.md. Just stopping sysSentry unloads the drivers.</remarks>
    [LoggerMessage(
        EventName = "source.second_reader",
        Level = LogLevel.Error,
        Message = "{Path} has another reader, probably sentry_msg_monitor. Stopping that also unloads the drivers, so start rasd with --sentry first (docs/guides/sysSentry.md); retrying every {RetryEvery}"
    )]
    public static partial void SecondReader(ILogger log, string path, TimeSpan retryEvery);

    /// <summary group="Kernel device">The other reader has stopped.</summary>
    [LoggerMessage(
        EventName = "source.sole_reader",
        Level = LogLevel.Information,
        Message = "{Path} can be read again"
    )]
    public static partial void SoleReader(ILogger log, string path);

    /// <summary group="Kernel device">rasd has no timer to recover from a wake-up that the driver loses.</summary>
    /// <remarks>Raise the limit on pending signals (ulimit -i) and restart rasd.</remarks>
    [LoggerMessage(
        EventName = "source.not_kicked",
        Level = LogLevel.Warning,
        Message = "Cannot create a timer for {Path}: {Reason}; a record may be delayed until the next one arrives"
    )]
    public static partial void NotKicked(ILogger log, string path, string reason);

    /// <summary group="Kernel device">The device path did not exist, so rasd created a FIFO there.</summary>
    /// <remarks>If you meant the real driver, correct the path.</remarks>
    [LoggerMessage(
        EventName = "source.fifo_made",
        Level = LogLevel.Information,
        Message = "Created the FIFO {Path} (mode 0600)"
    )]
    public static partial void FifoMade(ILogger log, string path);

    /// <summary group="Kernel device">The FIFO for acks is missing.</summary>
    /// <remarks>Create PATH.ack beside the FIFO, or make its directory writable.</remarks>
    [LoggerMessage(
        EventName = "source.ack_path_missing",
        Level = LogLevel.Warning,
        Message = "Cannot create {Path}: {Reason}; acks will fail until it exists"
    )]
    public static partial void AckPathMissing(ILogger log, string path, string reason);

    /// <summary group="Kernel device">The driver does not report its version. The record layout is detected from each
    /// record.</summary>
    [LoggerMessage(
        EventName = "source.version_unknown",
        Level = LogLevel.Warning,
        Message = "Cannot get the driver version of {Path}: {Reason}; continuing"
    )]
    public static partial void VersionUnknown(ILogger log, string path, string reason);

    /// <summary group="Kernel device">The driver's minor version is not the one rasd was written for.</summary>
    /// <remarks>If records are then rejected, upgrade rasd.</remarks>
    [LoggerMessage(
        EventName = "source.version_differs",
        Level = LogLevel.Warning,
        Message = "The driver of {Path} has version {Version} and rasd expects {Known}; continuing"
    )]
    public static partial void VersionDiffers(ILogger log, string path, DriverVersion version, DriverVersion known);

    /// <summary group="Kernel device">The bytes read were not a valid record and were ignored.</summary>
    /// <remarks>Check what else writes to that path.</remarks>
    [LoggerMessage(
        EventName = "source.record_refused",
        Level = LogLevel.Warning,
        Message = "Invalid record from {Path}: {Reason}; starts with {Head} ({Count} so far)"
    )]
    public static partial void RecordRefused(ILogger log, string path, string reason, string head, long count);

    /// <summary group="Kernel device">The driver lost a record (EFAULT). Other witnesses may still report the
    /// event.</summary>
    [LoggerMessage(
        EventName = "source.record_lost",
        Level = LogLevel.Error,
        Message = "The driver of {Path} lost a record on the way to user space (EFAULT)"
    )]
    public static partial void RecordLost(ILogger log, string path);

    /// <summary group="Kernel device">A record of a disabled kind arrived. Local events are acked at once; remote
    /// panics and reboots are not acked. Logged once per kind.</summary>
    [LoggerMessage(
        EventName = "source.kind_off",
        Level = LogLevel.Information,
        Message = "Ignoring {Kind} records from {Path}; add the kind to --events to report them"
    )]
    public static partial void KindOff(ILogger log, EventKind kind, string path);

    /// <summary group="Kernel device">The driver gave two nodes' events one msgid, so an ack could release the wrong
    /// node.</summary>
    [LoggerMessage(
        EventName = "source.shared_msgid",
        Level = LogLevel.Warning,
        Message = "Not acking {Report} from {Path}: the driver reused its msgid for another node"
    )]
    public static partial void SharedMsgid(ILogger log, ReportId report, string path);

    /// <summary group="Kernel device">The ack was not delivered; the line gives the reason.</summary>
    /// <remarks>If the kernel had stopped waiting, shorten the handlers or lengthen the window.</remarks>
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

    /// <summary group="Kernel device">A sysSentry kernel's URMA message names an eid other than its sender's, or its
    /// kind is disabled.</summary>
    /// <remarks>Check the eids in the topology, or add the kind to events in rasd.json.</remarks>
    [LoggerMessage(
        EventName = "source.message_refused",
        Level = LogLevel.Warning,
        Message = "Ignored a kernel message from {From}: {Why} ({Count} so far)"
    )]
    public static partial void MessageRefused(ILogger log, Eid from, string why, long count);

    /// <summary group="Kernel device">Reading failed unexpectedly. rasd reopens the device.</summary>
    /// <remarks>This is a bug in rasd; report it with this line.</remarks>
    [LoggerMessage(
        EventName = "source.failed",
        Level = LogLevel.Critical,
        Message = "Unexpected error reading {Path}; reopening it in {RetryEvery}"
    )]
    public static partial void Failed(ILogger log, string path, TimeSpan retryEvery, Exception error);

    /// <summary group="Kernel device">The device's reader was still blocked at shutdown.</summary>
    [LoggerMessage(
        EventName = "source.stuck",
        Level = LogLevel.Error,
        Message = "The reader of {Path} did not stop in time; exiting without it"
    )]
    public static partial void Stuck(ILogger log, string path);
}
