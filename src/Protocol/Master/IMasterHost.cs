using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What <see cref="MasterMachine"/> needs from the rest of its node.</summary>
internal interface IMasterHost
{
    /// <summary>The channels that this node has asked to declare and that are not committed yet.</summary>
    IEnumerable<EntryPayload.ChannelDeclared> PendingChannels();

    /// <summary>What the servers know of the machine that last joined as this agent.</summary>
    AgentPresence PresenceOf(NodeId node);

    /// <summary>Delivers the answer to a report that this node has witnessed.</summary>
    void ToOwnReporter(Message.Answering answer);
}
