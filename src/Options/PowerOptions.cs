using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Fabric;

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

    /// <summary>The declarations.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        new(
            "bmc_evidence",
            "--bmc-evidence WHAT",
            "what to attach from the BMCs in sol_consoles: all (power state and event log), power or off",
            "all, power or off",
            "all",
            "\"all\"",
            "rasctl health shows bmc_unavailable"
        )
        {
            Kind = NodeOptionKind.Text,
        },
        new(
            "power_recovery",
            "--power-recovery MODE",
            "power cycle a hung or crashed node that does not come back: on, dry-run (only record it) or off",
            "off, dry-run or on",
            "off",
            "\"off\"",
            "on can hit a healthy node that is cut off and has no login prompt on its serial console"
        )
        {
            Kind = NodeOptionKind.Text,
        },
        new(
            "power_delay",
            "--power-delay SPAN",
            "how long to wait after the hang policy, a panic or the end of a dump before a power cycle",
            "a whole number followed by s or m, from 1s to 1440m",
            "15m",
            "\"15m\"",
            "a short delay interrupts reboots, and dumps that nobody sees"
        )
        {
            Kind = NodeOptionKind.Text,
        },
        new(
            "power_cycles_per_hour",
            "--power-cycles-per-hour N",
            "start no power cycle if the whole cluster has had this many in the last hour",
            "a whole number from 1 to 1000",
            "3",
            "3",
            "dead nodes wait, and rasctl health shows recovery_blocked"
        )
        {
            Kind = NodeOptionKind.Number,
            Maximum = 1000,
        },
        new(
            "power_agent",
            "--power-agent PROGRAM",
            "the fence agent that controls power",
            "fence_ipmilan or fence_redfish, or the absolute path of one",
            "fence_ipmilan",
            "\"fence_ipmilan\"",
            "rasctl health shows bmc_unavailable"
        )
        {
            Kind = NodeOptionKind.Text,
        },
        new(
            "power_agent_options",
            "--power-agent-options NAME=VALUE",
            "more parameters for the fence agent",
            $"a list of NAME=VALUE, with the names {string.Join(", ", AgentOptionNames)}",
            "none",
            "[\"power_timeout=60\"]",
            "rasctl health shows bmc_unavailable"
        )
        {
            Kind = NodeOptionKind.Texts,
        },
    ];

    /// <summary>No BMCs.</summary>
    public static PowerOptions None { get; } = new("off", "off", default, 0, "", []);

    internal static PowerOptions Read(Func<string, IEnumerable<string>> values, Action<string, string, string> problem)
    {
        var options = new PowerOptions(
            One("bmc_evidence", text => text is "all" or "power" or "off"),
            One("power_recovery", text => text is "off" or "dry-run" or "on"),
            SerialConsoleOptions.ParseDelay(
                One("power_delay", text => SerialConsoleOptions.ParseDelay(text) is not null)
            ) ?? default,
            ParseCount(One("power_cycles_per_hour", text => ParseCount(text) is >= 1 and <= 1000)),
            One(
                "power_agent",
                text => (text is ['/', ..] ? Path.GetFileName(text) : text) is "fence_ipmilan" or "fence_redfish"
            ),
            [.. values("power_agent_options")]
        );
        foreach (var (index, text) in options.AgentOptions.Index())
        {
            // It may be a password, so it is not quoted.
            if (
                text.Split('=', 2) is not [var name, not ""]
                || !AgentOptionNames.Contains(name)
                || text.Any(char.IsControl)
            )
            {
                problem(
                    "power_agent_options",
                    $"has an unsupported entry at position {index + 1}",
                    NodeOption.Of("power_agent_options").Expected
                );
            }
        }

        if (options.Recovery != "off" && !values("sol_consoles").Any())
        {
            problem("power_recovery", "has no BMCs", "sol_consoles on this node");
        }
        else if (options.Recovery != "off" && values("hang_policy").LastOrDefault() is null or "off")
        {
            problem("power_recovery", "cannot tell that a node is hung", "hang_policy collect or crash on this node");
        }

        return options;

        string One(string name, Func<string, bool> isValid)
        {
            var text = values(name).LastOrDefault() ?? NodeOption.Of(name).Default;
            if (isValid(text))
            {
                return text;
            }

            problem(name, $"has {Spelling.Shown(text)}", NodeOption.Of(name).Expected);
            return NodeOption.Of(name).Default;
        }
    }

    private static int ParseCount(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : 0;
}
