namespace ClusterRas.Schedulers;

/// <summary>The cluster as the master sees it, and the record of steps in its incidents. Failures are a <see cref="SchedulerException"/>.</summary>
public interface IClusterAccess
{
    /// <param name="node">Only this one; null: all.</param>
    /// <param name="listed">The incidents of their marks are looked up in the archive too.</param>
    /// <returns>Null: nothing may be changed now, as without a master.</returns>
    Task<ClusterSnapshot?> ObserveAsync(string? node, IReadOnlyList<SchedulerNode> listed, CancellationToken stop);

    Task<Wire.V1.Incident> ReadIncidentAsync(ulong incident, CancellationToken stop);

    Task<Wire.V1.ConfirmDeathReply> ConfirmDeathAsync(string node, TimeSpan maxAge, CancellationToken stop);

    Task<Wire.V1.PowerReading> ReadPowerAsync(string node, CancellationToken stop);

    /// <summary>Notes that a node has been marked, which sets <see cref="Failure.IsMarked"/>.</summary>
    Task RecordMarkAsync(ulong incident, string summary, Protocol.Casualties? lost, CancellationToken stop);

    /// <summary>Notes once why a failure that has no mark has no list of jobs either. A refusal is ignored.</summary>
    Task NoteUnmarkedAsync(ulong incident, string reason, CancellationToken stop);

    /// <summary>Adds the one of these workloads that was running to the record of the mark.</summary>
    /// <returns>False: try again later.</returns>
    Task<bool> NameRunningAsync(ulong incident, IReadOnlyList<Protocol.Workload> unlisted, CancellationToken stop);

    /// <summary>Audits a hold before its first attempt.</summary>
    Task BeginHoldAsync(Step hold, CancellationToken stop);

    /// <summary>Notes its outcome, after which <see cref="ClusterNode.FindSuspect"/> no longer finds that job.</summary>
    Task EndHoldAsync(Step hold, string summary, CancellationToken stop);

    /// <summary>Commits a reboot before it is ordered, which sets <see cref="NodeCondition.HadReboot"/>.</summary>
    /// <returns>False: it must not be ordered.</returns>
    Task<bool> ClaimRebootAsync(string node, CancellationToken stop);
}
