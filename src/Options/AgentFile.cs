using System.Collections.Immutable;
using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>The options of <c>rasd agent</c>: its flags, file members, schema and help follow from them.</summary>
public static class AgentFile
{
    /// <summary>Where the file is looked for if the command line names none.</summary>
    public const string PathDefault = "/etc/clusterras/agent.json";

    /// <summary>The data directory if none is given.</summary>
    public const string DataDefault = "/var/lib/clusterras";

    private static readonly string[] SharedWithMembers =
    [
        "sources",
        "events",
        "panic_wait",
        "panic_log_kib",
        "kernel_log_rules",
        "pstore_dirs",
        "checks",
        "watch_processes",
        "kmsg_file",
        "watchdog_sysfs",
        "boot_id_file",
        "doctor_skip",
        "doctor_root",
        "verbose",
    ];

    /// <summary>All of them, in the order of the file.</summary>
    public static ImmutableArray<NodeOption> Options { get; } =
    [
        new(
            "servers",
            "--server HOST[:PORT]",
            "a server to join through; the agent learns the others from it",
            "a list of host names or addresses, each with an optional port (7400)",
            "none (required)",
            "[\"s1\", \"s2\", \"s3\"]",
            "an agent without stored state cannot join while these servers are down"
        )
        {
            Kind = NodeOptionKind.Texts,
        },
        new(
            "ca",
            "--ca FILE",
            "the cluster's CA certificate; a ca.crl beside it is used too",
            "the path of ca.crt from rasctl init",
            "none (required)",
            "\"/etc/clusterras/ca.crt\"",
            "the agent trusts no server"
        ),
        new(
            "token_file",
            "--token-file FILE",
            "the join token; read whenever the agent has no valid credential",
            "the path of a file with a token from rasctl token create --role join",
            "none (required)",
            "\"/etc/clusterras/join-token\"",
            "the servers refuse the agent"
        ),
        new(
            "name",
            "--name NAME",
            "this node's name",
            DnsLabel.Form,
            "the short host name",
            "\"c0001\"",
            "a name that another machine has is refused"
        )
        {
            Kind = NodeOptionKind.Name,
        },
        new(
            "listen",
            "--listen IP[:PORT]",
            "this node's address on a rail, in the order of the servers' rails",
            "a list of one or two distinct IP addresses of this machine, each with an optional port (7400)",
            "the source addresses of the routes to the servers",
            "[\"10.0.1.1\", \"10.1.1.1\"]",
            "servers that cannot reach these addresses take a stopped agent for a dead machine"
        )
        {
            Kind = NodeOptionKind.Texts,
        },
        new(
            "data",
            "--data DIR",
            "the directory for the credential and unsent reports; may be in memory",
            "the path of a directory",
            DataDefault,
            $"\"{DataDefault}\"",
            "if it cannot be written, unsent reports are lost when the agent stops"
        ),
        .. SharedWithMembers.Select(NodeOption.Of),
    ];

    /// <summary>An item of <c>servers</c> or <c>listen</c>; null: it is malformed.</summary>
    public static HostPort? ParseAddress(string text) =>
        HostPort.TryParse(text, TopologyDie.GrpcPortDefault, out var address) ? address : null;

    /// <summary>The configuration file of a machine: this one if it exists and rasd.json does not, or if the agent's unit is enabled.</summary>
    /// <param name="exists">Whether the machine has a file.</param>
    public static string PathInUse(Func<string, bool> exists) =>
        exists(PathDefault)
        && (!exists(NodeFile.PathDefault) || exists("/etc/systemd/system/multi-user.target.wants/rasd-agent.service"))
            ? PathDefault
            : NodeFile.PathDefault;

    /// <summary>What is wrong with the agent's own options on any machine.</summary>
    /// <param name="values">The values of an option, by name.</param>
    public static IEnumerable<(string Name, string Fault, string Expected)> Problems(
        Func<string, IReadOnlyList<string>> values
    )
    {
        foreach (
            var option in Options.Where(option =>
                option.Name is "servers" or "ca" or "token_file" && values(option.Name).Count == 0
            )
        )
        {
            yield return (
                option.Name,
                "is missing",
                $"{option.Expected}, as {option.Flag} or as \"{option.Name}\" in the file"
            );
        }

        var listen = values("listen");
        var invalid = values("servers")
            .Where(text => ParseAddress(text) is null)
            .Select(text => (Name: "servers", Text: text))
            .Concat(
                values("name")
                    .Where(text => !DnsLabel.IsValid(HostName.Normalize(text)))
                    .Select(text => (Name: "name", Text: text))
            )
            .Concat(
                listen
                    .Where((text, rail) => !IsRailAddress(text, listen.Take(rail)))
                    .Select(text => (Name: "listen", Text: text))
            );
        foreach (var (name, text) in invalid)
        {
            yield return (
                name,
                $"{Spelling.Shown(text)} is not valid",
                Options.First(option => option.Name == name).Expected
            );
        }
    }

    private static bool IsRailAddress(string text, IEnumerable<string> earlier) =>
        ParseAddress(text) is { IsName: false, IsLinkLocal: false } address
        && !IPAddress.Parse(address.Host).GetAddressBytes().All(part => part == 0)
        && earlier.Count() < Limits.DieCountMax
        && !earlier.Any(other => ParseAddress(other) == address);
}
