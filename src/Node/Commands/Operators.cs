using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Commands;

/// <summary>Names the author of an operator's request.</summary>
internal static class Operators
{
    private const int NameLengthMax = 200;

    /// <summary>The audit details of the running request.</summary>
    /// <param name="by">The name in the request, which counts only if the caller is not authenticated.</param>
    /// <exception cref="RpcException">The name or the reason is too long.</exception>
    public static AuditDetails Sign(string by, string why)
    {
        var name = Security.Caller.AuditName ?? (by.Length > 0 ? by : "operator");
        var problem =
            name.Length > NameLengthMax
                ? $"the operator's name has {name.Length} characters, and the limit is {NameLengthMax}"
            : why.Length > FreeText.LengthMax
                ? $"the text has {why.Length} characters, and the limit is {FreeText.LengthMax}; shorten it, or link to a ticket"
            : null;
        return problem is null
            ? new(name, why, ClusterTime.UnixMs)
            : throw new RpcException(new(StatusCode.InvalidArgument, problem));
    }
}
