using ClusterRas.Fabric;

namespace ClusterRas.Node;

/// <summary>The log lines of a node whose machine does not have the address that the map gives it.</summary>
internal static partial class PlaceLines
{
    /// <summary group="Topology">This node's address in the topology is not assigned yet. rasd waits a few seconds for
    /// it.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "map.place_awaited",
        Message = "Address {Missing} from stored topology version {Version} is not configured on this machine yet; waiting up to {WaitS} s"
    )]
    public static partial void TopologyPlaceAwaited(this ILogger log, string missing, long version, double waitS);

    /// <summary group="Topology">This machine lacks its address in the current topology. rasd listens on the address in
    /// its older topology file.</summary>
    /// <remarks>Unless the node was moved back on purpose, bring up the new address and restart rasd.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.place_missing",
        Message = "Address {Missing} from stored topology version {Version} is not configured on this machine; listening on {Place} from {Path} instead"
    )]
    public static partial void TopologyPlaceMissing(
        this ILogger log,
        HostPort missing,
        long version,
        HostPort place,
        string path
    );

    /// <summary group="Topology">rasd may not listen on its address in the current topology. It uses the one in its
    /// older topology file, where peers do not look for it.</summary>
    /// <remarks>Apply a topology with a usable address, or set the option that the line names.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.place_refused",
        Message = "Cannot listen as stored topology version {Version} specifies: {Problem}. Using the addresses in {Path} instead"
    )]
    public static partial void TopologyPlaceRefused(this ILogger log, long version, string problem, string path);
}
