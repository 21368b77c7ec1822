namespace ClusterRas.Evidence.Verification;

/// <summary>What is wrong with the BMC or console of one node.</summary>
internal sealed record NodeFinding(string Node, string Reason);
