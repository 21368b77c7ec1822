using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;

namespace ClusterRas.Agent;

/// <summary>The agent's sockets at one of its addresses.</summary>
internal sealed class Rail : IDisposable
{
    private const int IpLevel = 0;
    private const int FreeBind = 15;

    /// <exception cref="IOException">The port cannot be opened.</exception>
    public Rail(HostPort address)
    {
        (Address, Ip) = (address, IPAddress.Parse(address.Host));
        try
        {
            Datagrams = Bind(new(Ip.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false });
            Listener = Bind(new(Ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp));

            // The longest queue: with a full one, probes of a stalled agent would time out as if its machine were dead.
            Listener.Listen(int.MaxValue);
        }
        catch (SocketException error)
        {
            Datagrams?.Dispose();
            Listener?.Dispose();
            throw new IOException($"cannot listen on {address}: {error.Message}", error);
        }
    }

    public HostPort Address { get; }

    public IPAddress Ip { get; }

    /// <summary>For heartbeats and their replies.</summary>
    public Socket Datagrams { get; }

    /// <summary>For probes and metrics.</summary>
    public Socket Listener { get; }

    public void Dispose()
    {
        Datagrams.Dispose();
        Listener.Dispose();
    }

    private Socket Bind(Socket socket)
    {
        try
        {
            // The interface may get its address later.
            socket.SetRawSocketOption(IpLevel, FreeBind, BitConverter.GetBytes(1));
            socket.Bind(new IPEndPoint(Ip, Address.Port));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }
}
