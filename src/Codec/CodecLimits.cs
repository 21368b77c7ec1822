using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Codec;

/// <summary>Size limits for frames. A receiver rejects a frame that exceeds them, and a sender truncates free text to fit.</summary>
public static class CodecLimits
{
    /// <summary>Largest encoded frame: 4 MiB.</summary>
    public const int FrameBytesMax = 4 * 1024 * 1024;

    /// <summary>Largest frame that travels in pieces on the bulk stream: 64 MiB.</summary>
    public const int BulkBytesMax = 64 * 1024 * 1024;

    /// <summary>Longest free text, in UTF-16 characters: 512.</summary>
    public const int TextLengthMax = FreeText.LengthMax;

    /// <summary>Largest encoded detail of an event: 8 KiB.</summary>
    public const int DetailBytesMax = 8 * 1024;

    /// <summary>Most NUMA nodes of one detail: 256.</summary>
    public const int NumaNodesMax = 256;

    /// <summary>Most handlers of a node or an incident: 256.</summary>
    public const int HandlersMax = HandlerDeclaration.CountMax;

    /// <summary>Most entries of one AppendEntries: 1,024.</summary>
    public const int EntriesPerAppendMax = 1024;

    /// <summary>The most hops that a relayed message may have left.</summary>
    public const int HopsMax = 2;

    /// <summary>Hex digits of a topology digest.</summary>
    public const int DigestLength = 64;

    /// <summary>The most ancestor digests sent with a topology: 65, one more than are stored.</summary>
    public const int TopologyAncestorsMax = TopologyRecord.AncestorsMax + 1;

    /// <summary>The longest encodable duration: 100 years, in ms. Longer ones are clamped to it.</summary>
    public const long DurationMsMax = 36_525L * 24 * 3_600_000;

    /// <summary>The end of the year 9999, in ms since 1970.</summary>
    public const long UnixMsMax = 253_402_300_799_999;
}
