using ClusterRas.Fabric;

namespace ClusterRas.Node.Commands;

/// <summary>The master's time, by which it judges deadlines. A member's own may differ from it by more than a command lasts.</summary>
internal sealed class MasterClock(PeerClocks peers, CurrentTopology currentTopology)
{
    /// <summary>This server's time while it knows no master.</summary>
    public DateTimeOffset Now =>
        currentTopology.Master is { } master && peers.AheadOfEntriesMs(master) is { } aheadMs
            ? DateTimeOffset.UtcNow.AddMilliseconds(-aheadMs)
            : ClusterTime.Now;

    public long UnixMs => Now.ToUnixTimeMilliseconds();
}
