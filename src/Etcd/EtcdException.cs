using Grpc.Core;

namespace ClusterRas.Etcd;

/// <summary>A request to etcd failed; the message is for the operator. A failed write may have been applied all the same.</summary>
public sealed class EtcdException(string message, StatusCode code = StatusCode.Unknown) : Exception(message)
{
    /// <summary>The gRPC status of the last attempt.</summary>
    public StatusCode Code { get; } = code;

    /// <summary>The request exceeded etcd's limit on bytes or operations.</summary>
    public bool IsTooLarge =>
        Message.Contains("request is too large", StringComparison.Ordinal)
        || Message.Contains("too many operations", StringComparison.Ordinal)
        || Message.Contains("larger than max", StringComparison.Ordinal);

    internal static EtcdException From(Uri endpoint, RpcException error)
    {
        var detail = error.Status.DebugException?.GetBaseException().Message ?? error.Status.Detail;
        var text = error.StatusCode switch
        {
            StatusCode.DeadlineExceeded => "no answer in time",
            StatusCode.ResourceExhausted when detail.Contains("space exceeded", StringComparison.Ordinal) =>
                "its space quota is full: compact and defragment etcd, then run etcdctl alarm disarm",
            StatusCode.PermissionDenied => "permission denied: grant the user's role access to the key prefix",
            _ when detail.Contains("user name is empty", StringComparison.Ordinal) =>
                "authentication is required: set etcd_user and etcd_password_file",
            _ => Fabric.Spelling.Plain(detail.TrimEnd('.'), 300),
        };
        return new($"etcd at {endpoint.Authority}: {text}", error.StatusCode);
    }
}
