using System.Net;

namespace ClusterRas.Node.Collectors.Machines;

internal static partial class MachinesLog
{
    [LoggerMessage(EventName = "watchdog.reset", Level = LogLevel.Warning, Message = "Before this boot, {Summary}")]
    public static partial void WatchdogReset(ILogger log, string summary);

    [LoggerMessage(EventName = "qmp.state", Level = LogLevel.Information, Message = "QEMU reports {Guest} as {State}")]
    public static partial void QmpState(ILogger log, string guest, string state);

    [LoggerMessage(EventName = "qmp.event", Level = LogLevel.Information, Message = "{Guest}: {Summary}")]
    public static partial void QmpEvent(ILogger log, string guest, string summary);

    [LoggerMessage(
        EventName = "qmp.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot follow the monitor of {Guest} at {Path}: {Reason}; retrying every second"
    )]
    public static partial void QmpUnavailable(ILogger log, string guest, string path, string reason);

    [LoggerMessage(
        EventName = "fence_kdump.ready",
        Level = LogLevel.Information,
        Message = "Receiving fence_kdump packets on {Address}"
    )]
    public static partial void FenceKdumpReady(ILogger log, IPEndPoint address);

    [LoggerMessage(
        EventName = "fence_kdump.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot receive fence_kdump packets on {Address}: {Reason}; retrying every second"
    )]
    public static partial void FenceKdumpUnavailable(ILogger log, IPEndPoint address, string reason);
}
