using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The server's nfsstat4, or <see cref="Rejected"/>.</summary>
internal sealed class NfsException(uint status)
    : IOException(status == Rejected ? "the call was rejected" : $"NFS error {status}")
{
    public const uint NotPermitted = 1;
    public const uint NoEntry = 2;
    public const uint AccessDenied = 13;
    public const uint NotDirectory = 20;

    /// <summary>The RPC layer refused the version or the credentials.</summary>
    public const uint Rejected = uint.MaxValue;

    public uint Status { get; } = status;
}

/// <summary>
/// The stateless, read-only operations of NFSv4.0, as root with AUTH_SYS. Unlike a mount, this works in rasd's
/// sandbox and can always be cancelled. Calls block.
/// </summary>
internal sealed class NfsClient(NetworkStream stream, CancellationToken deadline) : IDisposable
{
    private const uint Program = 100003;
    private const uint OpAccess = 3;
    private const uint OpGetAttr = 9;
    private const uint OpLookup = 15;
    private const uint OpPutRoot = 24;
    private const uint OpReadDir = 26;
    private const uint AccessExtend = 8;

    // Bits of the second word of an attribute mask.
    private const uint SpaceAvailable = 1 << (42 - 32);
    private const uint TimeModified = 1 << (53 - 32);
    private const uint LastFragment = 1u << 31;
    private const int ReplyBytesMax = 64 * 1024;
    private const int EntriesMax = 100_000;

    private uint _callId = (uint)Random.Shared.Next();
    private readonly MemoryStream _reply = new();

    /// <summary>By default, servers refuse clients on other ports.</summary>
    public bool HasReservedPort => stream.Socket.LocalEndPoint is IPEndPoint { Port: < 1024 };

    public static NfsClient Connect(string host, int port, CancellationToken deadline)
    {
        var failure = new SocketException((int)SocketError.HostNotFound);
        foreach (var address in Dns.GetHostAddressesAsync(host, deadline).GetAwaiter().GetResult())
        {
            // No TIME_WAIT, because reserved ports are few.
            var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            {
                LingerState = new(true, 0),
            };
            try
            {
                BindReservedPort(socket);
                socket.ConnectAsync(address, port, deadline).AsTask().GetAwaiter().GetResult();
                return new(new(socket, ownsSocket: true), deadline);
            }
            catch (SocketException error)
            {
                socket.Dispose();
                failure = error;
            }
            catch (OperationCanceledException)
            {
                socket.Dispose();
                throw;
            }
        }

        throw failure;
    }

    public bool ServesVersion3() => Call(version: 3, procedure: 0, []);

    public bool CanCreateIn(string directory)
    {
        Compound(directory, OpAccess, AccessExtend);
        var supported = ReadWord();
        return (supported & ReadWord() & AccessExtend) != 0;
    }

    public long? FreeBytes(string directory)
    {
        Compound(directory, OpGetAttr, 2, 0, SpaceAvailable);
        return ReadAttribute();
    }

    public List<TargetFile> List(string directory)
    {
        List<TargetFile> entries = [];
        uint[] cookie = [0, 0];
        uint[] verifier = [0, 0];
        do
        {
            Compound(
                directory,
                [OpReadDir, .. cookie, .. verifier, ReplyBytesMax / 2, ReplyBytesMax / 2, 2, 0, TimeModified]
            );
            verifier = [ReadWord(), ReadWord()];
            while (ReadWord() != 0)
            {
                cookie = [ReadWord(), ReadWord()];
                entries.Add(
                    new(Encoding.UTF8.GetString(ReadOpaque()), DateTime.UnixEpoch.AddSeconds(ReadAttribute() ?? 0))
                );
                if (entries.Count > EntriesMax || entries[^1].Path.Length > 255)
                {
                    throw new IOException($"the listing of {directory} is too long");
                }
            }
        } while (ReadWord() == 0);
        return entries;
    }

    public void Dispose()
    {
        stream.Dispose();
        _reply.Dispose();
    }

