using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands.Topologies;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Commands.Config;

/// <summary><c>rasctl config check</c>.</summary>
internal static class ConfigCheckCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var files = TopologyArguments.Files("Topology, node (rasd.json), notification, rule and scheduler files");
        var limit = TopologyArguments.Limit();
        var command = new Command("check", "Validate configuration files and check them against each other.")
        {
            files,
            limit,
        };
        command.SetAction(parsed =>
        {
            var read = NodeFiles.Read(parsed.GetValue(files)!, TopologyArguments.LimitOf(parsed, limit));
            if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(ConfigCheckJson.Of(read).ToJson());
            }
            else
            {
                ConfigText.Write(Page.On(surroundings), read);
            }

            return ExitCode.Of(read.Max(file => file.Worst));
        });
        return command;
    }
}
