using System.Runtime.CompilerServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>The nodes that have an active condition of one type and severity.</summary>
/// <param name="Latest">The one that was set last.</param>
/// <param name="Hosts">A host list, shortened if it is long.</param>
public sealed record ConditionGroup(Condition Latest, int Count, string Hosts);

/// <summary>A site's active conditions, in a size that does not grow with the site.</summary>
/// <param name="Groups">Worst first. Nodes choose the types, so there are at most 50.</param>
public sealed record ConditionSummary(IReadOnlyList<ConditionGroup> Groups)
{
    private const int GroupsMax = 50;
    private const int TypesNamed = 8;
    private const int HostsLength = 120;

    private static readonly ConditionalWeakTable<ConditionIndex, ConditionSummary> Cache = [];

    /// <summary>Computed once for each change of the conditions.</summary>
    public static ConditionSummary Of(NodeStatus status) =>
        Cache.GetValue(status.State.Conditions, index => Create(index, status.Nodes));

    /// <summary>For the health judgement. A node whose outage has an owner is no problem, because that person deals with it.</summary>
    public static IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        var owned = OutageSummary.Of(status).Owned;
        return status
            .State.Conditions.Active.Where(record =>
                record.Condition.Severity > ConditionSeverity.Info && !owned.Contains(record.Node)
            )
            .GroupBy(static record => (record.Condition.Severity, record.Condition.Type == Condition.Quarantine))
            .OrderByDescending(static same => same.Key)
            .Select(same => Problem([.. same], Group(same, status.Nodes)));
    }

    private static ConditionSummary Create(ConditionIndex index, SiteDirectory site)
    {
        var groups = index
            .Active.GroupBy(static record => (record.Condition.Severity, record.Condition.Type))
            .OrderByDescending(static same => (same.Key.Severity, same.Count()))
            .ThenBy(static same => same.Key.Type, StringComparer.Ordinal)
            .Take(GroupsMax)
            .Select(same => Group(same, site));
        return new([.. groups]);
    }

    private static ConditionGroup Group(IEnumerable<ConditionRecord> records, SiteDirectory site)
    {
        var names = records.Select(static record => record.Node).Distinct().Select(site.NameOf).ToList();
        var latest = records.MaxBy(static record => record.Incident)!.Condition;
        return new(latest, names.Count, HostList.Compress(names, HostsLength));
    }

    private static HealthProblem Problem(List<ConditionRecord> records, ConditionGroup all)
    {
        var (latest, nodes) = (all.Latest, all.Count == 1 ? all.Hosts : $"{all.Count} nodes ({all.Hosts})");
        if (latest.Type == Condition.Quarantine)
        {
            var hasSeveralHolds = records.Count > all.Count;
            var reasons = records.Select(hold =>
                hasSeveralHolds ? $"hold {hold.Incident}, {hold.Condition.Reason}" : hold.Condition.Reason
            );
            return HealthProblem.Warning(
                "quarantined",
                null,
                all.Count == 1 ? $"{nodes} is quarantined ({string.Join("; ", reasons)})" : $"{nodes} are quarantined",
                hasSeveralHolds
                    ? "after a repair, end its hold: rasctl nodes release NODE --order INCIDENT"
                    : "after the repair: rasctl nodes release NODE"
            );
        }

        const string Fix = "see the reasons, and what clears them: rasctl nodes conditions";
        var types = records.Select(static record => record.Condition.Type).Distinct().Take(TypesNamed);
        var message =
            records.Count == 1
                ? $"{nodes} has the condition {latest.Summary}"
                : $"{latest.SeverityName} conditions on {nodes}: {string.Join(", ", types)}";

        // Health is critical only if reports would not be acked.
        return latest.Severity == ConditionSeverity.Critical
            ? HealthProblem.Warning("condition_critical", null, message, Fix)
            : HealthProblem.Warning("condition_warning", null, message, Fix);
    }
}
