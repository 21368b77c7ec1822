using ClusterRas.Fabric;

namespace ClusterRas.Node;

/// <summary>The log lines of a node whose machine does not have the address that the map gives it.</summary>
internal static partial class PlaceLines
{
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "map.place_awaited",
        Message = "Address {Missing} from stored topology version {Version} is not configured on this machine yet; waiting up to {WaitS} s"
    )]
    public static partial void MapPlaceAwaited(this ILogger log, string missing, long version, double waitS);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.place_missing",
        Message = "Address {Missing} from stored topology version {Version} is not configured on this machine; listening on {Place} from {Path} instead"
    )]
    public static partial void MapPlaceMissing(
        this ILogger log,
        HostPort missing,
        long version,
        HostPort place,
        string path
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.place_refused",
        Message = "Cannot listen as stored topology version {Version} specifies: {Problem}. Using the addresses in {Path} instead"
    )]
    public static partial void MapPlaceRefused(this ILogger log, long version, string problem, string path);
}
