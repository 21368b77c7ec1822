using System.Collections.Immutable;

namespace ClusterRas.Ctl.Asking;

/// <summary>Whom to ask, in which order, and for how long.</summary>
/// <param name="Doors">In the order in which they are tried; at least one.</param>
/// <param name="Within">For an answer, over all doors.</param>
/// <param name="IsOneNode">The operator named the node or its address: nobody else's answer will do.</param>
/// <param name="Map">The topology file's name and digest; null: asked by address.</param>
internal sealed record AskPlan(
    ImmutableArray<Door> Doors,
    TimeSpan Within,
    bool IsOneNode,
    (string Path, string Digest)? Map
)
{
    /// <summary>What to suggest when no node answers; null: the usual advice.</summary>
    public string? Advice { get; init; }

    /// <summary>The operator chose <see cref="Within"/> with --timeout.</summary>
    public bool IsTimeoutGiven { get; init; }

    /// <summary>A server will do that has not caught up since its start, and so gives a token only its status.</summary>
    public bool IsStatusEnough { get; init; }

    /// <summary>What to suggest when a server refuses the credentials.</summary>
    public string DenialAdvice => Credentials?.TokenAdvice ?? ClientCredentials.Advice;

    /// <summary>The same with one door last: it has just failed.</summary>
    public AskPlan Last(Door failed) =>
        this with
        {
            Doors = [.. Doors.Where(door => door != failed), .. Doors.Where(door => door == failed)],
        };

    /// <summary>The same with all addresses of one node last.</summary>
    public AskPlan Last(string? node) => this with { Doors = [.. Doors.OrderBy(door => door.NodeName == node)] };

    /// <summary>Null: plaintext.</summary>
    public ClientCredentials? Credentials { get; init; }
}
