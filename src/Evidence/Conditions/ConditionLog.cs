using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Conditions;

/// <summary>The incident of a condition, in one of the clusters that this node has been in.</summary>
/// <param name="Cluster">See <see cref="HistoryId.Cluster"/>.</param>
public readonly record struct ConditionIncident(uint Cluster, long Number)
{
    public IncidentId Id() => new(new(Number));
}

/// <summary>What the cluster's log says about this node's conditions.</summary>
/// <param name="Boot">The current one.</param>
/// <param name="Active">Those of earlier boots included. A server of release 0.5.0 does not name their incidents.</param>
public sealed record ConditionLog(BootId Boot, IReadOnlyList<(Condition Condition, ConditionIncident? Incident)> Active)
{
    public HistoryId History { get; init; }

    /// <summary>The numbers, of those in <see cref="ConditionStep.Read"/>, whose entries this log has never had.</summary>
    public IReadOnlyCollection<long> Lost { get; init; } = [];

    /// <summary>The log of a server.</summary>
    public static ConditionLog Of(NodeStatus status, Fabric.NodeId node, IEnumerable<long> asked)
    {
        var (state, history) = (status.State, HistoryId.Of(status.State));
        return new(
            state.NodeBoots.GetValueOrDefault(node)?.Current.Id ?? default,
            [
                .. state
                    .Conditions.ActiveOf(node)
                    .Select(one => (one.Condition, (ConditionIncident?)new(history.Cluster, one.Incident.Index.Value))),
            ]
        )
        {
            History = history,
            Lost = [.. asked.Where(number => number > status.CommitIndex.Value || state.LostHistory.IsLost(number))],
        };
    }

    /// <summary>The incident was opened in this log. If its condition is not active, the log has cleared it.</summary>
    internal bool HasHad(ConditionIncident incident) =>
        (History == default || incident.Cluster == 0 || incident.Cluster == History.Cluster)
        && !Lost.Contains(incident.Number);
}
