using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterRas.Local.Probes;

/// <summary>A minimal HTTP server, which also accepts the servers' TCP probes. One request per connection.</summary>
/// <param name="answer">Gets the path of a GET request, and an empty text for any other.</param>
public sealed class TextListener(Func<string, Task<TextAnswer>> answer)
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
                _ = ServeAsync(await listener.AcceptAsync());
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (SocketException error)
            {
                // A probe resets its connection at once. Anything else is a lack of descriptors or memory.
                var isProbe = error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset;
                await Task.Delay(isProbe ? 0 : 100);
            }
        }
    }

    private static string PathOf(ReadOnlySpan<byte> request) =>
        request.StartsWith("GET "u8) && request[4..].IndexOfAny(" ?"u8) is >= 0 and var length
            ? Encoding.ASCII.GetString(request.Slice(4, length))
            : "";

    private static string Phrase(HttpStatusCode status) =>
        status switch
        {
            HttpStatusCode.OK => "OK",
            HttpStatusCode.NotFound => "Not Found",
            _ => "Service Unavailable",
        };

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
                    length == request.Length ? 0 : await socket.ReceiveAsync(request.AsMemory(length), limit.Token);
                if (count == 0)
                {
                    return;
                }

                length += count;
            }

            var (status, body, type) = await answer(PathOf(request));
            var response =
                $"HTTP/1.1 {(int)status} {Phrase(status)}\r\nContent-Type: {type}\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}";
            await socket.SendAsync(Encoding.ASCII.GetBytes(response), limit.Token);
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
