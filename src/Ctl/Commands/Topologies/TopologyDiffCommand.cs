using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology diff</c>.</summary>
internal static class TopologyDiffCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var before = TopologyArguments.File("A", "The old topology file");
        var after = TopologyArguments.File("B", "The new topology file");
        var command = new Command("diff", "Compare two topologies and show the affected links.") { before, after };
        command.SetAction(parsed =>
        {
            var old = TopologyLoader.Load(parsed.GetValue(before)!, surroundings);
            var next = TopologyLoader.Load(parsed.GetValue(after)!, surroundings);
            var diff = TopologyDiff.Between(old, next);
            if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(DiffJson.Of(old, next, diff).ToJson());
            }
            else
            {
                DiffText.Write(Page.On(surroundings), old, next, diff);
            }

            return diff.IsEmpty ? ExitCode.Done : ExitCode.Refused;
        });
        return command;
    }
}
