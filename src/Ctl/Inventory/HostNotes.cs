using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reports all values of an inventory that were left out or guessed at for one reason, in one note.</summary>
internal static class HostNotes
{
    private const int ShownMax = 16;

    public static void Ignored(
        this ProblemList problems,
        string what,
        IEnumerable<Located<string>> values,
        string expected,
        string advice
    ) => Add(problems, TopologyProblemCode.Ignored, $"ignored {what}", values, expected, advice);

    public static void Assumed(
        this ProblemList problems,
        string what,
        IEnumerable<Located<string>> values,
        string expected,
        string advice
    ) => Add(problems, TopologyProblemCode.Assumed, what, values, expected, advice);

    /// <summary>Adds nothing if there are no values.</summary>
    public static void Add(
        ProblemList problems,
        TopologyProblemCode code,
        string what,
        IEnumerable<Located<string>> values,
        string expected,
        string advice
    )
    {
        var all = values.DistinctBy(value => value.Value).ToList();
        if (all.Count > 0)
        {
            var shown = string.Join(", ", all.Take(ShownMax).Select(value => Spelling.Shown(value.Value)));
            var more = all.Count > ShownMax ? $" and {all.Count - ShownMax} more" : "";
            problems.Add(all[0].At, code, $"{what}: {shown}{more}", expected, advice);
        }
    }
}