    private static void BindReservedPort(Socket socket)
    {
        var any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        // .NET sets SO_REUSEADDR, so bind alone does not detect a port that an NFS mount uses.
        var used = System
            .Net.NetworkInformation.IPGlobalProperties.GetIPGlobalProperties()
            .GetActiveTcpConnections()
            .Select(connection => connection.LocalEndPoint.Port);
        foreach (var port in Enumerable.Range(665, 359).Except(used).Shuffle().Take(16))
        {
            try
            {
                socket.Bind(new IPEndPoint(any, port));
                return;
            }
            catch (SocketException)
            {
                // In use, or this process is not privileged. An ordinary port may still be accepted.
            }
        }
    }

    /// <summary>Walks to a directory and runs one operation there, whose result is next in the reply.</summary>
    private void Compound(string directory, params uint[] operation)
    {
        var names = Path.GetFullPath(directory, "/").Split('/', StringSplitOptions.RemoveEmptyEntries);
        // An empty tag, minor version 0, and the number of operations.
        List<byte> request = [.. Encode(0, 0, (uint)names.Length + 2, OpPutRoot)];
        foreach (var name in names.Select(Encoding.UTF8.GetBytes))
        {
            request.AddRange([.. Encode(OpLookup, (uint)name.Length), .. name, .. new byte[-name.Length & 3]]);
        }

        var status = Call(version: 4, procedure: 1, [.. request, .. Encode(operation)])
            ? ReadWord()
            : NfsException.Rejected;
        if (status != 0)
        {
            throw new NfsException(status);
        }

        ReadOpaque();
        // The result count, then each operation's number and status.
        _reply.Position += 4 + (8 * (names.Length + 2));
    }

    private bool Call(uint version, uint procedure, byte[] arguments)
    {
        // AUTH_SYS with no host name, uid 0, gid 0 and no groups; then an empty verifier.
        uint[] credentials = [1, 20, 0, 0, 0, 0, 0, 0, 0];
        byte[] call = [.. Encode([++_callId, 0, 2, Program, version, procedure, .. credentials]), .. arguments];
        byte[] record = [.. Encode(LastFragment | (uint)call.Length), .. call];
        stream.WriteAsync(record, deadline).AsTask().GetAwaiter().GetResult();
        _reply.SetLength(0);
        for (var mark = 0u; mark < LastFragment; )
        {
            mark = BinaryPrimitives.ReadUInt32BigEndian(Receive(4));
            _reply.Write(Receive(mark & ~LastFragment));
        }

        _reply.Position = 0;
        if (ReadWord() != _callId || ReadWord() != 1)
        {
            throw Malformed();
        }

        if (ReadWord() != 0)
        {
            return false;
        }

        // The verifier precedes the accept status.
        ReadWord();
        ReadOpaque();
        return ReadWord() == 0;
    }

    private byte[] Receive(uint count)
    {
        var bytes = _reply.Length + count <= ReplyBytesMax ? new byte[count] : throw Malformed();
        stream.ReadExactlyAsync(bytes, deadline).AsTask().GetAwaiter().GetResult();
        return bytes;
    }

    private uint ReadWord()
    {
        Span<byte> bytes = stackalloc byte[4];
        _reply.ReadExactly(bytes);
        return BinaryPrimitives.ReadUInt32BigEndian(bytes);
    }

    private byte[] ReadOpaque()
    {
        var bytes = ReadWord() is <= ReplyBytesMax and var length ? new byte[length] : throw Malformed();
        _reply.ReadExactly(bytes);
        _reply.Position += -bytes.Length & 3;
        return bytes;
    }

    /// <summary>The first 64 bits of the one requested attribute; null if the server lacks it.</summary>
    private long? ReadAttribute()
    {
        for (var maskWords = ReadWord(); maskWords > 0; maskWords--)
        {
            ReadWord();
        }

        return BinaryPrimitives.TryReadInt64BigEndian(ReadOpaque(), out var value) ? value : null;
    }

    private static byte[] Encode(params uint[] words)
    {
        var bytes = new byte[words.Length * 4];
        for (var at = 0; at < words.Length; at++)
        {
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(at * 4), words[at]);
        }

        return bytes;
    }

    private static IOException Malformed() => new("the reply is not NFS");
}
