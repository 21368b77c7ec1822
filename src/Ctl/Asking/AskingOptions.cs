using System.Collections.Immutable;
using System.CommandLine;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Asking;

/// <summary>The options that every command has.</summary>
internal sealed class AskingOptions
{
    private const string TopologyPathDefault = "/etc/clusterras/topology.json";
    private const string NoCredentials = "none";

    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(5);

    private readonly Option<string?> topology = new("--topology")
    {
        Description = $"The topology file. Default: $CLUSTERRAS_TOPOLOGY, or {TopologyPathDefault}",
        HelpName = "FILE",
        Recursive = true,
    };
    private readonly Option<string?> node = new("--node")
    {
        Description = "Query only this node",
        HelpName = "NAME",
        Recursive = true,
    };
    private readonly Option<string?> address = new("--address")
    {
        Description = "Connect to this address; needs no topology file",
        HelpName = "HOST:PORT",
        Recursive = true,
    };
    private readonly Option<string?> credentials = new("--credentials")
    {
        Description = "TLS credentials, or none. Default: $CLUSTERRAS_CREDENTIALS, or this node's",
        HelpName = "DIR",
        Recursive = true,
    };
    private readonly Option<bool> json = new("--json")
    {
        Description = "JSON on one line; field names as in proto/clusterras/v1/cluster.proto",
        Recursive = true,
    };
    private readonly Option<TimeSpan> timeout = SpanArgument.Option(
        "--timeout",
        TimeSpan.FromMilliseconds(1),
        TimeSpan.FromHours(1),
        ("--timeout", "ms")
    );

    public AskingOptions()
    {
        timeout.Description = "Total time to wait for a response; a plain number is milliseconds. Default: 5s";
        timeout.Recursive = true;
    }

    public void AddTo(RootCommand root)
    {
        root.Add(topology);
        root.Add(node);
        root.Add(address);
        root.Add(credentials);
        root.Add(json);
        root.Add(timeout);
    }

    public bool IsJson(ParseResult parsed) => parsed.GetValue(json);

    /// <summary>The value of --node; null if it is not given.</summary>
    public string? NodeName(ParseResult parsed) => parsed.GetValue(node);

    /// <summary>The topology file from the option, the environment, the credentials directory or the default, in that order.</summary>
    public string TopologyPath(ParseResult parsed, Surroundings surroundings)
    {
        var variable = string.IsNullOrEmpty(surroundings.TopologyVariable) ? null : surroundings.TopologyVariable;
        var bundled = NamedCredentials(parsed, surroundings) is { } directory
            ? Path.Combine(directory, Path.GetFileName(TopologyPathDefault))
            : null;
        return NamedTopologyPath(parsed) ?? variable ?? (File.Exists(bundled) ? bundled : TopologyPathDefault);
    }

    /// <summary>The value of --topology; null: not given.</summary>
    public string? NamedTopologyPath(ParseResult parsed) => parsed.GetValue(topology);

    /// <summary>The credentials to connect with; null: plaintext.</summary>
    /// <exception cref="RefusedException">Their files cannot be used.</exception>
    public ClientCredentials? Credentials(ParseResult parsed, Surroundings surroundings, string? cluster)
    {
        var directory = NamedCredentials(parsed, surroundings)
            ?? ClientCredentials.DirectoryBeside(TopologyPath(parsed, surroundings));
        try
        {
            return directory is null or NoCredentials ? null : new ClientCredentials(directory, cluster, surroundings);
        }
        catch (Security.CredentialException error)
        {
            throw RefusedException.Usage($"{Text.Printable.Of(error.Message)}\n  {ClientCredentials.Advice}");
        }
    }

    private string? NamedCredentials(ParseResult parsed, Surroundings surroundings) =>
        (parsed.GetValue(credentials) ?? surroundings.CredentialsVariable) switch
        {
            null or "" => null,
            var named when named == NoCredentials || Directory.Exists(named) => named,
            var named => throw RefusedException.Usage(
                $"cannot open the credentials directory \"{Text.Printable.Of(named)}\"; expected one from rasctl init or rasctl pki issue."
            ),
        };

    /// <summary>How long to wait for an answer.</summary>
    public TimeSpan Within(ParseResult parsed) =>
        parsed.GetValue(timeout) is { Ticks: > 0 } given ? given : TimeoutDefault;

    /// <summary>This machine's agent, unless the command line, the environment or a client bundle leads to a cluster; otherwise null.</summary>
    public OnAgent.LocalAgent? LocalAgent(ParseResult parsed, Surroundings surroundings)
    {
        var namesCluster =
            (parsed.GetValue(address) ?? parsed.GetValue(topology) ?? parsed.GetValue(credentials)) is not null
            || !string.IsNullOrEmpty(surroundings.TopologyVariable + surroundings.CredentialsVariable);
        if (surroundings.AgentConfig is not { } path || namesCluster)
        {
            return null;
        }

        var certificate = Path.Combine(Path.GetDirectoryName(TopologyPathDefault)!, ClientCredentials.CertificateFile);
        if (File.Exists(certificate) && File.Exists(TopologyPathDefault))
        {
            return null;
        }

        return parsed.GetValue(node) is null ? new(path) : throw OnlyThisAgent();
    }

