using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Predicts, on any machine, why <c>rasd --config FILE</c> would refuse a well-formed node file.</summary>
/// <remarks>What rasd refuses everywhere is an error or warning. What depends on the node's files or resolver is a note.</remarks>
public sealed class NodeStartRule
{
    private const string OnNode = "run rasd --check on the node";

    private readonly ProblemList problems = new();
    private readonly NodeFile file;
    private readonly SourceText source;

    private NodeStartRule(NodeFile file, SourceText source) => (this.file, this.source) = (file, source);

    /// <summary>The problems beyond those of <see cref="NodeFileRule"/>.</summary>
    /// <param name="topology">Null if it is not available here.</param>
    public static ImmutableArray<TopologyProblem> Check(NodeFile file, SourceText source, Topology? topology)
    {
        var rule = new NodeStartRule(file, source);
        rule.CheckOptions();
        rule.CheckPaths();
        rule.CheckMachines(topology);
        rule.CheckKernelLogs();
        if (topology is not null)
        {
            // A file without a node name is meant for every node.
            var nodes = topology
                .Nodes.Where(node => file.Node is null || node == topology.FindHost(file.Node.Value))
                .ToList();
            rule.CheckTransports(topology, nodes);
            rule.CheckAddresses(nodes);
        }

        return rule.problems.InOrderOfText();
    }

    private void CheckOptions()
    {
        foreach (
            var option in NodeOption.All.Where(option =>
                option.Name is "topology" or "data" && Values(option.Name).IsEmpty
            )
        )
        {
            problems.Add(
                source.At(0),
                NeedsFlag,
                $"{option.Name} is not set",
                option.Expected,
                $"add \"{option.Name}\": {option.Example}, or pass {option.Flag}"
            );
        }

        _ = EtcdSettings.Read(
            name => Values(name).Select(one => one.Value),
            (name, fault, expected) =>
                problems.Add(Values(name)[0].At, Option, $"{name} {fault}", expected, "see docs/etcd.md")
        );
        if (Values("xalarm_client") is [var client] && !Values("xalarm").IsEmpty)
        {
            problems.Add(
                client.At,
                Option,
                "xalarm and xalarm_client are both set",
                "at most one",
                "remove one of the two"
            );
        }

        _ = SerialConsoleOptions.Read(
            name => Values(name).Select(one => one.Value),
            (name, fault, expected) =>
                problems.Add(Values(name)[0].At, Option, $"{name} {fault}", expected, "see docs/serial-consoles.md")
        );
        foreach (
            var host in Values("console_hosts").Where(host => Uri.CheckHostName(host.Value) == UriHostNameType.Unknown)
        )
        {
            problems.Add(
                host.At,
                Option,
                $"console_hosts has {Spelling.Shown(host.Value)}",
                "a host name",
                "remove any scheme, port or path"
            );
        }
    }

    private void CheckTransports(Topology topology, List<TopologyNode> nodes)
    {
        foreach (var transport in Values("wires"))
        {
            if (transport.Value == "urma" && topology.Ub.Jetty is null)
            {
                problems.Add(
                    transport.At,
                    Option,
                    "urma is enabled, but the topology has no jetty",
                    "a jetty id",
                    "add jetty to the topology, or remove urma"
                );
            }
            else if (transport.Value == "uvb" && nodes.Find(node => node.Cna is null) is { } node)
            {
                problems.Add(
                    transport.At,
                    Option,
                    $"uvb is enabled, but {node.Name} has no CNA",
                    "a CNA",
                    "add cna to the topology, or remove uvb"
                );
            }
        }
    }

    private void CheckMachines(Topology? topology) =>
        MachineOptions.Read(
            name => Values(name).Select(one => one.Value),
            topology,
            (name, value, expected) =>
                problems.Add(
                    Values(name).Last(one => one.Value == value).At,
                    Option,
                    $"{name} has {Spelling.Shown(value)}",
                    expected,
                    "correct or remove it"
                )
        );

