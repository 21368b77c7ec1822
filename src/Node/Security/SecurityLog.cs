namespace ClusterRas.Node.Security;

internal static partial class SecurityLog
{
    /// <summary group="Security">The TLS files were read, at the start or after a change.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "tls.loaded",
        Message = "Using certificate {Serial} from {Directory}, valid until {Expires:u}"
    )]
    public static partial void CertificateLoaded(
        this ILogger log,
        string serial,
        string directory,
        DateTimeOffset expires
    );

    /// <summary group="Security">Revocations from this node's ca.crl are committed, so every node applies
    /// them.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "tls.revoked",
        Message = "Committed {Count} revocations from ca.crl to the ledger"
    )]
    public static partial void RevocationsReplicated(this ILogger log, int count);

    /// <summary group="Security">The file in which revocations outlast the ledger is damaged or cannot be written.
    /// The revocations in the ledger still apply.</summary>
    /// <remarks>Check the disk of the data directory, and see rasctl health.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "auth.revocations_file",
        Message = "Cannot {Operation} the saved revocations in {Path}: {Reason}"
    )]
    public static partial void RevocationFileFailed(this ILogger log, string operation, string path, string reason);

    /// <summary group="Security">The changed TLS files are unusable. The previous ones, with their revocation list,
    /// stay in use.</summary>
    /// <remarks>Harmless while files are being copied. Otherwise fix the named file before rasd restarts.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "tls.reload_failed",
        Message = "Keeping the previous TLS files: {Reason}"
    )]
    public static partial void ReloadFailed(this ILogger log, string reason);

    /// <summary group="Security">This node's certificate or its CA expires within 30 days. Repeated daily.</summary>
    /// <remarks>Run rasctl pki rotate and copy the node's tls directory.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "tls.expiring",
        Message = "This node's certificate or its CA expires at {Expires:u}; renew it with rasctl pki rotate"
    )]
    public static partial void CertificateExpiring(this ILogger log, DateTimeOffset expires);

    /// <summary group="Security">This node's certificate is expired, revoked or not yet valid.</summary>
    /// <remarks>Check the clock. Run rasctl pki rotate and copy the node's tls directory.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "tls.invalid",
        Message = "Peers and clients will refuse this node: {Reason}"
    )]
    public static partial void CertificateInvalid(this ILogger log, string reason);

    /// <summary group="Security">With both --tls and --insecure, plaintext callers have full access.</summary>
    /// <remarks>Remove --insecure once the move to TLS is complete.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "tls.optional",
        Message = "Callers without TLS still have full access; remove --insecure once every node and client uses TLS"
    )]
    public static partial void TlsOptional(this ILogger log);

    /// <summary group="Security">A request had no valid credential, or too low a role.</summary>
    /// <remarks>If the caller is yours, issue it a credential: rasctl pki issue or rasctl token create.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "auth.refused",
        Message = "Refused a request from {Address}: {Reason}"
    )]
    public static partial void RequestRefused(this ILogger log, System.Net.IPAddress address, string reason);

    /// <summary group="Security">The sign-on provider's keys cannot be fetched. The last ones stay in use.</summary>
    /// <remarks>Check the provider, oidc_issuer and oidc_ca_file. The cluster's own tokens still work.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "auth.provider_failed",
        Message = "Cannot fetch the keys of {Issuer}: {Reason}"
    )]
    public static partial void OidcKeysFailed(this ILogger log, string issuer, string reason);

    /// <summary group="Security">The credential or session of an open connection expired or was revoked.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "auth.disconnected",
        Message = "Closed a connection: {Reason}"
    )]
    public static partial void Disconnected(this ILogger log, string reason);

    /// <summary group="Security">Unauthenticated connections exceeded a limit. Logged each time the count
    /// doubles.</summary>
    /// <remarks>Find the program at that address, or block it in the firewall.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "auth.limited",
        Message = "Dropped a connection from {Address}: {Limit} ({Count} dropped since the start)"
    )]
    public static partial void ConnectionDropped(
        this ILogger log,
        System.Net.IPAddress address,
        string limit,
        long count
    );

    /// <summary group="Security">An authenticated caller made a request that needs the operator or admin
    /// role.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "auth.call",
        Message = "{Name} called {Method} from {Address}"
    )]
    public static partial void PrivilegedCall(
        this ILogger log,
        string name,
        string? method,
        System.Net.IPAddress address
    );
}
