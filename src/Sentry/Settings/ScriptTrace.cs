using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>A <c>sentryctl set</c> that a script would run.</summary>
/// <param name="Words">From <c>sentryctl</c> on, expanded.</param>
/// <param name="Host">Where it runs; null if the script does not say.</param>
/// <param name="Branch">Identifies the undecided condition that it is under; 0 for none.</param>
internal sealed record ScriptCall(List<ShellWord> Words, ShellWord? Host, int Branch)
{
    public Place At => Words[0].At;

    /// <summary>The comments and stray case labels since the previous call, which may name a node.</summary>
    public List<ShellWord> Headings { get; init; } = [];
}

/// <summary>What a script would run. Every <c>sentryctl set</c> in its text ends up as a call or as a problem.</summary>
internal sealed partial class ScriptTrace(ShellWord script, ShellBudget budget)
{
    private readonly SortedSet<int> pending =
    [
        .. Mention().Matches(script.Text).Select(match => script.Offsets[match.Index]),
    ];
    private readonly Dictionary<int, (string Cause, bool IsHarmless)> causes = [];
    private readonly HashSet<(int, string)> noted = [];
    private List<ShellWord> headings = [];

    public ProblemList Problems { get; } = new();

    public List<ScriptCall> Calls { get; } = [];

    public void AddHeading(ShellWord heading) => headings.Add(heading);

    public void Add(ScriptCall call)
    {
        pending.Remove(call.Words[1].At.Offset);
        Calls.Add(call with { Headings = headings });
        headings = [];
    }

    public void Dismiss(ShellWord comment) => pending.ExceptWith(comment.Offsets);

    public void Note(Place at, TopologyProblemCode code, string found, string expected, string advice)
    {
        if (noted.Add((at.Offset, found)))
        {
            Problems.Add(at, code, found, expected, advice);
        }
    }

    /// <summary>Records why commands in these words are not imported, unless they turn out to run.</summary>
    public void Explain(IEnumerable<ShellWord> words, string cause, bool isHarmless = false) =>
        Record(words.SelectMany(word => word.Offsets).Where(pending.Contains), cause, isHarmless);

    public void Explain(IEnumerable<ShellNode> nodes, string cause, bool isHarmless = false) =>
        Record(
            nodes.SelectMany(node =>
                pending.GetViewBetween(node.Span.First, Math.Max(node.Span.First, node.Span.Last))
            ),
            cause,
            isHarmless
        );

    /// <summary>Reports the commands that were never reached.</summary>
    public void Finish()
    {
        foreach (var offset in pending)
        {
            var (cause, isHarmless) = causes.GetValueOrDefault(
                offset,
                ("the script does not run it as a command", false)
            );
            Problems.Add(
                script.Source.At(offset),
                isHarmless ? TopologyProblemCode.Ignored : TopologyProblemCode.NotImported,
                $"skipped this sentryctl command: {cause}",
                "a command that runs directly or through sudo, sh -c or ssh",
                "if it applies, copy it to a line of its own"
            );
        }
    }

    private void Record(IEnumerable<int> offsets, string cause, bool isHarmless)
    {
        foreach (var offset in offsets)
        {
            budget.Spend(0);
            if (!causes.TryGetValue(offset, out var known) || (known.IsHarmless && !isHarmless))
            {
                causes[offset] = (cause, isHarmless);
            }
        }
    }

    // Not messages such as "sentryctl set failed".
    [GeneratedRegex("""set(?:(?<=\bset)[\s\\"',]+sentry_|(?<=sentryctl[\s\\"',]+set)\b(?! +(?!sentry)[a-z]))""")]
    private static partial Regex Mention();
}
