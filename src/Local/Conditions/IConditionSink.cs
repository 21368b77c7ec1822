using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <summary>This node's conditions in the cluster, on a member or an agent. Every call waits through outages.</summary>
public interface IConditionSink
{
    /// <summary>This boot, and the active conditions, those of earlier boots included.</summary>
    Task<(BootId Boot, IReadOnlyList<Condition> Active)> ReadAsync(CancellationToken stop);

    /// <summary>Cuts its texts, sets its boot and commits it, unless the log has it already.</summary>
    /// <param name="trace">Attached to its incident.</param>
    /// <returns>Why it was refused, or "" and its incident. That is null if it is cleared already.</returns>
    Task<(string Refusal, IncidentId? Incident)> SetAsync(Condition condition, string? trace, CancellationToken stop);

    /// <returns>Why it was refused; empty: it is not active any more.</returns>
    Task<string> ClearAsync(string type, string subject, CancellationToken stop);
}
