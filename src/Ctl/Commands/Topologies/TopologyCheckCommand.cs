using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology check</c>.</summary>
internal static class TopologyCheckCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var files = TopologyArguments.Files("Topology files, or the sentryctl scripts of one cluster");
        var limit = TopologyArguments.Limit();
        var command = new Command("check", "Validate topology files.") { files, limit };
        command.SetAction(parsed =>
        {
            var topologies = TopologyLoader.Read(parsed.GetValue(files)!, TopologyArguments.LimitOf(parsed, limit));
            if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(TopologyCheckJson.Of(topologies).ToJson());
            }
            else
            {
                ProblemText.Write(Page.On(surroundings), topologies);
            }

            return ExitCode.Of(topologies.Max(topology => ProblemText.WorstOf(topology.Reading)));
        });
        return command;
    }
}
