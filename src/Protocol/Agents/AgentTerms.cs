namespace ClusterRas.Protocol;

/// <summary>What a join token allows beyond joining. The default allows nothing.</summary>
/// <param name="HasDynamicAddresses">A node that is down may return from another address, or take the address of a node that is down.</param>
/// <param name="ExpiresAfterMs">The master removes a node that has been down for this long; 0: never.</param>
public readonly record struct AgentTerms(bool HasDynamicAddresses, long ExpiresAfterMs);
