namespace ClusterRas.Evidence.Verification;

/// <summary>What is wrong with the BMC or console of one node.</summary>
public sealed record NodeFinding(string Node, string Reason)
{
    /// <summary>Advice for IPMI does not apply.</summary>
    public bool IsRedfish { get; init; }

    /// <summary>The BMC is the node's own, but has reported a false power state.</summary>
    public bool IsFaulty { get; init; }
}
