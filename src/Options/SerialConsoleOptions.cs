using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Where a node finds serial consoles, and what it does about hung nodes.</summary>
/// <param name="HangPolicy">off, collect or crash.</param>
public sealed record SerialConsoleOptions(
    ImmutableArray<HostPort> Servers,
    ImmutableArray<string> Logs,
    ImmutableArray<string> SolFiles,
    string PasswordFile,
    string HangPolicy,
    TimeSpan HangDelay
)
{
    private const int ConmanPort = 7890;

    internal static readonly ListOption<HostPort> ConmanOption = new NodeOption(
        "conman",
        "--conman HOST[:PORT]",
        "a conmand with serial consoles of nodes; the port defaults to 7890",
        "a list of host names or IPv4 addresses, each with an optional port",
        "none",
        "[\"localhost\"]",
        "rasd logs serial.unavailable and retries"
    ).AsList(NodeOptionKind.Texts, ParseServer);

    internal static readonly ListOption<string> ConmanLogsOption = new NodeOption(
        "conman_logs",
        "--conman-logs PATH",
        "read console output from log files instead of conmand: a directory of NODE.log files, or a path with %N for the node",
        "a list of paths",
        "none",
        "[\"/var/log/conman\"]",
        "rasd logs serial.unavailable until a log appears"
    ).AsList(NodeOptionKind.Paths);

    internal static readonly ListOption<string> SolConsolesOption = new NodeOption(
        "sol_consoles",
        "--sol-consoles FILE",
        "a file in conman.conf format that names the nodes' BMCs, for their power state, event log and SysRq",
        "a list of paths",
        "none",
        "[\"/etc/conman.conf\"]",
        "SysRq through IPMI fails and names the file"
    ).AsList(NodeOptionKind.Paths);

    internal static readonly ValueOption<string> SolPasswordsOption = new NodeOption(
        "sol_passwords",
        "--sol-passwords FILE",
        "the passwords of BMCs that have none in sol_consoles",
        "the path of a file in conman.pswd format",
        "/etc/conman.pswd",
        "\"/etc/conman.pswd\"",
        "SysRq through IPMI fails and names the file"
    ).AsPath();

    internal static readonly ValueOption<string> HangPolicyOption = Declare
        .Choice(
            "hang_policy",
            "--hang-policy POLICY",
            "what to do about a hung node (collect gets its tasks and memory by SysRq; crash then forces a dump)",
            ["off", "collect", "crash"],
            "crash can hit a healthy node that is cut off and has no login prompt on its serial console"
        )
        .CheckedAfterFlags();

    internal static readonly ValueOption<TimeSpan> HangDelayOption = Declare.Delay(
        "hang_delay",
        "--hang-delay SPAN",
        "how long a node must be unresponsive before the hang policy starts",
        "2m",
        "a short delay acts on stalls that would have ended"
    );

    /// <summary>The declarations.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        ConmanOption,
        ConmanLogsOption,
        SolConsolesOption,
        SolPasswordsOption,
        HangPolicyOption,
        HangDelayOption,
        .. PowerOptions.All,
    ];

    /// <summary>No consoles.</summary>
    public static SerialConsoleOptions None { get; } = new([], [], [], "", "off", default);

    /// <summary>What is read from the BMCs, and power recovery.</summary>
    public PowerOptions Power { get; init; } = PowerOptions.None;

    internal static SerialConsoleOptions Read(OptionValues values)
    {
        if (values.Get(HangPolicyOption) != "off" && !values.IsSet(ConmanOption) && !values.IsSet(SolConsolesOption))
        {
            values.Refuse(HangPolicyOption, "has no console to type on", "conman or sol_consoles on this node");
        }

        return new(
            [.. values.Get(ConmanOption).Distinct()],
            [.. values.Get(ConmanLogsOption).Distinct()],
            values.Get(SolConsolesOption),
            values.Get(SolPasswordsOption),
            values.Get(HangPolicyOption),
            values.Get(HangDelayOption)
        )
        {
            Power = PowerOptions.Read(values),
        };
    }

    private static HostPort ParseServer(string text) =>
        HostPort.TryParse(text, ConmanPort, out var server) && !server.Host.Contains(':', StringComparison.Ordinal)
            ? server
            : throw new BadValueException();
}
