using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology export</c>.</summary>
internal static class TopologyExportCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = TopologyArguments.File("FILE", "A topology file");
        var folder = new Option<string?>("--output-dir")
        {
            Description = "Write one NAME.sh per node to this directory",
            HelpName = "DIR",
        };
        var force = TopologyArguments.Force();
        var command = new Command("export", "Print the sentryctl commands that configure each node.")
        {
            file,
            folder,
            force,
        };
        command.SetAction(parsed =>
        {
            var path = parsed.GetValue(file)!;
            var topology = TopologyLoader.Load(path, surroundings);
            var nodes = asking.NodeName(parsed) is { } name
                ? [AskingOptions.Find(topology, path, name)]
                : topology.Nodes;
            var ordinary = nodes.Where(node => !node.Dies[0].HasEid).Select(node => node.Name).ToList();
            if (ordinary.Count > 0)
            {
                throw RefusedException.Usage(
                    $"{path} has no eids for {string.Join(", ", ordinary)}; sysSentry needs them. Add the eids, or export another node with --node."
                );
            }

            if (topology.Ub.Jetty is null)
            {
                surroundings.Note($"{path} has no jetty, so URMA commands are omitted.");
            }

            var mayReplace = parsed.GetValue(force);
            if (parsed.GetValue(folder) is { } target)
            {
                WriteFiles(topology, nodes, target, mayReplace, surroundings);
            }
            else
            {
                surroundings.Out.Write(string.Join('\n', nodes.Select(node => SettingsScript.Of(topology, node))));
            }

            return ExitCode.Done;
        });
        return command;
    }

    private static void WriteFiles(
        Topology topology,
        IReadOnlyList<TopologyNode> nodes,
        string target,
        bool mayReplace,
        Surroundings surroundings
    )
    {
        var files = nodes.Select(node => (Path: Path.Combine(target, node.Name + ".sh"), Node: node)).ToList();
        var there = files.Where(file => File.Exists(file.Path)).Select(file => file.Path).ToList();
        if (there.Count > 0 && !mayReplace)
        {
            throw RefusedException.Usage(
                $"nothing was written because these files exist: {string.Join(", ", there)}\n  replace them with --force"
            );
        }

        try
        {
            Directory.CreateDirectory(target);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw RefusedException.Usage($"{target} cannot be created: {failure.Message}");
        }

        foreach (var (path, node) in files)
        {
            OutputFile.Write(path, SettingsScript.Of(topology, node), mayReplace);
        }

        surroundings.Note($"wrote {files.Count} files to {target}");
    }
}