    private static RefusedException OnlyThisAgent() =>
        RefusedException.Usage(
            $"this machine is an agent, where only status, health, report and doctor work, about this node.\n  {OnAgent.LocalAgent.ForTheCluster}"
        );

    /// <summary>Chooses the servers to query.</summary>
    /// <param name="mayNameAgent">If --node names no server, any server is asked.</param>
    /// <exception cref="RefusedException">The options or the file are invalid. The message lists every problem.</exception>
    public AskPlan Plan(ParseResult parsed, Surroundings surroundings, bool mayNameAgent = false)
    {
        var plan = Servers(parsed, surroundings, mayNameAgent);

        // A token is personal, so its holder keeps the same name under sudo as in the console.
        var sudoUser = plan.Credentials?.TokenAdvice is null ? Commands.OperatorName.SudoUser : null;
        return plan with { OnBehalfOf = Commands.Signing.NamedIn(parsed) ?? sudoUser };
    }

    private AskPlan Servers(ParseResult parsed, Surroundings surroundings, bool mayNameAgent)
    {
        if (LocalAgent(parsed, surroundings) is not null)
        {
            throw OnlyThisAgent();
        }

        var (within, isTimeoutGiven) = (Within(parsed), parsed.GetValue(timeout) > TimeSpan.Zero);
        var name = parsed.GetValue(node);
        if (parsed.GetValue(address) is { } place)
        {
            if (name is not null || parsed.GetValue(topology) is not null)
            {
                throw RefusedException.Usage("--address cannot be combined with --topology or --node.");
            }

            return HostPort.TryParse(place, out var hostPort)
                ? new AskPlan([new NodeEndpoint(null, hostPort)], within, IsOneNode: true, Topology: null)
                {
                    Credentials = Credentials(parsed, surroundings, cluster: null),
                    IsTimeoutGiven = isTimeoutGiven,
                }
                : throw RefusedException.Usage(
                    $"--address takes name:port, 1.2.3.4:port or [ipv6]:port, not \"{place}\"."
                );
        }

        var path = TopologyPath(parsed, surroundings);
        var clusterTopology = TopologyLoader.LoadToAsk(
            path,
            "name it with --topology FILE or $CLUSTERRAS_TOPOLOGY, or ask one node with --address HOST:PORT"
        );
        if (
            mayNameAgent
            && clusterTopology.Tuning[ClusterOption.AgentPort] != 0
            && name is [_, ..]
            && clusterTopology.FindHost(name) is null
        )
        {
            name = null;
        }

        if (
            name is not null
            && clusterTopology.FindHost(name) is null
            && FilterFor(parsed.CommandResult.Command, name) is { } filter
        )
        {
            throw RefusedException.Usage(
                $"--node chooses the server to ask, and {path} has no node {Spelling.Shown(name)}; it has {string.Join(", ", clusterTopology.Nodes.Select(n => n.Name))}."
                    + $"\n  to select a server or agent, use: {Text.Printable.Of(filter)}"
            );
        }

        var login = Credentials(parsed, surroundings, clusterTopology.Cluster);
        return new AskPlan(
            name is null
                ? InOrder(clusterTopology, login?.Node ?? surroundings.HostName)
                : [.. EndpointsOf(Find(clusterTopology, path, name))],
            within,
            IsOneNode: name is not null,
            (path, clusterTopology.Digest.ToString())
        )
        {
            Credentials = login,
            IsTimeoutGiven = isTimeoutGiven,
        };
    }

    /// <summary>Finds the server that --node names.</summary>
    /// <exception cref="RefusedException">The topology has no such node.</exception>
    public static TopologyNode Find(Topology topology, string path, string name) =>
        topology.FindHost(name)
        ?? throw RefusedException.Usage(
            $"--node: {path} has no node \"{name}\"; it has {string.Join(", ", topology.Nodes.Select(n => n.Name))}."
                + (
                    Spelling.Closest(name, topology.Nodes.Select(n => n.Name)) is { } near
                        ? $" Did you mean {near}?"
                        : ""
                )
                + (
                    topology.Tuning[ClusterOption.AgentPort] == 0
                        ? ""
                        : " Only servers answer rasctl; for an agent, see rasctl nodes."
                )
        );

    /// <summary>How this command selects a node, which is easily confused with --node; null: it does not.</summary>
    private static string? FilterFor(Command command, string name) =>
        command switch
        {
            _ when command.Options.Any(static option => option.Name == "--victim") =>
                $"{HelpPage.FullName(command)} --victim {name}",
            { Arguments: [{ Name: "HOSTLIST" or "HOSTS", Arity.MinimumNumberOfValues: 0 }] } =>
                $"{HelpPage.FullName(command)} {name}",
            _ => null,
        };

    private static ImmutableArray<NodeEndpoint> InOrder(Topology topology, string hostName)
    {
        var here = topology.FindHost(hostName);
        return [.. topology.Nodes.OrderBy(node => node == here ? 0 : 1).SelectMany(EndpointsOf)];
    }

    private static IEnumerable<NodeEndpoint> EndpointsOf(TopologyNode node) =>
        node.Dies.Select(die => new NodeEndpoint(node.Name, die.Grpc));
}
