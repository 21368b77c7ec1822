using System.Net;
using System.Net.Sockets;

namespace ClusterRas.E2e.Fixture;

/// <summary>Makes n1's web console reachable on the host's loopback, through a Unix socket between the namespaces.</summary>
internal static class ConsoleForwarder
{
    private static UnixDomainSocketEndPoint Link => new(Path.Combine(Paths.Home, "console"));

    /// <summary>The half on the host. Picks a free port and prints its URL.</summary>
    public static async Task ServeLoopbackAsync()
    {
        using var listener = Listen(new IPEndPoint(IPAddress.Loopback, 0));
        Console.WriteLine($"http://{listener.LocalEndPoint}/");
        await ServeAsync(listener, Link);
    }

    /// <summary>The half in the test network. Serves until the process ends.</summary>
    public static void StartInside() => _ = ServeAsync(Listen(Link), IPEndPoint.Parse(Network.Endpoint(1, 0)));

    private static Socket Open(EndPoint at) => new(at.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);

    private static Socket Listen(EndPoint at)
    {
        var listener = Open(at);
        listener.Bind(at);
        listener.Listen();
        return listener;
    }

    private static async Task ServeAsync(Socket listener, EndPoint target)
    {
        while (true)
        {
            // A failed connection is closed, which is all that the browser needs to know.
            _ = ForwardAsync(await listener.AcceptAsync(), target);
        }
    }

    private static async Task ForwardAsync(Socket accepted, EndPoint target)
    {
        await using var client = new NetworkStream(accepted, ownsSocket: true);
        using var socket = Open(target);
        await socket.ConnectAsync(target);
        await using var server = new NetworkStream(socket);
        await Task.WhenAny(client.CopyToAsync(server), server.CopyToAsync(client));
    }
}
