using System.Net.Sockets;
using Grpc.Net.Client;

namespace ClusterRas.Wire;

/// <summary>gRPC channels to one node, without proxies and without grpc-dotnet's reconnect back-off.</summary>
/// <remarks>By default a channel fails calls for up to two minutes after a node is back. A connect callback turns that off.</remarks>
public static class DirectChannel
{
    /// <summary>A channel on which any call connects if there is no connection.</summary>
    public static GrpcChannel ForAddress(string address) =>
        GrpcChannel.ForAddress(
            address,
            new GrpcChannelOptions { HttpHandler = CreateHandler(), DisposeHttpClient = true }
        );

    /// <summary>The handler of such a channel, for callers that set further options.</summary>
    public static SocketsHttpHandler CreateHandler() =>
        new()
        {
            AllowAutoRedirect = false,
            ConnectCallback = ConnectAsync,
            EnableMultipleHttp2Connections = true,
            UseCookies = false,
            UseProxy = false,
        };

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
