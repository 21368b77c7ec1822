using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>A job or pod, as the scheduler has it on a node.</summary>
public record Tenant(Workload Workload)
{
    /// <summary>Identifies this run of a job that has other nodes too; null: it has only one.</summary>
    public string? SharedRun { get; init; }

    /// <summary>It runs nowhere else, like the pod of a DaemonSet.</summary>
    public bool BelongsToNode { get; init; }

    /// <summary>It has ended, as with the failure of its other node, and so is not lost here. Its processes may still have been running.</summary>
    public bool IsEnding { get; init; }

    /// <summary>What its AdminComment is, such as "JSON", if adding the cause would damage it.</summary>
    public string? CommentObstacle { get; init; }
}

/// <summary>The jobs or pods of a scheduler. Failures are a <see cref="SchedulerException"/>.</summary>
public interface IWorkloads
{
    /// <summary>By node. The number of calls to the scheduler does not grow with that of the nodes.</summary>
    Task<ILookup<string, Tenant>> ListAsync(IReadOnlySet<string> nodes, CancellationToken stop);

    /// <summary>The runs that have not ended, on any node, in the form of <see cref="Tenant.SharedRun"/>.</summary>
    Task<IReadOnlySet<string>> ListRunsAsync(CancellationToken stop) =>
        Task.FromResult<IReadOnlySet<string>>(new HashSet<string>());

    /// <summary>Writes the cause where a mark would make that impossible. Pods get an Event afterwards instead.</summary>
    Task TellAsync(IReadOnlyList<(Step Mark, Tenant Tenant)> lost, CancellationToken stop) => Task.CompletedTask;

    /// <summary>Ends the pods of a node that has just been declared out of service.</summary>
    /// <returns>What was done; null: nothing.</returns>
    Task<string?> EvictAsync(Step step, CancellationToken stop) => Task.FromResult<string?>(null);

    /// <summary>Keeps a job, or all tasks of an array, from starting again.</summary>
    /// <param name="run">As it was listed at its latest crash.</param>
    /// <returns>False: it has ended for good, even if another job now has its number.</returns>
    Task<bool> HoldAsync(Workload run, CancellationToken stop) => Task.FromResult(false);
}
