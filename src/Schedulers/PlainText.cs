namespace ClusterRas.Schedulers;

/// <summary>Prepares untrusted text for terminals and for Slurm's accounting database.</summary>
internal static class PlainText
{
    private const int LengthMax = 200;

    /// <summary>Printable ASCII without quotes, and without " : ", which Slurm puts before its own additions to a reason.</summary>
    public static string Of(string text)
    {
        var plain = string.Concat(text.Replace(@"\x0a", " ", StringComparison.Ordinal).Take(LengthMax).Select(Replace));
        return $" {plain} ".Contains(" : ", StringComparison.Ordinal) ? WithoutLoneColons(plain) : plain;
    }

    private static string WithoutLoneColons(string text) =>
        string.Join(' ', text.Split(' ').Select(static word => word == ":" ? "-" : word));

    private static char Replace(char letter) =>
        letter switch
        {
            < ' ' or > '~' => '?',
            '"' or '\'' or '\\' or '|' => ' ',
            _ => letter,
        };
}
