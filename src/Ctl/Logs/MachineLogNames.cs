namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of the watchdog, QMP and fence_kdump collectors.</summary>
internal static class MachineLogNames
{
    private const string Group = "Watchdogs, QEMU and fence_kdump";

    public static IReadOnlyList<LogName> All { get; } =
    [
        new(
            "watchdog.reset",
            Group,
            "A watchdog driver says that it caused the last reset.",
            "rasctl events list shows the incident; look for the hang in its console output."
        ),
        new("qmp.state", Group, "rasd connected to a guest's monitor, or the guest's run state changed.", ""),
        new("qmp.event", Group, "QEMU reported a watchdog expiry, panic, reset or shutdown of a guest.", ""),
        new(
            "qmp.unavailable",
            Group,
            "A guest's QMP socket cannot be used. This is expected while the guest is off.",
            "Give rasd a monitor of its own, outside /tmp: -qmp unix:PATH,server=on,wait=off."
        ),
        new("fence_kdump.ready", Group, "rasd receives the packets of fence_kdump_send.", ""),
        new(
            "fence_kdump.unavailable",
            Group,
            "The fence_kdump address is in use or is not on this machine.",
            "ss -ulpn shows who has the port. rasd cannot share it with the fence_kdump agent."
        ),
    ];
}
