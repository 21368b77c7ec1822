namespace ClusterRas.Protocol;

/// <summary>The state derived from the log, shared by the parts of one <see cref="NodeMachine"/>.</summary>
internal sealed class ClusterState
{
    /// <summary>Of the committed entries.</summary>
    public IncidentBook Committed { get; set; } = IncidentBook.Empty;

    /// <summary>Includes the uncommitted entries. Valid only on the leader.</summary>
    public IncidentBook Appended { get; set; } = IncidentBook.Empty;
}
