using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Scenarios;

/// <summary>The first line of a scenario: all of a plan that is neither a start, nor a handler, nor a fault.</summary>
internal sealed record ScenarioHead(
    ulong Seed,
    int NodeCount,
    int VoterCount,
    int DieCount,
    bool Uvb,
    NodeSet Untagged,
    TimeSpan DelayMin,
    TimeSpan DelayMax,
    TimeSpan FsyncMax,
    int? LogEntriesMax,
    TimeSpan FaultsEnd,
    TimeSpan End
)
{
    /// <summary>Not said: the default.</summary>
    public string? Profile { get; init; }

    /// <summary>Not said: no.</summary>
    public bool? UsesStore { get; init; }

    /// <summary>Not said: nobody.</summary>
    public NodeSet? CompactsSoon { get; init; }

    /// <summary>Small tables, all four or none; not said: as in the product.</summary>
    public int? OutboxMax { get; init; }

    public int? ClosedIncidentsMax { get; init; }

    public int? EntriesPerAppendMax { get; init; }

    public int? UnpersistedMax { get; init; }

    public static ScenarioHead Of(FaultPlan plan)
    {
        var (shape, tables) = (plan.Shape, plan.Tables);
        return new(
            plan.Seed,
            shape.NodeCount,
            shape.VoterCount,
            shape.DieCount,
            shape.Uvb,
            plan.WithoutCounter,
            plan.DelayMin,
            plan.DelayMax,
            plan.FsyncMax,
            plan.LogEntriesMax,
            plan.FaultsEnd,
            plan.End
        )
        {
            Profile = plan.Profile == TimingProfile.Default ? null : plan.Profile.Name,
            UsesStore = plan.UsesStore ? true : null,
            CompactsSoon = plan.CompactsSoon == default ? null : plan.CompactsSoon,
            OutboxMax = tables?.OutboxMax,
            ClosedIncidentsMax = tables?.ClosedIncidentsMax,
            EntriesPerAppendMax = tables?.EntriesPerAppendMax,
            UnpersistedMax = tables?.UnpersistedMax,
        };
    }

    public TableLimits? Tables() =>
        (OutboxMax, ClosedIncidentsMax, EntriesPerAppendMax, UnpersistedMax)
            is ({ } reports, { } closed, { } batch, { } unwritten)
            ? new TableLimits(reports, closed, batch, unwritten)
            : null;
}
