using System.Net.Sockets;
using System.Text;

namespace ClusterRas.Agent;

/// <summary>Accepts the servers' probes, and answers <c>GET /metrics</c>. One request per connection.</summary>
internal sealed class MetricsListener(Func<string> metrics)
{
    private const int ConnectionsMax = 16;
    private const int RequestBytesMax = 8192;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private int connections;

    /// <summary>Runs until the listener is closed.</summary>
    public async Task RunAsync(Socket listener)
    {
        while (true)
        {
            try
            {
                _ = ServeAsync(await listener.AcceptAsync().ConfigureAwait(false));
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (SocketException error)
            {
                // A probe resets its connection at once. Anything else is a lack of descriptors or memory.
                var isProbe = error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset;
                await Task.Delay(isProbe ? 0 : 100).ConfigureAwait(false);
            }
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        using var socket = connection;
        try
        {
            if (Interlocked.Increment(ref connections) > ConnectionsMax)
            {
                return;
            }

            using var limit = new CancellationTokenSource(RequestTimeout);
            var (request, length) = (new byte[RequestBytesMax], 0);
            while (request.AsSpan(0, length).IndexOf("\r\n\r\n"u8) < 0)
            {
                var count =
                    length == request.Length
                        ? 0
                        : await socket.ReceiveAsync(request.AsMemory(length), limit.Token).ConfigureAwait(false);
                if (count == 0)
                {
                    return;
                }

                length += count;
            }

            var (status, body) =
                request.AsSpan().StartsWith("GET /metrics "u8) || request.AsSpan().StartsWith("GET /metrics?"u8)
                    ? ("200 OK", metrics())
                    : ("404 Not Found", "This is a ClusterRas agent; it serves only GET /metrics.\n");
            var response =
                $"HTTP/1.1 {status}\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}";
            await socket.SendAsync(Encoding.ASCII.GetBytes(response), limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // A probe, or a client that went away.
        }
        finally
        {
            Interlocked.Decrement(ref connections);
        }
    }
}
