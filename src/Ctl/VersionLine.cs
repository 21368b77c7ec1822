using System.CommandLine;
using System.CommandLine.Invocation;
using System.Reflection;
using ClusterRas.Ctl.Asking;

namespace ClusterRas.Ctl;

/// <summary>Answers <c>--version</c> and <c>rasctl version</c>.</summary>
internal sealed class VersionLine : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    private static string? Version =>
        typeof(VersionLine).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var command = new Command("version", "Print rasctl's version. rasctl nodes shows those of the nodes.");
        command.SetAction(parsed =>
            surroundings.Out.WriteLine(
                asking.IsJson(parsed) ? OneMemberJson.Of("version", Version).ToJson() : $"rasctl {Version}"
            )
        );
        return command;
    }

    public override int Invoke(ParseResult parseResult)
    {
        parseResult.InvocationConfiguration.Output.WriteLine($"rasctl {Version}");
        return ExitCode.Done;
    }
}
