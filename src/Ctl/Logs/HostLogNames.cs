namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of the logind and kernel log sources.</summary>
internal static class HostLogNames
{
    private const string Group = "Host events";

    public static IReadOnlyList<LogName> All { get; } =
    [
        new("logind.ready", Group, "rasd holds a delay lock and will report the next shutdown.", ""),
        new(
            "logind.unavailable",
            Group,
            "The system bus or logind is absent or refused the lock. rasd retries every 2 seconds.",
            "Expected late in a shutdown. Otherwise: systemctl status dbus systemd-logind."
        ),
        new(
            "logind.window_capped",
            Group,
            "logind's delay limit is shorter than the reboot window, so handlers get less time.",
            "Raise InhibitDelayMaxSec. systemd-analyze cat-config systemd/logind.conf shows which file sets it last."
        ),
        new(
            "logind.released",
            Group,
            "rasd no longer delays a shutdown; the line says whether the cluster acknowledged it.",
            ""
        ),
        new(
            "logind.cancelled",
            Group,
            "logind cancelled a shutdown that it had announced.",
            "Its incident closes later as contradicted; rasctl events close ID closes it now."
        ),
        new("kmsg.ready", Group, "rasd has read the kernel log's backlog and follows new records.", ""),
        new(
            "kmsg.unavailable",
            Group,
            "The kernel log cannot be read. rasd retries every 5 seconds.",
            "Give rasd CAP_SYSLOG and access to /dev/kmsg (no ProtectKernelLogs or PrivateDevices)."
        ),
        new(
            "kmsg.overrun",
            Group,
            "The kernel's ring buffer overwrote records that rasd had not read.",
            "Find what floods the log, or boot with a larger log_buf_len."
        ),
        new(
            "kmsg.rate_limited",
            Group,
            "A kernel log rule exceeded its rate limit. Its next report says how many events were suppressed.",
            "journalctl -k on that node shows all of them."
        ),
        new(
            "kmsg.cursor_failed",
            Group,
            "The position in the kernel log could not be read or saved. Reporting continues.",
            "Check the free space and permissions of the data directory."
        ),
    ];
}
