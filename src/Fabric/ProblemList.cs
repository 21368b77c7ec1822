using System.Collections.Immutable;

namespace ClusterRas.Fabric;

/// <summary>Collects a topology's problems in any order, and returns them in source order.</summary>
public sealed class ProblemList
{
    // No real topology has this many problems. The cap limits the cost of checking a file that is not a topology.
    private const int CountMax = 1000;

    private readonly SourceText? only;
    private readonly List<TopologyProblem> problems = [];

    /// <summary>For a topology that comes from several source texts.</summary>
    public ProblemList() { }

    public ProblemList(SourceText text) => only = text;

    /// <summary>Whether a problem makes the topology unusable.</summary>
    public bool HasErrors { get; private set; }

    /// <summary>Whether further problems are dropped, so that readers may stop.</summary>
    public bool IsFull => problems.Count >= CountMax;

    public void Add(Place at, TopologyProblemCode code, string found, string expected, string advice)
    {
        // Build the problem only if it is kept, because finding its line and column scans the text from the start.
        HasErrors |= TopologyRule.Of(code).Severity >= TopologySeverity.Error;
        if (!IsFull)
        {
            problems.Add(at.Text.Problem(at.Offset, code, found, expected, advice));
        }
    }

    public void Add(TopologyProblem problem)
    {
        HasErrors |= problem.Severity >= TopologySeverity.Error;
        if (!IsFull)
        {
            problems.Add(problem);
        }
    }

    /// <summary>All of them, by text, line and column.</summary>
    public ImmutableArray<TopologyProblem> InOrderOfText() =>
        [
            .. problems
                .OrderBy(p => p.Path, StringComparer.Ordinal)
                .ThenBy(p => p.Line)
                .ThenBy(p => p.Column)
                .ThenBy(p => p.Found, StringComparer.Ordinal),
        ];

    /// <summary>A place in the only text.</summary>
    public Place At(int offset) => (only ?? throw new InvalidOperationException("there is no only text")).At(offset);

    public void Add(int offset, TopologyProblemCode code, string found, string expected, string advice) =>
        Add(At(offset), code, found, expected, advice);

    internal string LineOf(int offset) => At(offset).SeenFrom(At(offset));
}
