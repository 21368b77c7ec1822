using ClusterRas.Evidence.Conditions;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <summary>This node's conditions in the cluster, on a member or an agent. Every call waits through outages.</summary>
public interface IConditionSink
{
    /// <param name="incidents">The numbers for <see cref="ConditionLog.Lost"/>.</param>
    Task<ConditionLog> ReadAsync(IReadOnlyList<long> incidents, CancellationToken stop);

    /// <summary>Returns the cluster's history once that is not the known one, as after a restore.</summary>
    Task<HistoryId> WhenHistoryDiffersAsync(HistoryId known, CancellationToken stop);

    /// <summary>Cuts its texts, sets its boot and commits it, unless the log has it already.</summary>
    /// <param name="trace">Attached to its incident.</param>
    /// <returns>Why it was refused, or "" and its incident. That is null if it is cleared already.</returns>
    Task<(string Refusal, ConditionIncident? Incident)> SetAsync(
        Condition condition,
        string? trace,
        CancellationToken stop
    );

    /// <returns>Why it was refused; empty: it is not active any more.</returns>
    Task<string> ClearAsync(string type, string subject, CancellationToken stop);
}
