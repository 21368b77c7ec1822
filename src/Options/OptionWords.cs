using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Keeps an option whose value is missing, as after an unset shell variable, from taking the next word instead.</summary>
public static partial class OptionWords
{
    /// <summary>The words with <c>--why=</c> spelled as <c>--why ""</c>, and a problem for each option that is followed by another.</summary>
    /// <param name="takesValue">Whether a word is the name of an option that needs a value.</param>
    public static (string[] Words, List<string> Problems) Check(string[] args, Func<string, bool> takesValue)
    {
        var (words, problems) = (new List<string>(), new List<string>());
        var at = 0;
        for (; at < args.Length && args[at] != "--"; at++)
        {
            var word = args[at];
            if (word is [.. var name, '=' or ':'] && takesValue(name))
            {
                words.AddRange([name, ""]);
                continue;
            }

            words.Add(word);
            if (takesValue(word) && at + 1 < args.Length && Flag().IsMatch(args[at + 1]))
            {
                problems.Add(
                    $"{word} needs a value, but {Spelling.Shown(args[at + 1])} follows it. For a value that starts with a dash, write {word}=VALUE."
                );
            }
        }

        return ([.. words, .. args[at..]], problems);
    }

    // Not "-", a negative number, an age such as "-2h", or a sentence that starts with a dash.
    [GeneratedRegex(@"^(?:--\z|--?[A-Za-z?][^\s=]*(?:=|\z))")]
    private static partial Regex Flag();
}
