using System.CommandLine;

namespace ClusterRas.Ctl.Reference;

/// <summary><c>rasctl man</c>. The page has no date, so that packages build reproducibly.</summary>
internal static class ManCommand
{
    public static Command Create(Surroundings surroundings)
    {
        var command = new Command("man", "Print the rasctl(1) man page in roff format.");
        command.SetAction(parsed => Write(surroundings.Out, parsed.RootCommandResult.Command));
        return command;
    }

    private static void Write(TextWriter output, Command root)
    {
        var top = new CommandReference(root);
        output.WriteLine(
            $"""
            .TH RASCTL 1 "" ClusterRas "ClusterRas Manual"
            .nh
            .ad l
            .SH NAME
            rasctl \- inspect and operate a ClusterRas cluster
            .SH SYNOPSIS
            .B rasctl
            .I command
            .RI [ options ]
            .SH DESCRIPTION
            {Escape(top.Description)}
            .SH OPTIONS
            """
        );
        WriteTerms(output, top.Parameters);
        output.WriteLine(".SH COMMANDS");
        foreach (var command in CommandReference.Below(root))
        {
            output.WriteLine($".SS {Escape(command.Synopsis)}\n{Escape(command.Description)}");
            if (command.Notes.Length > 0)
            {
                output.WriteLine(Escape(command.Notes));
            }

            WriteTerms(
                output,
                command.Parameters.Concat(command.Examples.Select(example => ($"$ {example.Line}", example.Says)))
            );
        }

        output.WriteLine($".SH EXIT STATUS\n{Escape(top.Notes)}");
    }

    private static void WriteTerms(TextWriter output, IEnumerable<(string, string)> terms)
    {
        foreach (var (term, description) in terms)
        {
            output.WriteLine($".TP\n\\fB{Escape(term)}\\fR\n{Escape(description)}");
        }
    }

    private static string Escape(string text) =>
        string.Concat(
            text.Select(
                (letter, at) =>
                    letter switch
                    {
                        '\\' => @"\e",
                        '-' => @"\-",
                        '\'' => @"\(aq",
                        '"' => @"\(dq",
                        '.' when at == 0 || text[at - 1] == '\n' => @"\&.",
                        _ => letter.ToString(),
                    }
            )
        );
}
