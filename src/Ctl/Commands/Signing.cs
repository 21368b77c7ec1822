using System.CommandLine;

namespace ClusterRas.Ctl.Commands;

/// <summary>The options of whatever is kept in the audit: who does it, and why.</summary>
internal sealed class Signing
{
    private const string ByFlag = "--by";
    private const int NameLengthMax = 128;

    private readonly Option<string?> by = new(ByFlag)
    {
        Description = "Your name for the audit log, added to that of the credential. Default: the sudo user",
        HelpName = "NAME",
    };
    private readonly Option<string?> why = new("--why") { Description = "Reason for the audit log", HelpName = "TEXT" };

    // The server checks these too, but a command such as a restore sends them only in its last step.
    public Signing()
    {
        Limit(by, NameLengthMax);
        Limit(why, Fabric.FreeText.LengthMax);
    }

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

    private static void Limit(Option option, int lengthMax) =>
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value.Length: var length }] && length > lengthMax)
            {
                result.AddError($"{option.Name} has {length} characters, and the limit is {lengthMax}; shorten it.");
            }
        });
}
