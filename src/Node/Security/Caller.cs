using ClusterRas.Security;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.Security;

/// <summary>Who sent a request to a node that has TLS configured.</summary>
/// <param name="Credential">Null: not authenticated.</param>
/// <param name="Failure">Why not.</param>
internal sealed record Caller(Credential? Credential, string Failure = "")
{
    private static readonly AsyncLocal<string?> AmbientName = new();

    /// <summary>The authenticated name of the running request, for the audit; null: there is none.</summary>
    public static string? AuditName
    {
        get => AmbientName.Value;
        set => AmbientName.Value = value;
    }

    /// <summary>It came without TLS, and <c>--insecure</c> allows that.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>It holds this node's own key, as root on this machine does.</summary>
    public bool IsLocalRoot { get; init; }

    /// <summary>The bearer token that it presented.</summary>
    public string? Token { get; init; }

    /// <summary>That token, valid or not, is not from the cluster's CA, and this server has single sign-on.</summary>
    public bool IsSingleSignOn { get; init; }

    /// <summary>It presented a console ticket, which a browser never adds to another site's request.</summary>
    public bool HasTicket { get; init; }

    /// <summary>Null: it has nothing to sign out of.</summary>
    public ConsoleSession? Session { get; init; }

    /// <summary>The node whose agent credential it presented.</summary>
    public Agents.AgentIdentity? Agent { get; init; }

    /// <summary>The expired or revoked join token that it presented to join. The call is refused, but the attempt is recorded.</summary>
    public Credential? LapsedToken { get; init; }

    /// <summary>It presented a join token or an agent credential.</summary>
    public bool IsAgent => Credential?.Role.IsForAgents() == true;

    /// <summary>This server cannot check its credential yet; another may.</summary>
    public bool IsUndecided { get; init; }

    /// <summary>It presented a token, or a ticket that holds one.</summary>
    public bool HasToken => Token is not null || HasTicket;

    /// <summary>Why this server cannot tell yet whether its token is revoked; null: it can.</summary>
    public string? TokenDoubt { get; init; }

    /// <summary>Checks its token or ticket against the revocations that this server has by then; null: it presented neither.</summary>
    public Func<Task>? VerifyTokenAsync { get; init; }

    public string? Name => IsLocalRoot ? $"root@{Credential?.Name}" : Credential?.Name;

    public static Caller Of(HttpContext context) =>
        context.Features.Get<Caller>() ?? throw new InvalidOperationException("The request was not authenticated.");

    /// <summary>The name for the audit log, such as <c>root@n1 (ana)</c>. Anyone who holds the credential can claim to be that person.</summary>
    /// <param name="person">Who uses the credential; empty: not given.</param>
    public string? NameWith(string person) =>
        Name is null || person.Length == 0 || person == Name ? Name : $"{Name} ({person})";

    public bool Has(AccessRole role) =>
        role.IsForAgents() || IsAgent
            ? Credential?.Role == role
            : IsInsecure
                || IsLocalRoot
                || (role == AccessRole.Node ? Credential?.Role == role : Credential?.Role >= role);

    // The generated one would print the token.
    public override string ToString() => Name ?? "anonymous";
}
