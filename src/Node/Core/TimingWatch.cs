using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Sees when the map in force has other timing or limits than those with which this node's core has begun, and which it keeps for life.</summary>
/// <param name="began">The map of that beginning.</param>
/// <param name="currentTopology">The one in force.</param>
/// <param name="isKept">The next start would begin with the map in force, and nothing is cut off by it.</param>
/// <param name="now">The monotonic clock.</param>
/// <param name="pause">Waits so long.</param>
internal sealed class TimingWatch(
    NodeId self,
    Topology began,
    CurrentTopology currentTopology,
    Func<CancellationToken, Task<bool>> isKept,
    Func<Instant> now,
    Func<TimeSpan, CancellationToken, Task> pause
)
{
    /// <summary>Whatever may be wrong, a node does not begin anew more often than that.</summary>
    private static readonly TimeSpan RunsAtLeast = TimeSpan.FromSeconds(2);

    /// <summary>By then whoever asked for the map has his answer, and all who are there know that it is committed.</summary>
    private static readonly TimeSpan SettlesWithin = TimeSpan.FromMilliseconds(500);

    /// <summary>By then those whom nothing holds up have begun anew, and can take over.</summary>
    private static readonly TimeSpan OthersBackWithin = SettlesWithin + TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>This node is to begin anew, and well after the others.</summary>
    public bool IsLate { get; private set; }

    private bool IsOther =>
        currentTopology.Topology.FindNode(self) is not null
        && TunedProtocol.Of(currentTopology.Topology) != TunedProtocol.Of(began);

    /// <summary>Another map is in force; on the loop's thread.</summary>
    public void Look()
    {
        if (IsOther)
        {
            seen.TrySetResult();
        }
    }

    /// <summary>Ends when this node is to begin anew.</summary>
    public async Task ChangedAsync(CancellationToken stop)
    {
        await pause(RunsAtLeast, stop);
        await seen.Task.WaitAsync(stop);

        // Only what holds up this node alone makes it late: all run their least time, and all wait while a map is taken back.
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
