using System.CommandLine;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Commands.Config;

/// <summary><c>rasctl config schema</c>.</summary>
internal static class ConfigSchemaCommand
{
    public static Command Create(Surroundings surroundings)
    {
        var file = new Argument<string>("FILE") { Description = "The file type" };
        file.AcceptOnlyFromAmong("topology", "rasd", "agent", "notifications");
        var command = new Command("schema", "Print the JSON schema of a configuration file.") { file };
        command.SetAction(parsed =>
        {
            surroundings.Out.Write(
                parsed.GetValue(file) switch
                {
                    "rasd" => Schemas.OfNode(),
                    "agent" => Schemas.OfAgent(),
                    "notifications" => Schemas.OfNotifications(),
                    _ => Schemas.Topology(),
                }
            );
            return ExitCode.Done;
        });
        return command;
    }
}
