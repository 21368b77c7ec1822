using System.Net.Sockets;
using System.Text;

namespace ClusterRas.Evidence.Qmp;

/// <summary>One session with a QEMU monitor. It only queries; it never controls the guest.</summary>
internal sealed class QmpConnection : IDisposable
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReplyLimit = TimeSpan.FromSeconds(30);

    private readonly Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private byte[] buffer = [];
    private int length;

    /// <summary>Negotiates, and asks for the run state, which holds what happened before.</summary>
    public async Task OpenAsync(string path, CancellationToken stop)
    {
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), stop);
        buffer = new byte[64 * 1024];
        _ = await ReadAsync(ReplyLimit, stop)
            ?? throw new IOException("no greeting; a monitor serves one client, so give rasd its own");
        await SendAsync("qmp_capabilities", stop);
        await SendAsync("query-status", stop);
    }

    /// <summary>The next event or reply. When the monitor is idle, that is the run state.</summary>
    public async Task<QmpMessage> NextAsync(CancellationToken stop)
    {
        if (await ReadAsync(Idle, stop) is { } message)
        {
            return message;
        }

        await SendAsync("query-status", stop);
        return await ReadAsync(ReplyLimit, stop) ?? throw new IOException("QEMU does not answer");
    }

    public void Dispose() => socket.Dispose();

    private ValueTask<int> SendAsync(string command, CancellationToken stop) =>
        socket.SendAsync(Encoding.ASCII.GetBytes($"{{\"execute\":\"{command}\"}}\n"), stop);

    private async Task<QmpMessage?> ReadAsync(TimeSpan limit, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(limit);
        int end;
        while ((end = buffer.AsSpan(0, length).IndexOf((byte)'\n')) < 0)
        {
            if (length == buffer.Length)
            {
                throw new InvalidDataException("a message is larger than 64 KiB");
            }

            try
            {
                var count = await socket.ReceiveAsync(buffer.AsMemory(length), timeout.Token);
                length += count > 0 ? count : throw new IOException("QEMU closed the connection");
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                return null;
            }
        }

        var message = QmpMessage.Parse(buffer.AsMemory(0, end), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        length -= end + 1;
        buffer.AsSpan(end + 1, length).CopyTo(buffer);
        return message;
    }
}
