using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterRas.Local;

namespace ClusterRas.Node;

/// <summary><c>rasd agent</c>, which is a program of its own: the server's code would double an agent's resident memory.</summary>
internal static class AgentProgram
{
    // It is also called rasd, so that the process keeps its name.
    private const string RelativePath = "../libexec/clusterras/agent/rasd";

    /// <summary>Replaces this process with the agent.</summary>
    /// <returns>The exit code, if that fails.</returns>
    public static int Run(string[] arguments)
    {
        var path = Path.GetFullPath(RelativePath, AppContext.BaseDirectory);
        var reason = ProcessImage.Replace(path, [Environment.ProcessPath, .. arguments]);
        System.Console.Error.WriteLine(
            $"rasd: cannot run the agent's program {path}: {reason}; install the whole package, or copy libexec/clusterras/agent with rasd"
        );
        return 2;
    }

    /// <summary>For the help. It runs only if "agent" is not the first argument.</summary>
    public static Command Describe()
    {
        var command = new Command("agent", NodeCommandLine.AgentDescription) { TreatUnmatchedTokensAsErrors = false };
        command.SetAction(parsed =>
        {
            foreach (var given in parsed.RootCommandResult.Children.OfType<OptionResult>().Where(one => !one.Implicit))
            {
                System.Console.Error.WriteLine(
                    $"rasd: {given.Option.Name} comes before \"agent\"; expected rasd agent [options]"
                );
            }

            return 2;
        });
        return command;
    }
}
