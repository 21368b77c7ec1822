using System.Net.Sockets;
using ClusterRas.Ctl.Text;
using Grpc.Core;

namespace ClusterRas.Ctl.Asking;

/// <summary>Failed calls in short words.</summary>
internal static class FailureText
{
    /// <summary>Connected or not, nothing was said.</summary>
    public const string NoAnswer = "no answer";

    /// <summary>What was found: <c>connection refused</c>, or what the node said.</summary>
    public static string Of(RpcException failure)
    {
        for (var at = failure.Status.DebugException; at is not null; at = at.InnerException)
        {
            if (at is SocketException socket)
            {
                return Of(socket.SocketErrorCode);
            }
        }

        return failure.StatusCode switch
        {
            StatusCode.DeadlineExceeded => NoAnswer,
            StatusCode.Unimplemented => "this version of rasd does not support the request; upgrade it",
            // For a local failure the detail is a chain of exception type names. A missed ping disposes the stream.
            _ when failure.Status.DebugException?.GetBaseException() is { } cause => cause
                is TimeoutException
                    or ObjectDisposedException
                ? NoAnswer
                : Printable.Of(cause.Message),
            _ when failure.Status.Detail.Length > 0 => Printable.Of(failure.Status.Detail),
            _ => failure.StatusCode.ToString(),
        };
    }

    /// <summary>True: the connection failed, not the cluster; another node may do better.</summary>
    public static bool IsOfConnection(RpcException failure) =>
        failure.Status.DebugException is not null
        || failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Cancelled;

    /// <summary>True: the server has not passed the command on, so this attempt cannot take effect.</summary>
    public static bool IsUnsent(RpcException failure) =>
        failure.Trailers.GetValue(Wire.CommandHeaders.Result) == Wire.CommandHeaders.NotSent;

    /// <summary>True: a credential is missing, invalid or has too low a role.</summary>
    public static bool IsDenial(RpcException failure) =>
        failure.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied
        || failure.Status.DebugException?.GetBaseException() is Security.CredentialException;

    private static string Of(SocketError code) =>
        code switch
        {
            SocketError.ConnectionRefused => "connection refused",
            SocketError.ConnectionReset => "connection reset",
            SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData => "no such host",
            SocketError.HostUnreachable or SocketError.NetworkUnreachable => "no route",
            SocketError.TimedOut => NoAnswer,
            _ => $"socket error {code}",
        };
}
