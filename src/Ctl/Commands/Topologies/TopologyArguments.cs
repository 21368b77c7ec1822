using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary>What several commands of <c>rasctl topology</c> take.</summary>
internal static class TopologyArguments
{
    public static Argument<string[]> Files(string description) =>
        new("FILE") { Description = description, Arity = ArgumentArity.OneOrMore };

    public static Argument<string> File(string name, string description) => new(name) { Description = description };

    public static Option<int?> Limit()
    {
        var limit = WholeNumber.Option("--limit", "N", 1, Limits.NodeCountMax);
        limit.Description =
            $"Maximum number of nodes. Default: {Limits.NodeCountDefaultMax} with eids, otherwise {Limits.NodeCountMax}";
        return limit;
    }

    public static int? LimitOf(ParseResult parsed, Option<int?> limit) => parsed.GetValue(limit);

    public static Option<string?> Output() =>
        new("--output", "-o") { Description = "Write to this file instead of standard output", HelpName = "FILE" };

    public static Option<bool> Force() => new("--force") { Description = "Overwrite existing files" };

    public static Option<string?> Cluster()
    {
        var option = new Option<string?>("--cluster") { Description = "Cluster name", HelpName = "NAME" };
        option.Validators.Add(result =>
        {
            if (result.Tokens is [var name] && !DnsLabel.IsValid(name.Value))
            {
                result.AddError($"--cluster {Spelling.Shown(name.Value)} is not {DnsLabel.Form}.");
            }
        });
        return option;
    }

    public static Option<string?> Control() =>
        new("--control") { Description = "Initial voters: 1, 3 or 5 comma-separated node names", HelpName = "NAMES" };

    public static Option<string?> Grpc() =>
        new("--grpc")
        {
            Description = "Address pattern using {name}, {id} and {die}. Default: the eid, port 7400",
            HelpName = "PATTERN",
        };

    /// <summary>Names between commas, each with its place in the option.</summary>
    public static List<Located<string>> Names(string option, string? text)
    {
        var source = new SourceText(option, System.Text.Encoding.UTF8.GetBytes(text ?? ""));
        var names = new List<Located<string>>();
        var at = 0;
        foreach (var part in (text ?? "").Split(','))
        {
            if (part.Trim().Length > 0)
            {
                names.Add(new Located<string>(part.Trim(), source.At(at)));
            }

            at += part.Length + 1;
        }

        return names;
    }

    /// <summary>An option's text with its place; null: not given.</summary>
    public static Located<string>? Located(string option, string? text) =>
        text is null
            ? null
            : new Located<string>(text, new SourceText(option, System.Text.Encoding.UTF8.GetBytes(text)).At(0));
}
