using System.CommandLine;
using System.CommandLine.Parsing;

namespace ClusterRas.Node.AgentMode;

/// <summary><c>rasd agent</c>.</summary>
internal static class AgentCommand
{
    public static Command Create()
    {
        var command = new Command(
            "agent",
            "Run as an agent: report to the cluster's servers, without a ledger or a vote."
        );
        var commandLine = new NodeCommandLine(command, isAgent: true);
        var check = new Option<bool>("--check") { Description = "Check the options, and exit." };
        command.Add(check);
        command.SetAction(async parsed =>
        {
            var problems = parsed
                .RootCommandResult.Children.OfType<OptionResult>()
                .Where(given => !given.Implicit)
                .Select(given => $"{given.Option.Name} comes before \"agent\"; expected rasd agent [options]")
                .ToList();
            if (problems.Count == 0 && AgentOptions.Read(commandLine.Read(parsed), problems) is { } options)
            {
                return parsed.GetValue(check) ? 0 : await AgentDaemon.RunAsync(options).ConfigureAwait(false);
            }

            foreach (var problem in problems)
            {
                await System.Console.Error.WriteLineAsync($"rasd: {problem}").ConfigureAwait(false);
            }

            return 2;
        });
        return command;
    }
}
