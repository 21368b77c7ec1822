using System.Collections.Immutable;
using System.Globalization;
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

    /// <summary>The declarations.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        new(
            "conman",
            "--conman HOST[:PORT]",
            "a conmand with serial consoles of nodes; the port defaults to 7890",
            "a list of host names or IPv4 addresses, each with an optional port",
            "none",
            "[\"localhost\"]",
            "rasd logs serial.unavailable and retries"
        )
        {
            Kind = NodeOptionKind.Texts,
        },
        new(
            "conman_logs",
            "--conman-logs PATH",
            "read console output from log files instead of conmand: a directory of NODE.log files, or a path with %N for the node",
            "a list of paths",
            "none",
            "[\"/var/log/conman\"]",
            "rasd logs serial.unavailable until a log appears"
        )
        {
            Kind = NodeOptionKind.Paths,
        },
        new(
            "sol_consoles",
            "--sol-consoles FILE",
            "a file in conman.conf format that names the nodes' BMCs, for their power state, event log and SysRq",
            "a list of paths",
            "none",
            "[\"/etc/conman.conf\"]",
            "SysRq through IPMI fails and names the file"
        )
        {
            Kind = NodeOptionKind.Paths,
        },
        new(
            "sol_passwords",
            "--sol-passwords FILE",
            "the passwords of BMCs that have none in sol_consoles",
            "the path of a file in conman.pswd format",
            "/etc/conman.pswd",
            "\"/etc/conman.pswd\"",
            "SysRq through IPMI fails and names the file"
        ),
        new(
            "hang_policy",
            "--hang-policy POLICY",
            "for a hung node: collect (tasks and memory, by SysRq), crash (collect, then force a dump) or off",
            "off, collect or crash",
            "off",
            "\"off\"",
            "crash can hit a healthy node that is cut off and has no login prompt on its serial console"
        )
        {
            Kind = NodeOptionKind.Text,
        },
        new(
            "hang_delay",
            "--hang-delay SPAN",
            "how long a node must be unresponsive before the hang policy starts",
            "a whole number followed by s or m, from 1s to 1440m",
            "2m",
            "\"2m\"",
            "a short delay acts on stalls that would have ended"
        )
        {
            Kind = NodeOptionKind.Text,
        },
        .. PowerOptions.All,
    ];

    /// <summary>No consoles.</summary>
    public static SerialConsoleOptions None { get; } = new([], [], [], "", "off", default);

    /// <summary>What is read from the BMCs, and power recovery.</summary>
    public PowerOptions Power { get; init; } = PowerOptions.None;

    /// <summary>Validates the options, for rasd and for <c>rasctl config check</c>.</summary>
    /// <param name="values">The values of an option.</param>
    /// <param name="problem">Takes an option that is set, its fault and what was expected.</param>
    public static SerialConsoleOptions Read(
        Func<string, IEnumerable<string>> values,
        Action<string, string, string> problem
    )
    {
        List<HostPort> servers = [];
        foreach (var text in values("conman"))
        {
            if (
                HostPort.TryParse(text, ConmanPort, out var server)
                && !server.Host.Contains(':', StringComparison.Ordinal)
            )
            {
                servers.Add(server);
            }
            else
            {
                Invalid("conman", text);
            }
        }

        var policy = One("hang_policy");
        if (policy is not ("off" or "collect" or "crash"))
        {
            Invalid("hang_policy", policy);
        }
        else if (policy != "off" && !values("conman").Concat(values("sol_consoles")).Any())
        {
            problem("hang_policy", "has no console to type on", "conman or sol_consoles on this node");
        }

        var delay = ParseDelay(One("hang_delay"));
        if (delay is null)
        {
            Invalid("hang_delay", One("hang_delay"));
        }

        return new(
            [.. servers.Distinct()],
            [.. values("conman_logs").Distinct()],
            [.. values("sol_consoles")],
            One("sol_passwords"),
            policy,
            delay ?? default
        )
        {
            Power = PowerOptions.Read(values, problem),
        };

        string One(string name) => values(name).LastOrDefault() ?? NodeOption.Of(name).Default;

        void Invalid(string name, string value) =>
            problem(name, $"has {Spelling.Shown(value)}", NodeOption.Of(name).Expected);
    }

    /// <summary>Null: not a number of seconds or minutes between one second and one day.</summary>
    internal static TimeSpan? ParseDelay(string text) =>
        text is [.. var digits, ('s' or 'm') and var unit]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number * (unit == 'm' ? 60L : 1) is >= 1 and <= TimeSpan.SecondsPerDay and var seconds
            ? TimeSpan.FromSeconds(seconds)
            : null;
}
