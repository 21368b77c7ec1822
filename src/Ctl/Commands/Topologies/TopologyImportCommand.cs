using System.CommandLine;
using System.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology import</c>.</summary>
internal static class TopologyImportCommand
{
    public static Command Create(Surroundings surroundings)
    {
        var files = new Argument<string[]>("FILE")
        {
            Description = "Shell scripts with sentryctl commands, per node or for all; never executed",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var root = new Option<string?>("--root")
        {
            Description = "A copy of a node's /proc/sentry_*, or one subdirectory per node",
            HelpName = "DIR",
        };
        var values = ValueOptions();
        var cluster = TopologyArguments.Cluster();
        var names = new Option<string?>("--names")
        {
            Description = "Comma-separated node names, in input order",
            HelpName = "NAMES",
        };
        var control = TopologyArguments.Control();
        var grpc = TopologyArguments.Grpc();
        var limit = TopologyArguments.Limit();
        var output = TopologyArguments.Output();
        var force = TopologyArguments.Force();
        var command = new Command("import", "Create a topology from sysSentry settings.")
        {
            files,
            root,
            cluster,
            names,
            control,
            grpc,
            limit,
            output,
            force,
        };
        foreach (var (_, option) in values)
        {
            command.Add(option);
        }

        command.Validators.Add(result =>
        {
            var ways = new[]
            {
                result.GetValue(files) is { Length: > 0 },
                result.GetValue(root) is not null,
                values.Any(value => result.GetValue(value.Option) is not null),
            };
            if (ways.Count(way => way) != 1)
            {
                result.AddError(
                    "give either FILE..., or --root DIR, or the values of one node (--server-eid TEXT ...)."
                );
            }
        });
        command.SetAction(parsed =>
        {
            var options = new SettingsTopologyOptions
            {
                Names = [.. TopologyArguments.Names("--names", parsed.GetValue(names)).Select(name => name.Value)],
                Control = TopologyArguments.Names("--control", parsed.GetValue(control)),
                GrpcPattern = TopologyArguments.Located("--grpc", parsed.GetValue(grpc)),
            };
            var nodeCountMax = TopologyArguments.LimitOf(parsed, limit);
            var name = parsed.GetValue(cluster);
            var given = values
                .Select(value => (value.Setting, Option: value.Option.Name, Text: parsed.GetValue(value.Option)))
                .ToList();
            var reading =
                parsed.GetValue(root) is { } folder ? ReadTree(folder, options, name, nodeCountMax)
                : given.Exists(value => value.Text is not null) ? ReadValues(given, options, name, nodeCountMax)
                : ReadFiles(parsed.GetValue(files)!, options, name, nodeCountMax);
            return TopologyOutput.Write(reading, parsed.GetValue(output), parsed.GetValue(force), surroundings);
        });
        return command;
    }

    // Named as sysSentry's own options are, but for the dashes, which are this tool's.
    private static List<(string Setting, Option<string?> Option)> ValueOptions() =>
        [
            ("server_eid", Value("--server-eid", "One node's server_eid, as given to sentryctl")),
            ("server_cna", Value("--server-cna", "The same node's server_cna")),
            ("eid", Value("--eid", "The same node's own eids; default: the first of each list")),
            ("cna", Value("--cna", "The same node's own CNA")),
            ("client_jetty_id", Value("--jetty", "The same node's client_jetty_id")),
        ];

    private static Option<string?> Value(string name, string description) =>
        new(name) { Description = description, HelpName = "TEXT" };

    private static TopologyReading ReadFiles(
        string[] paths,
        SettingsTopologyOptions options,
        string? cluster,
        int? nodeCountMax
    )
    {
        var unreadable = new List<TopologyProblem>();
        var scripts = new List<SourceText>();
        foreach (var path in paths)
        {
            if (TopologyLoader.TryReadBytes(path, out var bytes, out var problem))
            {
                scripts.Add(SourceText.Decode(path, bytes));
            }
            else
            {
                unreadable.Add(problem);
            }
        }

        return unreadable.Count > 0
            ? new TopologyReading.Refused([.. unreadable])
            : TopologyLoader.ReadScripts(scripts, options, cluster, nodeCountMax);
    }

    private static TopologyReading ReadTree(
        string folder,
        SettingsTopologyOptions options,
        string? cluster,
        int? nodeCountMax
    )
    {
        var problems = new ProblemList();
        var nodes = ProcTree.Read(folder, problems);
        return TopologyLoader.Build(
            nodes,
            options with
            {
                Cluster = cluster ?? options.Cluster,
            },
            problems,
            nodeCountMax
        );
    }

    private static TopologyReading ReadValues(
        List<(string Setting, string Option, string? Text)> given,
        SettingsTopologyOptions options,
        string? cluster,
        int? nodeCountMax
    )
    {
        var problems = new ProblemList();
        var node = new NodeSettings(options.Names.Count > 0 ? options.Names[0] : null, default);
        var files = new SettingFiles(node, problems);
        foreach (var (setting, option, text) in given.Where(value => value.Text is not null))
        {
            // Problems stand at the option that was typed: --jetty, and not the driver's name for it.
            files.TakeOption(setting, new SourceText(option, Encoding.UTF8.GetBytes(text!)));
        }

        return TopologyLoader.Build(
            [node],
            options with
            {
                Cluster = cluster ?? options.Cluster,
            },
            problems,
            nodeCountMax
        );
    }
}
