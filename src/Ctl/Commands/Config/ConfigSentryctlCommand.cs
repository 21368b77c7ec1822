using System.CommandLine;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Sentry.Stock;

namespace ClusterRas.Ctl.Commands.Config;

/// <summary><c>rasctl config sentryctl</c>.</summary>
internal static class ConfigSentryctlCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var lines = new Argument<string[]>("FILE|LINE")
        {
            Description = "Files of sentryctl lines, or one quoted line",
            Arity = ArgumentArity.OneOrMore,
        };
        var strict = new Option<bool>("--strict-compat")
        {
            Description = "Base the exit code on sysSentry's rules only",
        };
        var command = new Command(
            "sentryctl",
            "Check \"sentryctl set\" lines against sysSentry's rules and the topology rules."
        )
        {
            lines,
            strict,
        };
        command.SetAction(parsed =>
        {
            var problems = new ProblemList();
            var judged = CommandChecker.Judge(
                [.. parsed.GetValue(lines)!.Select(Read)],
                () => new StockMachine(),
                problems
            );
            if (judged.IsEmpty)
            {
                throw RefusedException.Usage(string.Join("\n  ", problems.InOrderOfText()));
            }

            if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(new JudgedListJson(judged.Select(JudgedJson.Of)).ToJson());
            }
            else
            {
                JudgedText.Write(Page.On(surroundings), judged);
            }

            var isRefused = judged.Any(one => parsed.GetValue(strict) ? !one.Theirs.IsTaken : !one.IsTakenHere);
            return isRefused ? ExitCode.Refused : ExitCode.Done;
        });
        return command;
    }

    // A line has blanks and says what it is; everything else is a file's name.
    private static (SourceText Text, string? Node) Read(string fileOrLine)
    {
        if (fileOrLine.Contains("sentryctl ", StringComparison.Ordinal) && !File.Exists(fileOrLine))
        {
            return (new SourceText("line", Encoding.UTF8.GetBytes(fileOrLine)), null);
        }

        return TopologyLoader.TryReadBytes(fileOrLine, out var bytes, out var problem)
            ? (new SourceText(fileOrLine, bytes), TopologyLoader.NodeNameOf(fileOrLine))
            : throw RefusedException.Usage(problem.ToString());
    }
}
