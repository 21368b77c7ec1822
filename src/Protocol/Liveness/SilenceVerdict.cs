namespace ClusterRas.Protocol;

/// <summary>What the master, and the nodes that it can reach, hear of one node.</summary>
internal enum SilenceVerdict
{
    /// <summary>Somebody hears it, or it is too early to say.</summary>
    Heard,

    /// <summary>Nobody hears its rasd, but the machine answers, for example by refusing connections. This applies to members too.</summary>
    AgentDown,

    /// <summary>No node that we can reach has heard it for the silence timeout, and a majority, or etcd, confirms that.</summary>
    Silent,
}
