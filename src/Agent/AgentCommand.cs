using System.CommandLine;
using ClusterRas.Local;

namespace ClusterRas.Agent;

/// <summary><c>rasd agent</c>.</summary>
internal static class AgentCommand
{
    public static Command Create()
    {
        var command = new Command("agent", NodeCommandLine.AgentDescription);
        var commandLine = new NodeCommandLine(command, isAgent: true);
        var check = new Option<bool>("--check") { Description = "Check the options, and exit." };
        command.Add(check);
        command.SetAction(async parsed =>
        {
            List<string> problems = [];
            if (AgentOptions.Read(commandLine.Read(parsed), problems) is { } options)
            {
                return parsed.GetValue(check) ? 0 : await AgentDaemon.RunAsync(options);
            }

            foreach (var problem in problems)
            {
                await System.Console.Error.WriteLineAsync($"rasd: {problem}");
            }

            return 2;
        });
        return command;
    }
}
