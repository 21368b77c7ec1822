using System.Collections.Immutable;

namespace ClusterRas.Ctl.Asking;

/// <summary>Which servers to query, in which order, and for how long.</summary>
/// <param name="Endpoints">In the order in which they are tried; at least one.</param>
/// <param name="Within">The timeout for all endpoints together.</param>
/// <param name="IsOneNode">The operator named a node or address, so no other may answer.</param>
/// <param name="Topology">The topology file's path and digest; null if an address was given.</param>
internal sealed record AskPlan(
    ImmutableArray<NodeEndpoint> Endpoints,
    TimeSpan Within,
    bool IsOneNode,
    (string Path, string Digest)? Topology
)
{
    /// <summary>What to suggest when no node answers; null: the usual advice.</summary>
    public string? Advice { get; init; }

    /// <summary>The operator chose <see cref="Within"/> with --timeout.</summary>
    public bool IsTimeoutGiven { get; init; }

    /// <summary>Accept a server that has not caught up since it started. Such a server answers only status requests for a token.</summary>
    public bool IsStatusEnough { get; init; }

    /// <summary>What to suggest when a server refuses the credentials.</summary>
    public string DenialAdvice => Credentials?.TokenAdvice ?? ClientCredentials.Advice;

    /// <summary>Moves an endpoint that has just failed to the end.</summary>
    public AskPlan Last(NodeEndpoint failed) =>
        this with
        {
            Endpoints =
            [
                .. Endpoints.Where(endpoint => endpoint != failed),
                .. Endpoints.Where(endpoint => endpoint == failed),
            ],
        };

    /// <summary>Moves all addresses of one node to the end.</summary>
    public AskPlan Last(string? node) =>
        this with
        {
            Endpoints = [.. Endpoints.OrderBy(endpoint => endpoint.NodeName == node)],
        };

    /// <summary>The person who uses the credentials, from --by or sudo; null: not named.</summary>
    public string? OnBehalfOf { get; init; }

    /// <summary>Null: plaintext.</summary>
    public ClientCredentials? Credentials { get; init; }
}
