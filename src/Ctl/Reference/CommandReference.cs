using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;

namespace ClusterRas.Ctl.Reference;

/// <summary>One command's documentation, independent of the output format.</summary>
internal sealed class CommandReference(Command command)
{
    public string Name { get; } = HelpPage.FullName(command);

    public string Description => command.Description ?? "";

    /// <summary>The name with its arguments and required options.</summary>
    public string Synopsis =>
        string.Join(
            ' ',
            command
                .Arguments.Select(Syntax)
                .Concat(command.Options.Where(option => option.Required).Select(Syntax))
                .Prepend(Name)
        );

    public IEnumerable<(string Syntax, string Description)> Parameters =>
        command
            .Arguments.Select(argument => (argument.Name, Describe(argument)))
            .Concat(
                command
                    .Options.Where(option => option is not (HelpOption or { Hidden: true }))
                    .Select(option => (Syntax(option), option.Description ?? ""))
            );

    public IEnumerable<(string Line, string Says)> Examples => HelpPage.OwnExamples(command);

    public string Notes => HelpPage.Of(command).Notes;

    /// <summary>Every runnable command below <paramref name="parent"/>, in help order.</summary>
    public static IEnumerable<CommandReference> Below(Command parent) =>
        parent
            .Subcommands.Where(child => !child.Hidden)
            .SelectMany(child => child.Action is null ? Below(child) : Below(child).Prepend(new(child)));

    private static string Describe(Argument argument)
    {
        var text = argument.Description ?? "";
        var choices = argument.GetCompletions(CompletionContext.Empty).Select(item => item.Label).ToList();
        return choices.TrueForAll(text.Contains) ? text : $"{text}: {string.Join(", ", choices)}";
    }

    private static string Syntax(Argument argument)
    {
        var name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string Syntax(Option option) =>
        string.Join(
            ", ",
            option.Aliases.Prepend(option.Name).OrderBy(name => name.StartsWith("--", StringComparison.Ordinal))
        ) + (option.Arity.MinimumNumberOfValues > 0 ? $" {option.HelpName ?? "VALUE"}" : "");
}
