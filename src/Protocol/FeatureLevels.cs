namespace ClusterRas.Protocol;

/// <summary>Cluster feature levels. A format is written only once the cluster has committed the level that introduces it.</summary>
public static class FeatureLevels
{
    /// <summary>The level of a log in which none has been raised.</summary>
    public const int Initial = 1;

    /// <summary>The formats of release 0.4.0. Every peer supports them, so they need no gate.</summary>
    public const int LastRelease = 8;

    /// <summary>The highest level that this build supports. A new cluster starts at it.</summary>
    public const int Supported = 9;
}
