using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Probing;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology probe</c>.</summary>
internal static class TopologyProbeCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "A topology file. Default: as for --topology",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("probe", "Check every node and link against a topology.") { file };
        command.SetAction(
            async (parsed, stop) =>
            {
                var path = parsed.GetValue(file) ?? asking.TopologyPath(parsed, surroundings);
                var topology = TopologyLoader.Load(path, surroundings);
                var probe = await Probe.RunAsync(
                    topology,
                    path,
                    asking.Within(parsed),
                    asking.Credentials(parsed, surroundings, topology.Cluster),
                    stop
                );
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(ProbeJson.Of(probe).ToJson(), CancellationToken.None);
                }
                else
                {
                    ProbeText.Write(Page.On(surroundings), probe);
                }

                return probe.IsAsPlanned ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }
}