    private void CheckKernelLogs()
    {
        _ = NetconsoleSettings.Read(
            name => Values(name).Select(one => one.Value),
            (name, fault, expected) =>
                problems.Add(Values(name)[0].At, Option, $"{name} {fault}", expected, "see docs/kernel-logs.md")
        );
        if (Values("kernel_log_rules") is [var rules] && InputFile.Refusal(Resolve(rules), out var bytes) is null)
        {
            SiteRuleFile.Read(bytes, Resolve(rules)).Problems.ToList().ForEach(problems.Add);
        }
    }

    private void CheckAddresses(List<TopologyNode> nodes)
    {
        var addresses = (
            from node in nodes
            from die in node.Dies
            let own = file.Listen.FirstOrDefault(listen => listen.Die.Value == die.Die.Value)?.Address
            select (node.Name, Address: own?.Value ?? die.Grpc, At: own?.At ?? file.Node?.At ?? source.At(0))
        ).ToList();
        var isAllowed = file.Insecure?.Value == true || !Values("tls").IsEmpty;
        _ =
            Report(
                addresses.Where(one => one.Address.IsLinkLocal),
                Option,
                ", a link-local address",
                "a routable address",
                "use another address of the node"
            )
            || Report(
                addresses.GroupBy(one => (one.Name, one.Address)).SelectMany(same => same.Skip(1)),
                Option,
                " twice",
                "one address per rail",
                "correct listen"
            )
            || Report(
                addresses.Where(one => !isAllowed && !one.Address.IsLoopback),
                NeedsFlag,
                " without TLS",
                "tls or insecure, unless the address is loopback",
                "set up TLS with rasctl init, or use --insecure on a trusted network"
            )
            || Report(
                addresses.Where(one => one.Address is { IsName: true, IsLoopback: false }),
                CheckOnNode,
                "",
                "a name that resolves to the node itself",
                OnNode
            );
    }

    private bool Report(
        IEnumerable<(string Name, HostPort Address, Place At)> faulty,
        TopologyProblemCode code,
        string fault,
        string expected,
        string advice
    )
    {
        if (faulty.ToList() is not [var first, ..])
        {
            return false;
        }

        problems.Add(first.At, code, $"{first.Name} would listen on {first.Address}{fault}", expected, advice);
        return true;
    }

    private void CheckPaths()
    {
        var keyUser = Values("sources")
            .Where(one => one.Value is "module" or "kdump")
            .Concat(Values("tls"))
            .FirstOrDefault();
        var key =
            Values("cluster_key").FirstOrDefault()
            ?? (keyUser is null ? null : keyUser with { Value = ClusterKeyFile.PathDefault });
        Said<string>?[] needed =
        [
            key,
            file.Notifications,
            file.BootIdFile,
            .. Values("kernel_log_rules"),
            .. Values("tls"),
            .. EtcdOptions
                .All.Where(option => option.Kind == NodeOptionKind.Path)
                .SelectMany(option => Values(option.Name)),
            .. file.Handlers.Select(handler => handler.Command[0]),
            .. file.Checks.Select(check => new Said<string>(check.Value.Command[0], check.At)),
        ];
        if (
            needed.OfType<Said<string>>().Where(path => !Path.Exists(Resolve(path))).ToList() is [var first, ..] missing
        )
        {
            problems.Add(
                first.At,
                CheckOnNode,
                $"not found on this machine: {string.Join(", ", missing.Select(Resolve).Distinct())}",
                "each to exist on the node",
                OnNode
            );
        }

        if (key is not null && Path.Exists(Resolve(key)) && ClusterKeyFile.Read(Resolve(key)) is (_, { } error))
        {
            problems.Add(key.At, CheckOnNode, error, "a usable cluster key", OnNode);
        }

        foreach (var path in Values("data").Concat(Values("record")).Where(path => File.Exists(Resolve(path))))
        {
            problems.Add(
                path.At,
                CheckOnNode,
                $"{Resolve(path)} is an existing file on this machine",
                "no file at this path",
                OnNode
            );
        }
    }

    private string Resolve(Said<string> path) => Path.Combine(Path.GetDirectoryName(source.Path) ?? "", path.Value);

    private ImmutableArray<Said<string>> Values(string name) => file.Values.GetValueOrDefault(name, []);
}
