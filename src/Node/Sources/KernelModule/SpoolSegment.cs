using System.Buffers.Binary;
using System.Runtime.InteropServices;
using ClusterRas.Files;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Where a datagram is in the spool. The default is nowhere.</summary>
internal readonly record struct SpoolPlace(SpoolSegment? Segment, int Slot);

/// <summary>One file of the spool, and its format, which docs/internals/formats.md describes. <see cref="DatagramSpool"/> guards its state.</summary>
internal sealed partial class SpoolSegment(string path)
{
    public const string Extension = ".spool";
    public const int SlotLength = 1152;
    public const int SlotCount = 1024;
    public const int Length = SlotCount * SlotLength;

    private const byte Format = 1;
    private const int HeaderLength = 12;
    private const int DontNeed = 4;

    public string Path => path;

    /// <summary>Its slots, until all of them are in the file.</summary>
    public NativeBuffer? Buffer { get; set; }

    /// <summary>How many slots are filled.</summary>
    public int Filled { get; set; }

    /// <summary>How many of those are in the file.</summary>
    public int Written { get; set; }

    /// <summary>How many of those have not been released.</summary>
    public int Used { get; set; }

    /// <summary>The file may exist.</summary>
    public bool HasFile { get; set; }

    public static void Encode(Span<byte> slot, ReadOnlySpan<byte> datagram, long unixMs)
    {
        (slot[0], slot[1]) = (Format, 0);
        BinaryPrimitives.WriteUInt16BigEndian(slot[2..], (ushort)datagram.Length);
        BinaryPrimitives.WriteInt64BigEndian(slot[4..], unixMs);
        datagram.CopyTo(slot[HeaderLength..SlotLength]);
        slot[(HeaderLength + datagram.Length)..SlotLength].Clear();
    }

    /// <summary>The datagram of a slot, which is still to be verified; empty: the slot is cut short or damaged.</summary>
    public static ReadOnlySpan<byte> Decode(ReadOnlySpan<byte> slot, out long unixMs)
    {
        unixMs = 0;
        if (slot.Length != SlotLength || slot[0] != Format)
        {
            return [];
        }

        unixMs = BinaryPrimitives.ReadInt64BigEndian(slot[4..]);
        var length = BinaryPrimitives.ReadUInt16BigEndian(slot[2..]);
        return length <= SlotLength - HeaderLength ? slot.Slice(HeaderLength, length) : [];
    }

    /// <summary>Writes slots without an fsync, which would delay the ledger's.</summary>
    /// <param name="startsWriteback">Linux is to write the file to the disk now, and not in half a minute.</param>
    public void Write(ReadOnlySpan<byte> slots, int firstSlot, bool startsWriteback)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = AtomicFile.OwnerOnly;
        }

        using var file = new FileStream(path, options);
        RandomAccess.Write(file.SafeFileHandle, slots, (long)firstSlot * SlotLength);
        if (startsWriteback)
        {
            _ = posix_fadvise(file.SafeFileHandle, 0, 0, DontNeed);
        }
    }

    public SafeFileHandle OpenRead() => File.OpenHandle(path, share: FileShare.ReadWrite);

    [LibraryImport("libc")]
    private static partial int posix_fadvise(SafeFileHandle file, long offset, long length, int advice);
}
