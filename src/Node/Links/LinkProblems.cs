using System.Security.Cryptography.X509Certificates;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node;

/// <summary>Certificates, clocks and settings that keep a running node out of the cluster.</summary>
internal static class LinkProblems
{
    /// <param name="own">This node's certificate; null: no TLS.</param>
    public static IEnumerable<HealthProblem> Of(NodeStatus status, NodeCertificate? own, DateTimeOffset now)
    {
        if (own is not null && OfOwn(status.OwnName(), own.Certificate, own.Credential.Expires, now) is { } problem)
        {
            // Every link fails for this one reason.
            return [problem];
        }

        return from at in Enumerable.Range(0, status.Health.Count)
            let node = status.TopologyStatus.Topology.Nodes[at]
            where status.Health[at] is not (NodeHealth.Up or NodeHealth.Degraded)
            let link = status.Links.FirstOrDefault(link =>
                link.Link.Peer == node.Id && link is { IsRefused: true, Refusal.Length: > 0 }
            )
            where link is not null
            select OfPeer(node.Name, link.Refusal);
    }

    /// <summary>Nodes whose clock is far from the median. They stay linked only until a new connection checks a certificate's dates.</summary>
    public static IEnumerable<HealthProblem> Clocks(NodeStatus status, IReadOnlyList<(NodeId Node, long Ms)> clocks)
    {
        var vote = ClockVote.Of(clocks);
        var median = FormerNode.NameOf(vote.Median, status.TopologyStatus.Topology, status.TopologyStatus.Former);
        return from node in status.Reachable()
            join clock in clocks on node.Id equals clock.Node
            where vote.IsFar(clock.Ms)
            let minutes = Math.Round(Math.Abs(clock.Ms - vote.MedianMs) / 60_000.0)
            select Clock(
                node.Name,
                $"the clock of {node.Name} is {minutes} min {(clock.Ms < vote.MedianMs ? "behind" : "ahead of")} that of {median}"
                    + (vote.HasMajority ? "" : "; no majority of the clocks agrees, so either may be wrong")
            );
    }

    private static HealthProblem? OfOwn(string node, X509Certificate2 own, DateTimeOffset expires, DateTimeOffset now)
    {
        var begins = own.NotBefore.ToUniversalTime();
        return now < begins
                ? Clock(node, $"the clock of {node} reads a time before its certificate begins ({begins:u})")
            : now > expires ? Certificate(node, $"the certificate of {node}, or its CA, expired at {expires:u}")
            : null;
    }

    // A peer gives its reason only as text, in the words of TrustStore. Our own certificate is known to be within its dates.
    private static HealthProblem OfPeer(string node, string reason)
    {
        var message = $"{node} is running, but cannot join: {reason}";
        return Says("is not valid before") || (Says("rejects this node") && Says("expired at")) ? Clock(node, message)
            : Says("certificate") ? Certificate(node, message)
            : HealthProblem.Warning(
                "link_rejected",
                node,
                message,
                $"unless the message says what to do, compare the release and the configuration of {node} with this node's"
            );

        bool Says(string text) => reason.Contains(text, StringComparison.Ordinal);
    }

    private static HealthProblem Clock(string node, string message) =>
        HealthProblem.Warning("clock_wrong", node, message, $"check the time on {node}: timedatectl");

    private static HealthProblem Certificate(string node, string message) =>
        HealthProblem.Warning(
            "certificate_invalid",
            node,
            message,
            "if the clocks are right, run rasctl pki rotate for the certificate's node and install its new tls directory"
        );
}
