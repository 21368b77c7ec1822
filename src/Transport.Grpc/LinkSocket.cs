using System.Net;
using System.Net.Sockets;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Grpc;

/// <summary>The one TCP connection of one attempt; it leaves from the die's own address.</summary>
internal sealed class LinkSocket(GrpcLinkAddress address, GrpcTransport transport)
{
    private int isUsed;
    private volatile bool hasAnswered;

    /// <summary>How connecting failed; null: it did not.</summary>
    public LinkLoss? Loss { get; private set; }

    /// <summary>In words.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>A handler of its own for each attempt: calls of one handler would share a TCP connection.</summary>
    public SocketsHttpHandler CreateHandler() =>
        new()
        {
            ActivityHeadersPropagator = null,
            AllowAutoRedirect = false,
            ConnectCallback = ConnectAsync,
            ConnectTimeout = transport.Options.OpenWithin,
            EnableMultipleHttp2Connections = false,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            PooledConnectionLifetime = Timeout.InfiniteTimeSpan,
            UseCookies = false,
            UseProxy = false,
        };

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        if (Interlocked.Exchange(ref isUsed, 1) != 0)
        {
            // The handler's idea of a second try; ours has a back-off.
            throw new IOException("one connection for each attempt");
        }

        try
        {
            return await (
                transport.Options.Security?.ConnectAsync(address.Link.Peer, () => ConnectTcpAsync(stop), stop)
                ?? ConnectTcpAsync(stop)
            );
        }
        catch (IOException e) when (Loss is null && hasAnswered)
        {
            // Without a byte in return it proves nothing: a proxy in front of a dead machine accepts and closes, too.
            (Loss, Reason) = (LinkLoss.Rejected, e.Message);
            throw;
        }
    }

    private async Task<Stream> ConnectTcpAsync(CancellationToken stop)
    {
        var connectWithin = transport.Options.ConnectWithin;
        using var within = CancellationTokenSource.CreateLinkedTokenSource(stop);
        within.CancelAfter(connectWithin);
        try
        {
            return new NotingStream(await OpenAnyAsync(within.Token), this);
        }
        catch (SocketException e)
        {
            Loss = LossOf(e.SocketErrorCode);
            Reason = e.Message;
            throw;
        }
        catch (OperationCanceledException)
        {
            Loss = LinkLoss.Unreachable;
            Reason = $"no answer within {connectWithin.TotalMilliseconds:0} ms";
            throw;
        }
    }

    private async Task<Socket> OpenAsync(IPAddress remote, CancellationToken stop)
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            TcpOptions.Set(socket);
            TcpOptions.LimitSegments(socket);
            if (address.Local is { } local)
            {
                socket.Bind(new IPEndPoint(local, 0));
            }

            await socket.ConnectAsync(new IPEndPoint(remote, address.Peer.Port), stop);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<Socket> OpenAnyAsync(CancellationToken stop)
    {
        SocketException? failure = null;
        foreach (var remote in await transport.Resolver.ResolveAsync(address).WaitAsync(stop))
        {
            try
            {
                return await OpenAsync(remote, stop);
            }
            catch (SocketException e)
            {
                // A refusal shows that the machine is up, whatever its other addresses do.
                failure = failure?.SocketErrorCode == SocketError.ConnectionRefused ? failure : e;
            }
        }

        throw failure ?? new SocketException((int)SocketError.HostNotFound, $"cannot resolve {address.Peer.Host}");
    }

    private static LinkLoss LossOf(SocketError error) =>
        error switch
        {
            SocketError.ConnectionRefused => LinkLoss.Refused,
            SocketError.ConnectionReset or SocketError.ConnectionAborted => LinkLoss.Closed,
            _ => LinkLoss.Unreachable,
        };

    private sealed class NotingStream(Socket socket, LinkSocket owner) : NetworkStream(socket, ownsSocket: true)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            owner.hasAnswered ? base.ReadAsync(buffer, cancellationToken) : ReadFirstAsync(buffer, cancellationToken);

        private async ValueTask<int> ReadFirstAsync(Memory<byte> buffer, CancellationToken stop)
        {
            var count = await base.ReadAsync(buffer, stop);
            owner.hasAnswered = count > 0;
            return count;
        }
    }
}
