using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node;

/// <summary>Lets a console request call an RPC method directly.</summary>
internal sealed class ConsoleCall(HttpContext http, CancellationToken stop) : ServerCallContext
{
    protected override string MethodCore => http.Request.Path;
    protected override string HostCore => http.Request.Host.ToString();
    protected override string PeerCore => $"{http.Connection.RemoteIpAddress}";
    protected override DateTime DeadlineCore => DateTime.MaxValue;
    protected override CancellationToken CancellationTokenCore => stop;
    protected override Metadata RequestHeadersCore => Metadata.Empty;
    protected override Metadata ResponseTrailersCore { get; } = [];
    protected override Status StatusCore { get; set; }
    protected override WriteOptions? WriteOptionsCore { get; set; }
    protected override AuthContext AuthContextCore { get; } = new(null, []);

    // GetHttpContext() looks for this key.
    protected override IDictionary<object, object> UserStateCore { get; } =
        new Dictionary<object, object> { ["__HttpContext"] = http };

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException();

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
