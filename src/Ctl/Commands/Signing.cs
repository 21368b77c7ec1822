using System.CommandLine;

namespace ClusterRas.Ctl.Commands;

/// <summary>The options of whatever is kept in the audit: who does it, and why.</summary>
internal sealed class Signing
{
    private const string ByFlag = "--by";

    private readonly Option<string?> by = new(ByFlag)
    {
        Description = "Your name for the audit log, added to that of the credential. Default: the sudo user",
        HelpName = "NAME",
    };
    private readonly Option<string?> why = new("--why") { Description = "Reason for the audit log", HelpName = "TEXT" };

    /// <summary>The value of --by; null: it is not given, or the command has no such option.</summary>
    public static string? NamedIn(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(static option => option.Name == ByFlag)
            is Option<string?> by
            ? parsed.GetValue(by)
            : null;

    public void AddTo(Command command, bool withReason = true)
    {
        command.Add(by);
        if (withReason)
        {
            command.Add(why);
        }
    }

    public string By(ParseResult parsed) => parsed.GetValue(by) ?? OperatorName.OfThisProcess();

    public string Why(ParseResult parsed) => parsed.GetValue(why) ?? "";
}
