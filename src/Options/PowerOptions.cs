using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>What a node reads from the BMCs in sol_consoles, and whether it power cycles dead nodes.</summary>
/// <param name="Evidence">all, power or off.</param>
/// <param name="Recovery">off, dry-run or on.</param>
public sealed record PowerOptions(
    string Evidence,
    string Recovery,
    TimeSpan Delay,
    int CyclesPerHour,
    string Agent,
    ImmutableArray<string> AgentOptions
)
{
    // The others choose the target or the action, carry a secret, or delay the action past the last check.
    private static readonly string[] AgentOptionNames =
    [
        "ipmitool_path",
        "ipmitool_timeout",
        "power_timeout",
        "power_wait",
        "privlvl",
        "redfish_uri",
        "retry_on",
        "ssl_insecure",
        "systems_uri",
    ];

    private static readonly ValueOption<string> BmcEvidenceOption = Declare
        .Choice(
            "bmc_evidence",
            "--bmc-evidence WHAT",
            "what to attach from the BMCs in sol_consoles (all is the power state and the event log)",
            ["all", "power", "off"],
            "rasctl health shows bmc_unavailable"
        )
        .CheckedAfterFlags();

    private static readonly ValueOption<string> PowerRecoveryOption = Declare
        .Choice(
            "power_recovery",
            "--power-recovery MODE",
            "power cycle a hung or crashed node that does not come back (dry-run only records it)",
            ["off", "dry-run", "on"],
            "on can hit a healthy node that is cut off and has no login prompt on its serial console"
        )
        .CheckedAfterFlags();

    private static readonly ValueOption<TimeSpan> PowerDelayOption = Declare.Delay(
        "power_delay",
        "--power-delay SPAN",
        "how long to wait after the hang policy, a panic or the end of a dump before a power cycle",
        "15m",
        "a short delay interrupts reboots, and dumps that nobody sees"
    );

    private static readonly ValueOption<int> PowerCyclesPerHourOption = Declare.Number(
        "power_cycles_per_hour",
        "--power-cycles-per-hour N",
        "start no power cycle if the whole cluster has had this many in the last hour",
        (1, 1000),
        3,
        "dead nodes wait, and rasctl health shows recovery_blocked"
    );

    private static readonly ValueOption<string> PowerAgentOption = new NodeOption(
        "power_agent",
        "--power-agent PROGRAM",
        "the fence agent that controls power",
        "fence_ipmilan or fence_redfish, or the absolute path of one",
        "fence_ipmilan",
        "\"fence_ipmilan\"",
        "rasctl health shows bmc_unavailable"
    ).As(NodeOptionKind.Text, ParseAgent);

    private static readonly ListOption<string> PowerAgentOptionsOption = new NodeOption(
        "power_agent_options",
        "--power-agent-options NAME=VALUE",
        "more parameters for the fence agent",
        $"a list of NAME=VALUE, with the names {string.Join(", ", AgentOptionNames)}",
        "none",
        "[\"power_timeout=60\"]",
        "rasctl health shows bmc_unavailable"
    ).AsList(NodeOptionKind.Texts, ParseAgentOption);

    /// <summary>The declarations.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        BmcEvidenceOption,
        PowerRecoveryOption,
        PowerDelayOption,
        PowerCyclesPerHourOption,
        PowerAgentOption,
        PowerAgentOptionsOption,
    ];

    /// <summary>No BMCs.</summary>
    public static PowerOptions None { get; } = new("off", "off", default, 0, "", []);

    internal static PowerOptions Read(OptionValues values)
    {
        var recovery = values.Get(PowerRecoveryOption);
        if (recovery != "off" && !values.IsSet(SerialConsoleOptions.SolConsolesOption))
        {
            values.Refuse(PowerRecoveryOption, "has no BMCs", "sol_consoles on this node");
        }
        else if (recovery != "off" && values.Get(SerialConsoleOptions.HangPolicyOption) == "off")
        {
            values.Refuse(
                PowerRecoveryOption,
                "cannot tell that a node is hung",
                "hang_policy collect or crash on this node"
            );
        }

        return new(
            values.Get(BmcEvidenceOption),
            recovery,
            values.Get(PowerDelayOption),
            values.Get(PowerCyclesPerHourOption),
            values.Get(PowerAgentOption),
            values.Get(PowerAgentOptionsOption)
        );
    }

    private static string ParseAgent(string text) =>
        (text is ['/', ..] ? Path.GetFileName(text) : text) is "fence_ipmilan" or "fence_redfish"
            ? text
            : throw new BadValueException();

    private static string ParseAgentOption(string text) =>
        text.Split('=', 2) is [var name, not ""] && AgentOptionNames.Contains(name) && !text.Any(char.IsControl)
            ? text
            : throw new BadValueException { MayBeSecret = true };
}
