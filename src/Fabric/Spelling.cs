using System.Text;
using F23.StringSimilarity;

namespace ClusterRas.Fabric;

/// <summary>Words of an operator in our messages: shown safely, and guessed at when misspelt.</summary>
public static class Spelling
{
    private const int ShownLengthMax = 64;

    // Counts letters added, lost, changed, or swapped with their neighbour.
    private static readonly OptimalStringAlignment Edits = new();

    /// <summary>The text in quotes, cut where it is long; what a terminal would obey is escaped.</summary>
    public static string Shown(string text) => $"\"{Plain(text, ShownLengthMax)}\"";

    /// <summary>The text as <see cref="Shown"/> has it, without quotes.</summary>
    public static string Plain(string text, int lengthMax)
    {
        var shown = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            if (shown.Length >= lengthMax)
            {
                shown.Append("...");
                break;
            }

            var isPlain =
                Rune.IsLetterOrDigit(rune) || Rune.IsPunctuation(rune) || Rune.IsSymbol(rune) || rune.Value == ' ';
            shown.Append(isPlain ? rune.ToString() : $"\\u{rune.Value:x4}");
        }

        return shown.ToString();
    }

    /// <summary>The one word among the known ones that was probably meant; null: none is near, or two are.</summary>
    public static string? Closest(string word, IEnumerable<string> known)
    {
        var near = known
            .Where(k => Math.Abs(k.Length - word.Length) <= 2)
            .Select(k => (Word: k, Edits: Edits.Distance(word.ToLowerInvariant(), k)))
            .Where(k => k.Edits <= (k.Word.Length <= 3 ? 1 : 2))
            .OrderBy(k => k.Edits)
            .Take(2)
            .ToList();
        return near.Count == 1 || (near.Count == 2 && near[0].Edits < near[1].Edits) ? near[0].Word : null;
    }
}
