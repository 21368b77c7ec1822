using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What this node's links and the peers' heartbeats show of the other members. Decides who may vote.</summary>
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

    /// <summary>The same, at another observer.</summary>
    bool IsSilentAt(NodeId observer, NodeId node);

    /// <summary>The boot in the node's last hello; null: none.</summary>
    BootIdentity? AnnouncedBoot(NodeId node);

    /// <summary>From the node's last hello.</summary>
    VotePreference PreferenceOf(NodeId node);
}
