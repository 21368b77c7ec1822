using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node;

/// <summary>Why peers that answer cannot be connected to, such as an expired certificate. Thread-safe.</summary>
internal sealed partial class LinkRejections(CurrentTopology currentTopology, ILoggerFactory logs)
{
    private const int ReasonCharsMax = 300;

    private readonly ConcurrentDictionary<LinkId, string> reasons = [];
    private readonly ConcurrentDictionary<NodeId, Instant> lastAt = [];
    private readonly ILogger log = logs.CreateLogger("link");

    /// <summary>Takes the result of a connection attempt; null: it was not rejected.</summary>
    public void Note(LinkId link, string? reason)
    {
        if (reason is null)
        {
            reasons.TryRemove(link, out _);
            return;
        }

        // The peer wrote part of it.
        reason = string.Concat(reason.Take(ReasonCharsMax).Select(one => char.IsControl(one) ? ' ' : one));
        lastAt[link.Peer] = MonotonicClock.Now;
        if (reasons.GetValueOrDefault(link) != reason)
        {
            reasons[link] = reason;
            LogRejected(log, currentTopology.Name(link.Peer), link.Die.Value, reason);
        }
    }

    /// <summary>Adds the rejections to the core's view of the links.</summary>
    public NodeStatus AddTo(NodeStatus status) =>
        lastAt.IsEmpty
            ? status
            : status with
            {
                Links =
                [
                    .. status.Links.Select(link =>
                        link with
                        {
                            RejectedAgo = lastAt.TryGetValue(link.Link.Peer, out var at) ? status.At - at : null,
                            Refusal =
                                link is { State: LinkState.Down, IsRefused: true }
                                && reasons.TryGetValue(link.Link, out var reason)
                                    ? reason
                                    : link.Refusal,
                        }
                    ),
                ],
            };

    /// <summary group="Links">A peer answers, but one side does not accept the other's certificate. rasd
    /// retries.</summary>
    /// <remarks>Check the certificates with rasctl pki show, and both clocks.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "link.rejected",
        Message = "{Peer} answers on rail {Die}, but no link can be made: {Reason}"
    )]
    private static partial void LogRejected(ILogger log, string peer, int die, string reason);
}
