namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of serial consoles and the hang policy.</summary>
internal static class SerialLogNames
{
    private const string Group = "Serial consoles";

    public static IReadOnlyList<LogName> All { get; } =
    [
        new("serial.following", Group, "How many nodes' consoles rasd reads from a conmand or from log files.", ""),
        new(
            "serial.unavailable",
            Group,
            "A conmand or a console log cannot be read, or no console has a node's name. rasd retries.",
            "Check the options conman and conman_logs, and compare conman -q with the node names."
        ),
        new("serial.sysrq", Group, "This node sent a SysRq key for an operator.", ""),
        new(
            "serial.hang_policy",
            Group,
            "What the hang policy did about a silent node, or why it did not act.",
            "If it waits for a node that will not return, close that node's incident with rasctl events close."
        ),
    ];
}
