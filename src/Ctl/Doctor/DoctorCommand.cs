using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Doctor;

/// <summary><c>rasctl doctor</c>.</summary>
internal sealed class DoctorCommand(AskingOptions asking, Surroundings surroundings)
{
    public static readonly ((string Line, string Says)[] Examples, string Notes) Help = (
        [
            ("rasctl doctor", "this machine, as root; needs no rasd"),
            ("rasctl doctor --probe", "also write a test file to the dump target"),
            ("rasctl doctor --fix --local /var/crash", "show how to set it up; --apply does it"),
            ("rasctl doctor --cluster", "every node"),
            ("rasctl doctor --node n03 --all", "one node, with the checks that pass"),
            ("rasctl doctor --root copy/ --json", "a copy of /etc, /proc and /sys"),
        ],
        """
        Exit codes: 0 ready; 1 warnings; 2 a check failed; 3 nothing failed, but a result is unknown,
        a node does not answer or the command line is invalid. On this machine, --timeout defaults to 15s.
        With --fix: 0 shown or applied; 2 refused or failed. It never reboots.
        """
    );

    private readonly FixOptions _fix = new();
    private readonly Option<bool> _cluster = new("--cluster") { Description = "Check every node, through its rasd" };
    private readonly Option<string?> _root = new("--root")
    {
        Description = "Read this directory tree instead of the running system",
        HelpName = "DIR",
    };
    private readonly Option<bool> _probe = new("--probe")
    {
        Description = "Mount an NFS target, and create and remove a file on the dump target",
    };
    private readonly Option<bool> _all = new("--all") { Description = "Also list checks that pass or do not apply" };
    private readonly Option<string[]> _skip = new("--skip")
    {
        Description = "Leave out these checks, such as KD29,KD34",
        HelpName = "IDS",
    };
    private readonly Option<string> _profile = new("--profile")
    {
        Description = "The sysctl profile to expect. Default: the installed one, or production",
    };

