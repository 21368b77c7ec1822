using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>
/// Counts the settings that do not belong in a topology, so that they are reported once for the cluster instead of for each node.
/// </summary>
public sealed class OtherSettings
{
    private readonly SortedDictionary<string, int> counts = new(StringComparer.Ordinal);
    private Place? first;

    /// <summary>Adds the problem if there were any such settings.</summary>
    public void Tell(ProblemList problems)
    {
        if (first is { } at)
        {
            var names = counts.Select(other => $"--{other.Key}{(other.Value > 1 ? $" ({other.Value} times)" : "")}");
            problems.Add(
                at,
                TopologyProblemCode.NotOfTheMap,
                $"not part of a topology: {string.Join(", ", names)}",
                "addresses, lists, jetty and timeouts",
                "keep setting these on each node"
            );
        }
    }

    internal void Count(string option, Place at)
    {
        first ??= at;
        counts[option] = counts.GetValueOrDefault(option) + 1;
    }
}
