using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>
/// Decides when to restart the core because the active topology has different timing or limits, which are fixed for a core.
/// </summary>
/// <param name="began">The topology with which the core started.</param>
/// <param name="currentTopology">The active topology.</param>
/// <param name="isKept">Whether a restart is safe: it would load the active topology and interrupt no work.</param>
/// <param name="now">The monotonic clock.</param>
/// <param name="pause">Waits for the given time.</param>
internal sealed class TimingWatch(
    NodeId self,
    Topology began,
    CurrentTopology currentTopology,
    Func<CancellationToken, Task<bool>> isKept,
    Func<Instant> now,
    Func<TimeSpan, CancellationToken, Task> pause
)
{
    /// <summary>The minimum run time of a core, which prevents a tight restart loop.</summary>
    private static readonly TimeSpan RunsAtLeast = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Time for the operator who applied the topology to get a reply, and for all connected nodes to learn of the commit.
    /// </summary>
    private static readonly TimeSpan SettlesWithin = TimeSpan.FromMilliseconds(500);

    /// <summary>By this time, nodes that were not delayed have restarted and can take over.</summary>
    private static readonly TimeSpan OthersBackWithin = SettlesWithin + TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether this node restarts well after the others.</summary>
    public bool IsLate { get; private set; }

    private bool IsOther =>
        currentTopology.Topology.FindNode(self) is not null
        && TunedProtocol.Of(currentTopology.Topology) != TunedProtocol.Of(began);

    /// <summary>Called on the loop's thread when the active topology changes.</summary>
    public void Look()
    {
        if (IsOther)
        {
            seen.TrySetResult();
        }
    }

    /// <summary>Completes when the core should restart.</summary>
    public async Task ChangedAsync(CancellationToken stop)
    {
        await pause(RunsAtLeast, stop);
        await seen.Task.WaitAsync(stop);

        // Only a delay that is specific to this node counts as lateness. Every node waits out the minimum run time, and every node waits
        // while the change is reverted, so the measurement excludes both.
        var dueSince = now();
        bool isOther;
        do
        {
            await pause(SettlesWithin, stop);
            isOther = IsOther;
            dueSince = isOther ? dueSince : now();
        } while (!isOther || !await isKept(stop));

        IsLate = now() - dueSince > OthersBackWithin;
    }
}
