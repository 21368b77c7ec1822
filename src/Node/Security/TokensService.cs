using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Security;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Security;

/// <summary>Revokes credentials by an order to the master.</summary>
internal sealed class TokensService(NodeOrders orders, NodeOptions options) : V1.Tokens.TokensBase
{
    public override async Task<V1.RevokeTokensReply> RevokeTokens(
        V1.RevokeTokensRequest request,
        ServerCallContext context
    )
    {
        var (kind, subject) = Selection(request);
        if (options.Tls is null)
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, "this server has no TLS, so it uses no tokens"));
        }

        var status = await orders.ReadyAsync(context.CancellationToken);
        var order = NodeOrders.New(kind, ClusterService.Signed(request.By, request.Why)) with { Subject = subject };
        var (_, index) = await orders.DecideAsync(status, order, context.CancellationToken);
        return new() { Order = index };
    }

    private static (OrderKind Kind, string Subject) Selection(V1.RevokeTokensRequest request)
    {
        if (!request.HasSerial)
        {
            return Credential.IsName(request.Holder)
                ? (OrderKind.RevokeHolder, request.Holder)
                : throw Invalid("a name has 1 to 64 printable characters");
        }

        var serial = request.Serial.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();
        return RevocationRecord.IsSerial(serial)
            ? (OrderKind.RevokeSerial, serial)
            : throw Invalid($"a serial number has 1 to 64 hex digits, unlike {Spelling.Shown(request.Serial)}");
    }

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));
}
