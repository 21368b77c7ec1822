using System.Net.Security;
using System.Net.Sockets;
using ClusterRas.Options;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.Etcd;

/// <summary>The channel to one etcd member. It connects on demand, without proxy, retries or back-off.</summary>
internal sealed class EtcdEndpoint : IDisposable
{
    private const int ResponseBytesMax = 256 * 1024 * 1024;

    private readonly EtcdSettings settings;
    private readonly GrpcChannel channel;

    public EtcdEndpoint(Uri url, EtcdSettings settings)
    {
        (Url, this.settings) = (url, settings);
        channel = GrpcChannel.ForAddress(
            url,
            new GrpcChannelOptions
            {
                HttpHandler = new SocketsHttpHandler
                {
                    AllowAutoRedirect = false,
                    UseCookies = false,
                    UseProxy = false,
                    ConnectCallback = ConnectAsync,
                    ConnectTimeout = TimeSpan.FromSeconds(5),
                    // etcd disconnects clients that ping more often than every 5 s, or without an open stream.
                    KeepAlivePingDelay = TimeSpan.FromSeconds(10),
                    KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
                    KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
                },
                DisposeHttpClient = true,
                MaxReceiveMessageSize = ResponseBytesMax,
            }
        );
        Invoker = channel.CreateCallInvoker();
        (Kv, Watch, Auth) = (new(Invoker), new(Invoker), new(Invoker));
    }

    public Uri Url { get; }

    public CallInvoker Invoker { get; }

    public KV.KVClient Kv { get; }

    public Watch.WatchClient Watch { get; }

    public Auth.AuthClient Auth { get; }

    public void Dispose() => channel.Dispose();

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        SslStream? tls = null;
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, stop);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (Url.Scheme == Uri.UriSchemeHttp)
            {
                return stream;
            }

            tls = new SslStream(stream);
            await tls.AuthenticateAsClientAsync(EtcdCredentials.Tls(settings, Url.IdnHost), stop);
            return tls;
        }
        catch
        {
            if (tls is not null)
            {
                await tls.DisposeAsync();
            }

            socket.Dispose();
            throw;
        }
    }
}
