namespace ClusterRas.Protocol;

/// <summary>Why a master hands over.</summary>
public enum HandoverReason
{
    /// <summary>An operator or the daemon has asked for it. The committed request says why.</summary>
    Requested,

    /// <summary>A report says that this node's boot is ending.</summary>
    GoingDown,

    /// <summary>It has to leave the voters, which only its successor can arrange.</summary>
    LeavingVoters,

    /// <summary>Its disk finishes no write.</summary>
    DiskStalled,

    /// <summary>On etcd: another node reaches more of the cluster.</summary>
    CutOff,
}
