using System.CommandLine;
using System.CommandLine.Completions;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.TopologyFiles;

namespace ClusterRas.Ctl.Reference;

/// <summary><c>rasctl completion SHELL</c>, and the hidden command that its scripts call.</summary>
/// <remarks>System.CommandLine's [suggest] cannot ask for file names, and offers only True and False after a flag.</remarks>
internal static class CompletionCommand
{
    private const string Files = ":files";

    private const string Bash = """
        # bash completion for rasctl
        _rasctl() {
            local word words=()
            # Bash splits --option=value into three words.
            for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                [[ $word == = ]] || words+=("$word")
            done
            mapfile -t COMPREPLY < <("$1" __complete -- "${words[@]}" "$2" 2>/dev/null)
            if [[ ${COMPREPLY[0]-} == :files ]]; then
                COMPREPLY=()
                compopt -o default
            fi
        }
        complete -F _rasctl rasctl
        """;

    private const string Zsh = """
        #compdef rasctl
        _rasctl() {
            local -a found before
            before=("${(@Q)words[2,CURRENT-1]}")
            compset -P 1 '--*=' && before+=("${IPREFIX%=}")
            found=(${(f)"$("$words[1]" __complete -- "${before[@]}" "$PREFIX" 2>/dev/null)"})
            if [[ $found[1] == :files ]]; then _files; else compadd -a found; fi
        }
        if [[ $funcstack[1] == _rasctl ]]; then _rasctl "$@"; else compdef _rasctl rasctl; fi
        """;

    private const string Fish = """
        # fish completion for rasctl
        function __rasctl_complete
            set -l words (commandline -opc)
            set -l current (commandline -ct)
            set -l found ($words[1] __complete -- $words[2..] "$current" 2>/dev/null)
            if test "$found" = :files
                __fish_complete_path "$current"
            else
                string join \n -- $found
            end
        end
        complete -c rasctl -f -a '(__rasctl_complete)'
        """;

    public static Command Create(Surroundings surroundings)
    {
        var shell = new Argument<string>("SHELL") { HelpName = "SHELL", Description = "bash, zsh or fish" };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        var command = new Command("completion", "Print a shell completion script.") { shell };
        command.SetAction(parsed =>
            surroundings.Out.WriteLine(
                parsed.GetValue(shell) switch
                {
                    "bash" => Bash,
                    "zsh" => Zsh,
                    _ => Fish,
                }
            )
        );
        return command;
    }

    /// <summary>Prints the candidates for the last word, one per line. It contacts no node.</summary>
    public static Command CreateCallback(AskingOptions asking, Surroundings surroundings)
    {
        var line = new Argument<string[]>("WORD") { Arity = ArgumentArity.OneOrMore };
        var command = new Command("__complete") { line };
        command.Hidden = true;
        command.SetAction(parsed =>
        {
            var words = parsed.GetRequiredValue(line);
            var before = CommandLineCheck.Parse(parsed.RootCommandResult.Command, words[..^1]);
            foreach (var candidate in Candidates(before, words, () => Nodes(asking, before, surroundings)).Distinct())
            {
                if (candidate == Files || candidate.StartsWith(words[^1], StringComparison.Ordinal))
                {
                    surroundings.Out.WriteLine(candidate);
                }
            }
        });
        return command;
    }

    private static IEnumerable<string> Candidates(ParseResult before, string[] words, Func<IEnumerable<string>> nodes)
    {
        var command = before.CommandResult.Command;
        var options = command
            .Options.Concat(before.RootCommandResult.Command.Options.Where(option => option.Recursive))
            .ToList();
        if (
            words is [.., var previous, _]
            && options.Find(option => option.Name == previous || option.Aliases.Contains(previous))
                is { Arity.MinimumNumberOfValues: > 0 } pending
        )
        {
            return Values(pending, pending.Name is "--node" or "--victim" ? "NODE" : pending.HelpName);
        }

        if (words[^1].StartsWith('-'))
        {
            return options.Where(option => !option.Hidden).Select(option => option.Name);
        }

        var next = command.Arguments.FirstOrDefault(argument =>
            (before.GetResult(argument)?.Tokens.Count ?? 0) < argument.Arity.MaximumNumberOfValues
        );
        var children = command.Subcommands.Where(child => !child.Hidden).Select(child => child.Name);
        return next is null ? children : children.Concat(Values(next, next.Name));

        IEnumerable<string> Values(Symbol symbol, string? placeholder) =>
            placeholder switch
            {
                "NODE" or "NODES" or "VICTIM" or "HOSTLIST" => nodes(),
                "ID" or "N" or "HEX" or "SUBJECT" or "NAME" or "SPAN" or "TEXT" or "TIME" or "LABEL" or "KEY[=VALUE]" =>
                    [],
                _ => symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label).DefaultIfEmpty(Files),
            };
    }

    private static IEnumerable<string> Nodes(AskingOptions asking, ParseResult parsed, Surroundings surroundings)
    {
        try
        {
            return TopologyLoader
                .LoadToAsk(asking.TopologyPath(parsed, surroundings), "")
                .Nodes.Select(node => node.Name);
        }
        catch (Exception error) when (error is RefusedException or InvalidOperationException)
        {
            // No readable topology, or a half-typed --topology.
            return [];
        }
    }
}
