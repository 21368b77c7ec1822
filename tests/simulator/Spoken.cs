using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator;

/// <summary>Who says what to whom, whether a frame goes there directly or peers pass it on.</summary>
internal static class Spoken
{
    /// <returns>No message: the node only passes on what another one says.</returns>
    public static (Message? Message, NodeId To) ReportedBy(this Effect.Send send, NodeId node) =>
        send.Frame.Message is not Message.Relayed relayed ? (send.Frame.Message, send.Link.Peer)
        : relayed.Origin == node ? (relayed.Inner, relayed.Destination)
        : default;

    /// <summary>The call of a handler that a node starts, or has another one start.</summary>
    public static HandlerCall? CallBy(this Effect effect, NodeId node) =>
        effect switch
        {
            Effect.StartHandler start => start.Call,
            Effect.Send send when send.ReportedBy(node) is (Message.HandlerStart start, _) => start.Call,
            _ => null,
        };

    /// <returns>No message: it is for another node, which the hearer may pass it on to.</returns>
    public static (Message? Message, NodeId From) HeardBy(this Input.Arrived arrived, NodeId node) =>
        arrived.Frame.Message is not Message.Relayed relayed ? (arrived.Frame.Message, arrived.Link.Peer)
        : relayed.Destination == node ? (relayed.Inner, relayed.Origin)
        : default;
}
