namespace ClusterRas.Views.Json;

/// <summary>The caller of a request.</summary>
/// <param name="CanSignOut">The request has a session that can be ended.</param>
public sealed record SessionJson(string? Name, string Role, bool CanSignOut) : IReply;

/// <summary>A new session.</summary>
/// <param name="Ticket">For the header Authorization: Session TICKET.</param>
public sealed record TicketJson(string Ticket) : IReply;
