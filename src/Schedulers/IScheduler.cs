using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>Observes a scheduler and applies steps, without deciding. Failures are a <see cref="SchedulerException"/>.</summary>
public interface IScheduler
{
    /// <summary>The names and aliases of the latest list still hold, as far as they can change without a restart.</summary>
    bool AreNamesCurrent => true;

    /// <summary>Why each list has to fetch all nodes, although the scheduler could send only the changes.</summary>
    string? WatchRefusal => null;

    /// <summary>It shows every step that has ended, but may lag behind other writers.</summary>
    Task<IReadOnlyList<SchedulerNode>> ListAsync(CancellationToken stop);

    /// <summary>Checks that a list would work, and keeps nothing.</summary>
    Task ProbeAsync(CancellationToken stop) => ListAsync(stop);

    /// <summary>The next list will not lag, as after another master has written.</summary>
    void Forget() { }

    /// <summary>Null: there is no node of this name.</summary>
    Task<SchedulerNode?> ReadAsync(string name, CancellationToken stop);

    /// <param name="target">What <see cref="ReadAsync"/> has just returned.</param>
    /// <returns>What was done, for the log; null: it was so already.</returns>
    Task<string?> ApplyAsync(Step step, SchedulerNode target, SchedulerSettings settings, CancellationToken stop);

    /// <summary>Whether its configuration leaves some of these nodes out of the list while they are powered down.</summary>
    Task<bool> HidesCloudNodesAsync(IReadOnlyList<string> nodes, CancellationToken stop) => Task.FromResult(false);
}
