namespace ClusterRas.Security;

/// <summary>Lets a server's connections share one OpenSSL context, which costs more to set up than a handshake.</summary>
public static class ServerContexts
{
    /// <summary>The value for <c>AllowTlsResume</c>, without which .NET keeps no context. No session is resumed either way.</summary>
    /// <remarks>A resumed session would not prove again that the client has its key, and the context's ticket key is never replaced.</remarks>
    public static bool CanBeKept { get; } = OpenSsl.TryForbidResumption();
}
