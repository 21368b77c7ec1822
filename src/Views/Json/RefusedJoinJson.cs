using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl nodes refused prints.</summary>
public sealed record RefusedJoinListJson(IEnumerable<RefusedJoinJson> Refused) : IReply;

/// <summary>A machine that the master does not let join.</summary>
/// <param name="Source">The IP address that it calls from.</param>
/// <param name="Approved">It will be let in at its next attempt.</param>
/// <param name="BoundAddresses">Those of the node that has this name.</param>
public sealed record RefusedJoinJson(
    string Name,
    string Source,
    string? Cause,
    string Reason,
    ulong? SinceUnixMs,
    bool Approvable,
    bool Approved,
    IEnumerable<string> BoundAddresses
)
{
    public static RefusedJoinJson Of(RefusedJoin join) =>
        new(
            Name: join.Name,
            Source: join.Source,
            Cause: join.Cause.Word(),
            Reason: join.Reason,
            SinceUnixMs: join.SinceUnixMs.OrNull(),
            Approvable: join.Approvable,
            Approved: join.Approved,
            BoundAddresses: join.BoundAddresses
        );
}
