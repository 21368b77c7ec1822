using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>How the kernel would send a packet.</summary>
/// <param name="NextHop">The gateway, or the destination itself if it is on the link.</param>
public sealed record Route(int Interface, IPAddress Source, IPAddress NextHop);

/// <summary>Looks up routes, interfaces and neighbours through rtnetlink(7). Not thread-safe.</summary>
public sealed partial class RoutingTable : IDisposable
{
    private const int HeaderLength = 16;
    private const ushort Error = 2;
    private const ushort GetLink = 18;
    private const ushort GetRoute = 26;
    private const ushort GetNeighbour = 30;

    private readonly SafeFileHandle netlink;
    private readonly byte[] buffer = new byte[32 * 1024];

    /// <exception cref="IOException">This process may not open a netlink socket.</exception>
    public RoutingTable()
    {
        const int afNetlink = 16;
        const int raw = 3;
        var descriptor = OpenSocket(afNetlink, raw | LibC.CloseOnExec | LibC.NonBlocking, 0);
        netlink =
            descriptor >= 0
                ? new SafeFileHandle(descriptor, ownsHandle: true)
                : throw new IOException($"cannot open a netlink socket: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Like <c>ip route get DESTINATION from SOURCE</c>; null: there is no route.</summary>
    public Route? FindRoute(IPAddress destination, IPAddress? source)
    {
        const ushort rtaDst = 1,
            rtaSrc = 2,
            rtaOif = 4,
            rtaGateway = 5,
            rtaPrefSrc = 7,
            rtaVia = 18;
        var bits = (byte)(destination.GetAddressBytes().Length * 8);
        byte[] header = [FamilyOf(destination), bits, source is null ? (byte)0 : bits, .. new byte[9]];
        byte[] query = [.. Attribute(rtaDst, destination), .. source is null ? [] : Attribute(rtaSrc, source)];
        if (Ask(GetRoute, header, query) is not { } reply || !reply.TryGetValue(rtaOif, out var index))
        {
            return null;
        }

        source ??= reply.TryGetValue(rtaPrefSrc, out var preferred) ? new IPAddress(preferred) : null;
        var nextHop =
            reply.TryGetValue(rtaGateway, out var gateway) ? new IPAddress(gateway)
            : reply.TryGetValue(rtaVia, out var via) ? new IPAddress(via.AsSpan(sizeof(ushort)))
            : destination;
        return source is null ? null : new Route(BitConverter.ToInt32(index), source, nextHop);
    }

    /// <summary>An interface's name, and whether it is Ethernet; null: it is gone.</summary>
    public (string Name, bool IsEthernet)? FindInterface(int index)
    {
        const ushort iflaIfName = 3,
            arphrdEther = 1;
        byte[] header = [0, 0, 0, 0, .. BitConverter.GetBytes(index), .. new byte[8]];
        return Ask(GetLink, header, [])?.GetValueOrDefault(iflaIfName) is { } name
            ? (Encoding.UTF8.GetString(name).TrimEnd('\0'), BitConverter.ToUInt16(header, 2) == arphrdEther)
            : null;
    }

    /// <summary>The next hop's MAC address; null: the neighbour cache does not have it.</summary>
    public PhysicalAddress? FindNeighbour(Route route)
    {
        const ushort ndaDst = 1,
            ndaLlAddr = 2;
        byte[] header = [FamilyOf(route.NextHop), 0, 0, 0, .. BitConverter.GetBytes(route.Interface), 0, 0, 0, 0];
        var reply = Ask(GetNeighbour, header, Attribute(ndaDst, route.NextHop));
        return reply?.GetValueOrDefault(ndaLlAddr) is { Length: 6 } mac ? new PhysicalAddress(mac) : null;
    }

    /// <inheritdoc />
    public void Dispose() => netlink.Dispose();

    private static byte FamilyOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork ? (byte)2 : (byte)10;

    private static byte[] Attribute(ushort type, IPAddress address)
    {
        var value = address.GetAddressBytes();
        return [.. BitConverter.GetBytes((ushort)(4 + value.Length)), .. BitConverter.GetBytes(type), .. value];
    }

    /// <summary>Returns the reply's attributes and overwrites <paramref name="header"/> with the reply's; null: not found.</summary>
    private Dictionary<ushort, byte[]>? Ask(ushort type, byte[] header, byte[] attributes)
    {
        const ushort isRequest = 1;
        byte[] request =
        [
            .. BitConverter.GetBytes(HeaderLength + header.Length + attributes.Length),
            .. BitConverter.GetBytes(type),
            .. BitConverter.GetBytes(isRequest),
            .. new byte[8],
            .. header,
            .. attributes,
        ];

        // The kernel queues its one reply before write(2) returns.
        var length = LibC.Write(netlink, request, out var errno) < 0 ? -1 : LibC.Read(netlink, buffer, out errno);
        if (length < 0)
        {
            throw new IOException($"netlink request failed: {LibC.Describe(errno)}");
        }

        if (BitConverter.ToUInt16(buffer, 4) == Error)
        {
            return null;
        }

        buffer.AsSpan(HeaderLength, header.Length).CopyTo(header);
        var found = new Dictionary<ushort, byte[]>();
        for (var at = HeaderLength + header.Length; at + 4 <= length; )
        {
            var size = Math.Clamp(BitConverter.ToUInt16(buffer, at), 4, length - at);
            found[BitConverter.ToUInt16(buffer, at + 2)] = buffer[(at + 4)..(at + size)];
            at += (size + 3) & ~3;
        }

        return found;
    }

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int domain, int type, int protocol);
}
