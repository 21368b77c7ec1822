using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Commands.Config;

/// <summary><c>rasctl config explain</c>.</summary>
internal static class ConfigExplainCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "An option or flag name. Default: list all options",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("explain", "Describe an option: its default, range and constraints.") { name };
        command.SetAction(parsed =>
        {
            IReadOnlyList<Explanation> found = parsed.GetValue(name) is { } one ? [Find(one)] : Explanation.All;
            if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(new OptionListJson(found.Select(OptionJson.Of)).ToJson());
            }
            else if (found.Count == 1)
            {
                ExplanationText.Write(Page.On(surroundings), found[0]);
            }
            else
            {
                ExplanationText.WriteAll(Page.On(surroundings), found);
            }

            return ExitCode.Done;
        });
        return command;
    }

    private static Explanation Find(string name)
    {
        if (Explanation.Find(name) is { } found)
        {
            return found;
        }

        var guess = Spelling.Closest(name, Explanation.All.Select(one => one.Name));
        throw RefusedException.Usage(
            $"there is no option {Spelling.Shown(name)}; "
                + (guess is null ? "list the options with rasctl config explain" : $"did you mean \"{guess}\"?")
        );
    }
}
