using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Finds the labels that nodes which have failed together share more than chance explains.</summary>
public static class SharedLabels
{
    private const int NodesMin = 3;
    private const int NamedMax = 3;

    /// <summary>The chance of naming any label if the nodes have failed independently.</summary>
    private const double FalseAlarmChance = 0.001;

    /// <param name="failed">Each node once.</param>
    /// <returns>Such as "18 of 18 nodes in rack=r7"; empty: no label stands out.</returns>
    public static string Describe(SiteDirectory site, IEnumerable<NodeId> failed)
    {
        var rest = failed.Where(node => site.Listed(node) is not null).Select(site.LabelsOf).ToList();
        var (all, named) = (site.Members.Nodes.Length + site.Agents.Count, new List<string>());
        var restMax = rest.Count / 2;
        while (named.Count < NamedMax && rest.Count >= NodesMin)
        {
            var (label, count, logChance) = rest.SelectMany(static labels => labels)
                .CountBy(static one => one)
                .Where(static one => one.Value >= NodesMin)
                .Select(one =>
                    (one.Key, one.Value, LogChance: LogChance(one.Value, rest.Count, site.LabelCounts[one.Key], all))
                )
                .OrderBy(static one => (one.LogChance, one.Key.Key != NodeLabel.Rack))
                .FirstOrDefault();
            if (count == 0 || logChance > Math.Log(FalseAlarmChance / site.LabelCounts.Count))
            {
                break;
            }

            named.Add($"{count} of {site.LabelCounts[label]} nodes in {label}");
            rest.RemoveAll(labels => labels.Contains(label));
            all = Math.Max(rest.Count, all - site.LabelCounts[label]);
        }

        // A label that leaves most of the failures unexplained would mislead.
        return rest.Count <= restMax ? string.Join(", ", named) : "";
    }

    /// <summary>The union bound of the hypergeometric tail: that at least <paramref name="hits"/> of the failed nodes have the label.</summary>
    private static double LogChance(int hits, int failed, int labelled, int all) =>
        Enumerable.Range(0, hits).Sum(at => Math.Log((double)(failed - at) / (at + 1) * (labelled - at) / (all - at)));
}
