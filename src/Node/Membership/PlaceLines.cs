using ClusterRas.Fabric;

namespace ClusterRas.Node;

/// <summary>The log lines of a node whose machine does not have the address that the map gives it.</summary>
internal static partial class PlaceLines
{
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "map.place_awaited",
        Message = "This machine does not have {Missing} yet, where map version {Version} of the ledger has it: waiting for up to {WaitS} s"
    )]
    public static partial void MapPlaceAwaited(this ILogger log, string missing, long version, double waitS);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.place_missing",
        Message = "This machine does not have {Missing}, where map version {Version} of the ledger has it: listening at {Place}, where {Path} has it"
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
        Message = "By map version {Version} of the ledger {Problem}. Listening where {Path} has it"
    )]
    public static partial void MapPlaceRefused(this ILogger log, long version, string problem, string path);
}
