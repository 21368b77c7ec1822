namespace ClusterRas.Protocol;

/// <summary>What the master's side of the cluster hears of one node.</summary>
internal enum SilenceVerdict
{
    /// <summary>Somebody hears it, or it is too early to say.</summary>
    Heard,

    /// <summary>Nobody hears its rasd, but the machine answers. Only rasd is down.</summary>
    AgentDown,

    /// <summary>Neither a majority of voters nor any node that we hear has heard it on any rail for the silence timeout.</summary>
    Silent,
}
