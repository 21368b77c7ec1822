namespace ClusterRas.Ctl.Json;

internal sealed record CredentialListJson(IEnumerable<CredentialJson> Credentials) : ICtlReply;

internal sealed record CredentialJson(
    string Name,
    string Role,
    string Kind,
    string Serial,
    string Expires,
    string State
);

internal sealed record RevokedJson(string? Holder, string? Serial, bool Changed) : ICtlReply;
