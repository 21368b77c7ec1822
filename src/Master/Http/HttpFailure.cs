using System.Net.Sockets;
using ClusterRas.Processes;

namespace ClusterRas.Master.Http;

/// <summary>Describes a failed request. Paths, queries and response bodies can hold secrets and are left out.</summary>
public static class HttpFailure
{
    /// <summary>A suffix that names the request's proxy; empty for a direct request.</summary>
    public static string Route(HttpRequestMessage request) =>
        request.Options.TryGetValue(ConfiguredHttpHandler.ProxyUsed, out var proxy) ? $" via proxy {proxy}" : "";

    /// <summary>The root cause, which .NET often leaves in an inner exception.</summary>
    public static string Cause(HttpRequestException error)
    {
        var root = error.GetBaseException();
        var cause = InertText.OneLine(root.Message).TrimEnd('.', '"');
        return error.HttpRequestError switch
        {
            HttpRequestError.NameResolutionError => $"DNS lookup failed: {error.Message}",
            HttpRequestError.ConnectionError => error.Message,
            HttpRequestError.SecureConnectionError => $"TLS handshake failed: {Handshake(cause)}",
            HttpRequestError.InvalidResponse => "the server's reply is not valid HTTP; check the URL's scheme and port",
            _ when error.HttpRequestError == HttpRequestError.ResponseEnded || root is SocketException =>
                "the server closed the connection without replying; check whether it requires https or a client certificate",
            _ => cause,
        };
    }

    private static string Handshake(string cause)
    {
        return Has("NameMismatch") ? "the server's certificate is for another host name"
            : Has("NotTimeValid") ? "the server's certificate has expired or is not yet valid"
            : Has("UntrustedRoot") || Has("PartialChain")
                ? "the server's certificate is signed by an unknown CA; add its root certificate to the CA file"
            : Has("frame size") || Has("wrong version number") ? "the server does not use TLS on this port"
            : cause;

        bool Has(string text) => cause.Contains(text, StringComparison.Ordinal);
    }
}
