namespace ClusterRas.Protocol;

/// <summary>Why the control group has changed.</summary>
public enum GroupCause
{
    /// <summary>Not set; refused.</summary>
    None = 0,

    /// <summary>A caught-up follower was promoted to voter (G4).</summary>
    Seated = 1,

    /// <summary>The voter was reported to have failed, and its heartbeats have stopped (G3).</summary>
    Died = 2,

    /// <summary>The voter's disk was replaced or rolled back (B4, B5).</summary>
    DiskLost = 3,

    /// <summary>The voter was drained or removed from the topology, or gave its vote to a node of a changed topology's control list (G5,
    /// G8).</summary>
    Stopped = 4,

    /// <summary>The previous change did not commit within an election timeout, so the master appended the former group again
    /// (G2).</summary>
    Undone = 5,

    /// <summary>It is configured not to vote, or its storage is volatile (G9).</summary>
    NonVoter = 60,
}
