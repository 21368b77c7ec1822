using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using ClusterRas.Security;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Security;

/// <summary>Revokes credentials by an order to the master.</summary>
internal sealed class TokensService(CommandExecutor commands, NodeOptions options) : V1.Tokens.TokensBase
{
    public override async Task<V1.RevokeTokensReply> RevokeTokens(
        V1.RevokeTokensRequest request,
        ServerCallContext context
    )
    {
        var (isSerial, subject) = Selection(request);
        if (options.Tls is null)
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, "this server has no TLS, so it uses no tokens"));
        }

        var call = commands.Begin(context, request, request.By, request.Why);
        var outcome = await commands.OrderAsync(call, _ => new Order.Revoke(isSerial, subject, call.Audit));
        return new() { Order = outcome.Index };
    }

    private static (bool IsSerial, string Subject) Selection(V1.RevokeTokensRequest request)
    {
        if (!request.HasSerial)
        {
            return Credential.IsName(request.Holder)
                ? (false, request.Holder)
                : throw Invalid("a name has 1 to 64 printable characters");
        }

        var serial = request.Serial.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();
        return RevocationRecord.IsSerial(serial)
            ? (true, serial)
            : throw Invalid($"a serial number has 1 to 64 hex digits, unlike {Spelling.Shown(request.Serial)}");
    }

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));
}
