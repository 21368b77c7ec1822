using System.Collections.Immutable;

namespace ClusterRas.Ctl.Asking;

/// <summary>Whom to ask, in which order, and for how long.</summary>
/// <param name="Endpoints">In the order in which they are tried; at least one.</param>
/// <param name="Within">For an answer, over all doors.</param>
/// <param name="IsOneNode">The operator named the node or its address: nobody else's answer will do.</param>
/// <param name="Topology">The topology file's name and digest; null: asked by address.</param>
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

    /// <summary>A server will do that has not caught up since its start, and so gives a token only its status.</summary>
    public bool IsStatusEnough { get; init; }

    /// <summary>What to suggest when a server refuses the credentials.</summary>
    public string DenialAdvice => Credentials?.TokenAdvice ?? ClientCredentials.Advice;

    /// <summary>The same with one door last: it has just failed.</summary>
    public AskPlan Last(NodeEndpoint failed) =>
        this with
        {
            Endpoints =
            [
                .. Endpoints.Where(endpoint => endpoint != failed),
                .. Endpoints.Where(endpoint => endpoint == failed),
            ],
        };

    /// <summary>The same with all addresses of one node last.</summary>
    public AskPlan Last(string? node) =>
        this with
        {
            Endpoints = [.. Endpoints.OrderBy(endpoint => endpoint.NodeName == node)],
        };

    /// <summary>Null: plaintext.</summary>
    public ClientCredentials? Credentials { get; init; }
}
