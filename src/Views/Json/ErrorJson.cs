namespace ClusterRas.Views.Json;

/// <summary>The reply to every request that fails.</summary>
/// <param name="Error">invalid_argument, unauthenticated, permission_denied, not_found, method_not_allowed, refused, replaced, too_many_requests or unavailable.</param>
/// <param name="Message">For people. The wording can change.</param>
public sealed record ErrorJson(string Error, string Message) : IReply;
