namespace ClusterRas.Protocol;

/// <summary>Who made an operator's request, why and when. It is stored in the request's entry for the audit log.</summary>
/// <param name="By">The operator's name.</param>
/// <param name="Why">The operator's reason; may be empty.</param>
/// <param name="UnixMs">The time of the request, by the wall clock of the host that took it; 0 if unknown.</param>
public sealed record AuditDetails(string By, string Why, long UnixMs);
