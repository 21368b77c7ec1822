using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One piece of evidence about an incident. A later one with the same <see cref="Key"/> replaces it.</summary>
/// <param name="Type">One of <see cref="AttachmentTypes"/>.</param>
/// <param name="Source">One of <see cref="AttachmentSources"/>.</param>
/// <param name="UnixMs">When it happened, by the collector's clock.</param>
/// <param name="Summary">One line for the timeline.</param>
public sealed record Attachment(string Type, string Source, long UnixMs, string Summary)
{
    /// <summary>Largest text of an attachment, in UTF-8 bytes.</summary>
    public const int MaxTextBytes = 256 * 1024;

    /// <summary>Longest summary, name, location, cause or note, in UTF-8 bytes.</summary>
    public const int MaxFieldBytes = 512;

    /// <summary>Tells apart attachments of the same type and source, such as two SysRq keys.</summary>
    public string Name { get; init; } = "";

    /// <summary>One of <see cref="AttachmentStates"/>; empty if there is no progress to track, as for a log that arrived whole.</summary>
    public string State { get; init; } = "";

    /// <summary>Bytes of the text, or of the file at <see cref="Location"/> if there is no text.</summary>
    public long Size { get; init; }

    /// <summary>Lower-case hex digest of the text; empty: there is no text.</summary>
    public string Sha256 { get; init; } = "";

    /// <summary>Where the collector found it: a path or an address.</summary>
    public string Location { get; init; } = "";

    /// <summary>Why the node failed according to this evidence; empty: it does not say.</summary>
    public string Cause { get; init; } = "";

    /// <summary>Equal for crashes with the same cause and top frames; empty: none.</summary>
    public string Signature { get; init; } = "";

    /// <summary>The note of the site rule that matched. A site rule is the operator's description of a known issue.</summary>
    public string Note { get; init; } = "";

    /// <summary>The source can be spoofed, as console text can.</summary>
    public bool IsUnauthenticated { get; init; }

    /// <summary>The node that collected it.</summary>
    public NodeId Collector { get; init; }

    /// <summary>
    /// If not zero, a random number with which a collector reserves the key: the attachment is refused if the key is already taken.
    /// </summary>
    public ulong Claim { get; init; }

    /// <summary>The process that was on the crashing CPU.</summary>
    public RunningTask? Task { get; init; }

    /// <summary>What the scheduler had on the node when it was marked as failed.</summary>
    public Casualties? Casualties { get; init; }

    /// <summary>The jobs or pods on the node, if it was not marked as failed in the scheduler.</summary>
    /// <remarks>They do not count as lost, or as suspects for causing repeated crashes (docs/guides/jobs.md).</remarks>
    public Casualties? OnNode { get; init; }

    /// <summary>Identifies it within its incident.</summary>
    public (string Type, string Source, string Name) Key => (Type, Source, Name);
}

/// <summary>The newest version of an attachment, and its log entry.</summary>
public sealed record AttachmentRecord(LogIndex Index, Attachment Attachment);
