using System.Net;
using System.Net.Sockets;

namespace ClusterRas.Daemon.Tests;

/// <summary>Stands at a node's address, and passes connections on to where that node listens: at a rate, once one is set.</summary>
internal sealed class ThinRail : IDisposable
{
    private const int PieceBytes = 8 * 1024;

    private readonly TcpListener listener;
    private readonly IPEndPoint behind;
    private readonly CancellationTokenSource ended = new();

    /// <param name="node">Has one DIE, and is yet to start.</param>
    public ThinRail(RealNode node)
    {
        var address = IPEndPoint.Parse(node.Node.Dies[0].Grpc.ToString()!);
        listener = new TcpListener(address);
        listener.Start();
        using var trial = new Socket(SocketType.Stream, ProtocolType.Tcp);
        trial.Bind(new IPEndPoint(address.Address, 0));
        behind = (IPEndPoint)trial.LocalEndPoint!;
        node.Options.AddRange(["--listen", $"0={behind}"]);
        _ = AcceptAsync(ended.Token);
    }

    /// <summary>Of each direction of each connection; 0: as fast as can be.</summary>
    public int BytesPerSecond { get; set; }

    public void Dispose()
    {
        ended.Cancel();
        listener.Dispose();
        ended.Dispose();
    }

    private async Task AcceptAsync(CancellationToken stop)
    {
        while (true)
        {
            _ = JoinAsync(await listener.AcceptSocketAsync(stop), stop);
        }
    }

    private async Task JoinAsync(Socket caller, CancellationToken stop)
    {
        using var near = caller;
        using var far = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.NoDelay = true;
        await far.ConnectAsync(behind, stop);
        await Task.WhenAny(PassAsync(near, far, stop), PassAsync(far, near, stop));
    }

    private async Task PassAsync(Socket from, Socket to, CancellationToken stop)
    {
        var piece = new byte[PieceBytes];
        while (await from.ReceiveAsync(piece, stop) is > 0 and var length)
        {
            if (BytesPerSecond is > 0 and var rate)
            {
                // The time that these bytes take on the rail: this is the fault, and waits for nothing.
                await Task.Delay(1000 * length / rate, stop);
            }

            await to.SendAsync(piece.AsMemory(0, length), stop);
        }
    }
}
