using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Fencing;

/// <summary>rasctl under the name <c>fence_clusterras</c>: a Pacemaker fence agent. Every failure exits with 1.</summary>
internal sealed class FenceAgent
{
    public const string Name = "fence_clusterras";

    private const string CommandLine = "/proc/self/cmdline";
    private const string Advice = "check rasctl status";
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MasterAnswersWithin = TimeSpan.FromSeconds(6);

    private readonly Surroundings surroundings;
    private readonly AskPlan plan;
    private readonly Fabric.Topology topology;
    private readonly TimeSpan timeout;
    private readonly TimeSpan maxAge;
    private readonly long startedAt;
    private readonly bool isVerbose;

    private FenceAgent(FenceParameters parameters, Surroundings surroundings)
    {
        this.surroundings = surroundings;
        timeout = parameters.Seconds("timeout");
        maxAge = parameters.Seconds("max_age");
        startedAt = surroundings.Clock.GetTimestamp();
        isVerbose = parameters.IsOn("verbose");
        var (asking, root) = (new AskingOptions(), new RootCommand());
        asking.AddTo(root);
        string[] shared = ["topology", "credentials"];
        var parsed = root.Parse([
            .. shared.Where(name => parameters[name].Length > 0).Select(name => $"--{name}={parameters[name]}"),
        ]);
        topology = TopologyLoader.LoadToAsk(
            asking.TopologyPath(parsed, surroundings),
            "name it with the topology parameter"
        );
        plan = asking.Plan(parsed, surroundings);
        if (
            !parameters.IsOn("insecure")
            && plan.Credentials is null
            && plan.Endpoints.Any(endpoint => !endpoint.Address.IsLoopback)
        )
        {
            throw RefusedException.Usage(
                "without TLS the cluster's answer could be forged; set credentials, or insecure=1 on a trusted network"
            );
        }
    }

    // The runtime's own argv[0] has symbolic links resolved.
    public static bool IsProgramName =>
        File.Exists(CommandLine) && Path.GetFileName(File.ReadAllText(CommandLine).Split('\0')[0]) == Name;

    public static async Task<int> RunAsync(
        string[] args,
        TextReader input,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        if (args is ["-V" or "--version"])
        {
            return await Rasctl.RunAsync(["--version"], surroundings, stop);
        }

        try
        {
            // Only by itself: exit code 0 for a request that names a node would mean "fenced".
            var answer = args is ["-h" or "--help"]
                ? FenceParameters.Help
                : await AnswerAsync(
                    args.Length == 0 ? FenceParameters.FromLines(input) : FenceParameters.FromArguments(args),
                    surroundings,
                    stop
                );
            await surroundings.Out.WriteLineAsync(answer, CancellationToken.None);
            return ExitCode.Done;
        }
        catch (Exception error) when (error is RefusedException || stop.IsCancellationRequested)
        {
            await surroundings.Error.WriteLineAsync(
                $"{Name}: {(stop.IsCancellationRequested ? "interrupted" : error.Message)}",
                CancellationToken.None
            );
            return ExitCode.Refused;
        }
    }

    private static Task<string> AnswerAsync(
        FenceParameters parameters,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var action = parameters.Action();
        if (action == "metadata")
        {
            return Task.FromResult(FenceParameters.Metadata());
        }

        var agent = new FenceAgent(parameters, surroundings);
        return action switch
        {
            "validate-all" => Task.FromResult("The parameters are valid"),
            "list" => agent.ListAsync(stop),
            "monitor" => agent.MonitorAsync(stop),
            _ => agent.OffAsync(parameters[parameters["plug"].Length > 0 ? "plug" : "nodename"], stop),
        };
    }

    // The local topology file may be older than the agents, which need TLS.
    private async Task<bool> HasAgentsAsync(CancellationToken stop)
    {
        var hasPort = topology.Tuning[Fabric.ClusterOption.AgentPort] != 0;
        if (hasPort || plan.Credentials is null)
        {
            return hasPort;
        }

        try
        {
            using var asked = await ConnectAsync(stop);
            return asked.Status.Agents is not null;
        }
        catch (RefusedException)
        {
            return false;
        }
    }

    private async Task<string> ListAsync(CancellationToken stop)
    {
        var names = topology.Nodes.Select(node => node.Name);
        if (await HasAgentsAsync(stop))
        {
            using var asked = await ConnectAsync(stop);
            var agents = await asked.ListNodesAsync(new() { Role = NodeRole.Agent }, int.MaxValue, stop);
            names = names.Concat(agents.Nodes.Select(node => node.Name));
        }

        return string.Join('\n', names.Select(name => $"{name},"));
    }

    // It needs no master: an election must not make Pacemaker stop the device just before it is used.
    private async Task<string> MonitorAsync(CancellationToken stop)
    {
        using var asked = await ConnectAsync(stop);
        return $"{asked.Title} answers";
    }

    private async Task<string> OffAsync(string target, CancellationToken stop)
    {
        var node = await NodeOfAsync(target, stop)
            ?? throw RefusedException.Usage(
                $"plug must be one node of the topology, not \"{Printable.Of(target)}\"; see the list action, and map other names with pcmk_host_map"
            );
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        var last = "no node answered";
        try
        {
            while (true)
            {
                var (isFenced, reason) = await JudgeAsync(node, limit.Token);
                if (isFenced)
                {
                    return $"{node} is down: {Printable.Of(reason)}";
                }

                if (isVerbose && reason != last)
                {
                    await surroundings.Error.WriteLineAsync(
                        $"{Name}: waiting for {node}: {Printable.Of(reason)}",
                        CancellationToken.None
                    );
                }

                last = reason;
                await Task.Delay(Interval, limit.Token);
            }
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            throw RefusedException.No(
                $"{node} is not proven down after {timeout.TotalSeconds} s: {Printable.Of(last)}"
            );
        }
    }

    // A qualified name must match in full: n3.other.example is another machine than n3, and so is a list that starts with n3.
    private async Task<string?> NodeOfAsync(string target, CancellationToken stop)
    {
        var name = Fabric.HostName.Normalize(target);
        return name.Length > 0
            && topology.FindHost(target) is { } node
            && (
                !name.Contains('.', StringComparison.Ordinal)
                || node.Name == name
                || node.Dies.Any(die => die.Grpc.Host == name)
            )
                ? node.Name
            // Only the servers know the agents.
            : Fabric.DnsLabel.IsValid(name) && await HasAgentsAsync(stop) ? name
            : null;
    }

    private async Task<(bool, string)> JudgeAsync(string node, CancellationToken stop)
    {
        try
        {
            using var asked = await ConnectAsync(stop);
            var request = new ConfirmDeathRequest
            {
                NodeName = node,
                MaxAgeMs = (ulong)(maxAge + surroundings.Clock.GetElapsedTime(startedAt)).TotalMilliseconds,
            };
            var reply = await asked.ReadAsync(
                asked.Cluster.ConfirmDeathAsync,
                request,
                Advice,
                stop,
                MasterAnswersWithin
            );
            return (reply.Dead, reply.HasIncident ? $"{reply.Reason} (incident {reply.Incident})" : reply.Reason);
        }
        catch (RefusedException refused)
        {
            return (false, refused.Message.ReplaceLineEndings(""));
        }
    }

    private Task<ReachedNode> ConnectAsync(CancellationToken stop) =>
        Reach.AnyAsync(plan, surroundings with { Error = TextWriter.Null }, stop);
}
