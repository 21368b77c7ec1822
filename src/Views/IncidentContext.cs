using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>An incident with what the rest of the record says about it.</summary>
public sealed record IncidentContext(Incident Incident)
{
    /// <summary>Null: the boot was not described.</summary>
    public BootRecord? Boot { get; init; }

    /// <summary>Null: it has no signature.</summary>
    public CrashGroup? Group { get; init; }

    /// <summary>Null: no workload was running in the same crash elsewhere.</summary>
    public RepeatSuspect? Repeat { get; init; }

    /// <summary>Those for which <see cref="ConditionRecord.Precedes"/> is true, in any order.</summary>
    public IReadOnlyList<ConditionRecord> Conditions { get; init; } = [];

    /// <summary>The latest of each condition, oldest first. One that flaps may have been set thousands of times in a boot.</summary>
    public IEnumerable<ConditionRecord> Preceding =>
        Conditions
            .OrderByDescending(static record => record.Incident)
            .DistinctBy(static record => record.Condition.Key)
            .Take(Incident.IsDrill ? 0 : Condition.PerNodeMax)
            .Reverse();

    /// <summary>As far as the working set knows.</summary>
    public static IncidentContext Of(ClusterState state, Incident incident) =>
        new(incident)
        {
            Boot = state.Boots.Of(incident),
            Group = CrashGroup.Of(state, incident),
            Repeat = new RepeatSuspects(state).Of(incident),
            Conditions = [.. state.Conditions.Preceding(incident)],
        };
}
