using System.Text.RegularExpressions;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary>The value of <c>--job</c>, which is often copied from squeue or sacct.</summary>
internal static partial class JobArgument
{
    /// <summary>A step, such as 12.batch, stands for its job.</summary>
    public static string Parse(string text)
    {
        if (text.Any(static letter => letter is ',' or '[' or ']' or '*' || char.IsWhiteSpace(letter)))
        {
            throw RefusedException.Usage(
                "--job takes one job, pod or unit, not a list or pattern; for all tasks of an array, give only its number."
            );
        }

        return Step().Match(text) is { Success: true } step ? step.Groups[1].Value : text;
    }

    [GeneratedRegex(@"\A([0-9]+(?:[_+][0-9]+)?)\.(?:[0-9]+(?:\+[0-9]+)?|batch|extern|interactive)\z")]
    private static partial Regex Step();
}