    public Command Create()
    {
        _profile.AcceptOnlyFromAmong([.. SysctlProfile.Names]);
        var command = new Command("doctor", "Check whether a crash would be reported and captured.")
        {
            _cluster,
            _root,
            _probe,
            _all,
            _skip,
            _profile,
            ProfileCommand.Create(asking, surroundings),
            SelfTestCommand.Create(asking, surroundings),
        };
        Array.ForEach(_fix.All, command.Add);
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>The full path of a --root option.</summary>
    public static string RootOf(string? directory) =>
        directory is null ? "/"
        : Directory.Exists(directory) ? Path.GetFullPath(directory)
        : throw RefusedException.Usage($"--root: \"{Printable.Of(directory)}\" is not a directory.");

    /// <summary>A subcommand that ignored "doctor --root DIR" or --node would act on the wrong machine.</summary>
    public static void RefuseOwnOptions(ParseResult parsed, string usage)
    {
        var misplaced = ((CommandResult)parsed.CommandResult.Parent!)
            .Children.Concat([parsed.GetResult("--node"), parsed.GetResult("--address")])
            .OfType<OptionResult>()
            .FirstOrDefault(option => option is { Implicit: false, Option.Name: not "--json" });
        if (misplaced is not null)
        {
            throw RefusedException.Usage($"{misplaced.Option.Name} does not apply here.\n  usage: {usage}");
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var skip = (parsed.GetValue(_skip) ?? [])
            .SelectMany(ids =>
                ids.ToUpperInvariant()
                    .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            )
            .ToHashSet();
        if (skip.Except(CheckCatalog.Ids).FirstOrDefault() is { } unknown)
        {
            throw RefusedException.Usage(
                $"--skip: no check has the id \"{Printable.Of(unknown)}\"; rasctl doctor --all lists them."
            );
        }

        if (_fix.IsGiven(parsed))
        {
            string[] others = [_cluster.Name, "--node", "--address", _probe.Name, _all.Name];
            return Array.Find(others, option => Has(parsed, option)) is { } other
                ? throw RefusedException.Usage(
                    $"--fix changes only this machine or --root; it cannot be combined with {other}."
                )
                : _fix.Run(
                    parsed,
                    parsed.GetValue(_root),
                    parsed.GetValue(_profile),
                    skip,
                    surroundings.Out,
                    asking.IsJson(parsed)
                );
        }

        var reports =
            parsed.GetValue(_cluster) || Has(parsed, "--node") || Has(parsed, "--address")
                ? await AskAsync(parsed, skip, stop)
                : [await CheckHereAsync(parsed, skip, stop)];
        if (asking.IsJson(parsed))
        {
            await surroundings.Out.WriteLineAsync(ReadinessJson.Of(reports).ToJson(), CancellationToken.None);
        }
        else
        {
            DoctorText.Write(Page.On(surroundings), reports, parsed.GetValue(_all));
        }

        return (int)(
            CheckStatuses.Worst(reports.Select(report => report.Status)) switch
            {
                CheckStatus.Fail => HealthLevel.Critical,
                CheckStatus.Unknown => HealthLevel.Unknown,
                CheckStatus.Warn => HealthLevel.Warning,
                _ => HealthLevel.Ok,
            }
        );
    }

    private async Task<NodeReport> CheckHereAsync(ParseResult parsed, HashSet<string> skip, CancellationToken stop)
    {
        var root = parsed.GetValue(_root);
        if (root is not null && parsed.GetValue(_probe))
        {
            throw RefusedException.Usage("--probe needs the running system; it cannot be combined with --root.");
        }

        if (Has(parsed, "--topology") || Has(parsed, "--credentials"))
        {
            surroundings.Note("checking local files only; add --cluster or --node to ask the cluster");
        }

        var limit = Has(parsed, "--timeout") ? asking.Within(parsed) : DoctorOptions.DefaultTimeout;
        try
        {
            var options = new DoctorOptions
            {
                Root = root is null ? "/" : await Task.Run(() => RootOf(root), stop).WaitAsync(limit, stop),
                IsLive = root is null,
                Probe = parsed.GetValue(_probe),
                Profile = parsed.GetValue(_profile),
                Skip = skip,
                Timeout = limit,
            };
            return new(root ?? surroundings.HostName, await new DoctorRunner().RunAsync(options, stop));
        }
        catch (TimeoutException)
        {
            return new(root!, [], "the directory does not respond");
        }
    }

    private async Task<NodeReport[]> AskAsync(ParseResult parsed, HashSet<string> skip, CancellationToken stop)
    {
        if (Has(parsed, _root.Name) || Has(parsed, _probe.Name) || Has(parsed, _profile.Name))
        {
            throw RefusedException.Usage(
                "--root, --probe and --profile apply to this machine; they cannot be combined with --cluster, --node or --address."
            );
        }

        var isCluster = parsed.GetValue(_cluster);
        var plan = asking.Plan(parsed, surroundings, mayNameAgent: !isCluster);
        var first = plan.Endpoints[0];
        var target = plan.IsOneNode ? first.NodeName : asking.NodeName(parsed);
        if (plan is { Credentials.Node: { } own, Topology.Path: var path } && own != first.NodeName)
        {
            // A node's certificate logs in only to its own rasd, which can ask the others.
            var self = AskingOptions.Find(TopologyLoader.LoadToAsk(path, "name it with --topology FILE"), path, own);
            plan = plan with { Endpoints = [.. self.Dies.Select(die => new NodeEndpoint(own, die.Grpc))] };
        }

        try
        {
            using var node = await Reach.AnyAsync(plan, surroundings, stop);
            var request = new CheckClusterRequest { Node = isCluster ? "" : target ?? node.Status.NodeName };
            var answer = await node.ReadAsync(
                node.Readiness.CheckClusterAsync,
                request,
                "check its state and version with rasctl status",
                stop,
                DoctorOptions.DefaultTimeout
            );
            return
            [
                .. answer.Nodes.Select(one => new NodeReport(one.Node, [.. one.Checks.Select(Convert)], one.Error)
                {
                    Agents = one.Agents is { } group ? new((int)group.Count, group.Hosts, (int)group.AgeSeconds) : null,
                }),
            ];
        }
        catch (RefusedException failure)
        {
            var lines = string.Join("; ", failure.Message.Split('\n', StringSplitOptions.TrimEntries));
            return
            [
                new(
                    isCluster ? "cluster" : target ?? first.ToString(),
                    [],
                    lines.Replace(":; ", ": ", StringComparison.Ordinal)
                ),
            ];
        }

        CheckResult Convert(ReadinessCheck check) =>
            skip.Contains(check.Id)
                ? new(check.Id, check.Title, CheckStatus.Skip, "skipped by --skip", "")
                : new(check.Id, check.Title, CheckStatuses.Parse(check.Status), check.Seen, check.Fix);
    }

    private static bool Has(ParseResult parsed, string option) =>
        parsed.GetResult(option) is OptionResult { Implicit: false };
}
