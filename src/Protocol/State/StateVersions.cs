namespace ClusterRas.Protocol;

/// <summary>The state derived from the log, shared by the parts of one <see cref="NodeMachine"/>.</summary>
internal sealed class StateVersions
{
    public ClusterState Committed { get; set; } = ClusterState.Empty;

    /// <summary>Includes the uncommitted entries. Valid only on the leader.</summary>
    public ClusterState Appended { get; set; } = ClusterState.Empty;
}
