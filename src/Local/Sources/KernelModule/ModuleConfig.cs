using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>One peer on one rail, with all that the kernel needs to reach it without its network stack.</summary>
public sealed record ModuleTarget(
    TopologyNode Peer,
    Die Rail,
    int Interface,
    string InterfaceName,
    IPEndPoint Local,
    IPEndPoint Remote,
    PhysicalAddress NextHop
);

/// <summary>What the module is armed with: <c>struct cras_config</c> in native/kmod/config.h.</summary>
/// <param name="Targets">Best first; none disarms.</param>
public sealed record ModuleConfig(
    NodeId Node,
    BootIdentity Boot,
    byte[] Key,
    WaitPolicy Wait,
    IReadOnlySet<EventKind> Kinds,
    IReadOnlyList<ModuleTarget> Targets
)
{
    /// <summary>The size of the module's target table.</summary>
    public const int TargetsMax = ModuleStatus.TargetsMax;

    private const int Abi = 2;
    private const int HeaderLength = 80;
    private const int TargetLength = 120;
    private const int TargetsEnd = HeaderLength + (TargetLength * TargetsMax);

    /// <summary>How much of the kernel log follows a panic's report.</summary>
    public int LogKib { get; init; }

    /// <summary>The bytes to write, and their hash, which the module's status repeats.</summary>
    public (byte[] Bytes, ulong Cookie) Encode()
    {
        var result = new byte[TargetsEnd + 8];
        var bytes = result.AsSpan();
        var events = (Kinds.Contains(EventKind.Panic) ? 1 : 0) | (Kinds.Contains(EventKind.KernelReboot) ? 2 : 0);
        BitConverter.TryWriteBytes(bytes, Abi);
        BitConverter.TryWriteBytes(bytes[4..], Node.Value);
        BitConverter.TryWriteBytes(bytes[16..], Wait.Panic.Ms);
        BitConverter.TryWriteBytes(bytes[20..], Wait.Reboot.Ms);
        BitConverter.TryWriteBytes(bytes[24..], (ushort)Boot.Counter);
        BitConverter.TryWriteBytes(bytes[26..], (ushort)events);
        BitConverter.TryWriteBytes(bytes[28..], Targets.Count);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[32..], Boot.Id.Value);
        Key.CopyTo(bytes[48..]);
        foreach (var (index, target) in Targets.Index())
        {
            Encode(target, bytes.Slice(HeaderLength + (TargetLength * index), TargetLength));
        }

        BitConverter.TryWriteBytes(bytes[TargetsEnd..], LogKib * 1024);
        (bytes[^4], bytes[^3], bytes[^2]) = ((byte)Wait.Conditions, (byte)Wait.Panic.Reason, (byte)Wait.Reboot.Reason);

        var cookie = BitConverter.ToUInt64(SHA256.HashData(bytes));
        BitConverter.TryWriteBytes(bytes[8..], cookie);
        return (result, cookie);
    }

    private static void Encode(ModuleTarget target, Span<byte> bytes)
    {
        BitConverter.TryWriteBytes(bytes, target.Peer.Id.Value);
        BitConverter.TryWriteBytes(bytes[4..], target.Interface);
        BitConverter.TryWriteBytes(bytes[8..], (ushort)target.Local.Port);
        BitConverter.TryWriteBytes(bytes[10..], (ushort)target.Remote.Port);
        bytes[12] = target.Remote.AddressFamily == AddressFamily.InterNetwork ? (byte)4 : (byte)6;
        target.NextHop.GetAddressBytes().CopyTo(bytes[18..]);
        target.Local.Address.GetAddressBytes().CopyTo(bytes[24..]);
        target.Remote.Address.GetAddressBytes().CopyTo(bytes[40..]);
        Encoding.ASCII.GetBytes(target.Peer.Name, bytes[56..]);
    }
}
