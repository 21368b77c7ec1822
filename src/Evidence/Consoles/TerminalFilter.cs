using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.Consoles;

/// <summary>Keeps an interactive console from controlling the terminal. Only text and the sequences that edit a line pass.</summary>
public sealed partial class TerminalFilter
{
    private const int MaxSequence = 256;

    private string sequence = "";

    /// <summary>Filters the next output, which may end inside a sequence.</summary>
    public string Filter(ReadOnlySpan<char> text)
    {
        var safe = new StringBuilder(text.Length);
        foreach (var letter in text)
        {
            if (letter == '\e')
            {
                sequence = "\e";
            }
            else if (sequence.Length is > 0 and < MaxSequence && !char.IsControl(letter))
            {
                sequence += letter;
                if (!Unfinished().IsMatch(sequence))
                {
                    safe.Append(LineEditing().Match(sequence).Value);
                    sequence = "";
                }
            }
            else
            {
                sequence = "";
                if (
                    letter is '\r' or '\n' or '\t' or '\b'
                    || char.GetUnicodeCategory(letter) is not (UnicodeCategory.Control or UnicodeCategory.Format)
                )
                {
                    safe.Append(letter);
                }
            }
        }

        return safe.ToString();
    }

    [GeneratedRegex(@"^\e(\[[ -?]*|[ -/]+|[\]PX^_].*)\z")]
    private static partial Regex Unfinished();

    [GeneratedRegex(@"^\e\[([0-9]{0,3}[CDKP@]|J)\z")]
    private static partial Regex LineEditing();
}
