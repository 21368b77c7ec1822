using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Pictures;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology show</c>.</summary>
internal static class TopologyShowCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = TopologyArguments.File("FILE", "A topology file");
        var svg = new Option<string?>("--svg")
        {
            Description = "Write an SVG diagram to this file (- for standard output)",
            HelpName = "FILE",
        };
        var force = TopologyArguments.Force();
        var command = new Command("show", "Show a topology's nodes and links.") { file, svg, force };
        command.SetAction(parsed =>
        {
            var topology = TopologyLoader.Load(parsed.GetValue(file)!, surroundings);
            if (parsed.GetValue(svg) is { } target)
            {
                var picture = TopologyDiagram.Of(topology);
                if (target == "-")
                {
                    surroundings.Out.Write(picture);
                }
                else
                {
                    OutputFile.Write(target, picture, parsed.GetValue(force));
                }
            }
            else if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(TopologyJson.Of(topology).ToJson());
            }
            else
            {
                TopologyText.Write(Page.On(surroundings), topology);
            }

            return ExitCode.Done;
        });
        return command;
    }
}
