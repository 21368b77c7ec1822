using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What this node's links and the peers' heartbeats show about the other members. Changes of the voters are based on it.</summary>
internal interface IPeerView
{
    /// <summary>Heard here within the silence timeout.</summary>
    bool IsHeard(NodeId node);

    /// <summary>A link to the node is up.</summary>
    bool IsLinked(NodeId node);

    /// <summary>The machine answers, but its rasd does not run.</summary>
    bool IsAgentDown(NodeId node);

    /// <summary>This node has listened for the whole silence timeout and heard nothing of that node.</summary>
    bool IsSilentHere(NodeId node);

    /// <summary>Like <c>IsSilentHere</c>, according to another observer's last heartbeat.</summary>
    bool IsSilentAt(NodeId observer, NodeId node);

    /// <summary>The boot in the node's last hello; null: none.</summary>
    BootIdentity? AnnouncedBoot(NodeId node);

    /// <summary>The vote preference in the node's last hello.</summary>
    VotePreference PreferenceOf(NodeId node);
}
