using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology get</c>.</summary>
internal static class TopologyGetCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var output = TopologyArguments.Output();
        var force = TopologyArguments.Force();
        var command = new Command("get", "Print the running cluster's topology.") { output, force };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var live = await LiveTopology.OfAsync(asked, stop);
                var (topology, version, _) = live;
                var text = TopologyFile.WriteShort(topology);
                if (parsed.GetValue(output) is { } path and not "-")
                {
                    OutputFile.Write(path, text, parsed.GetValue(force));
                    TopologyBase.Record(path, [topology.Digest.ToString()], live.Removed);
                    surroundings.Note($"wrote {path}: version {version}, {topology}");
                }
                else
                {
                    await surroundings.Out.WriteAsync(text, CancellationToken.None);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }
}
