using ClusterRas.Codec;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>A frame on the wire: the bytes that the product sends, whose times are ages and remaining durations.</summary>
/// <remarks>Nearly all that is sent says no time but that of its sending. To read the bytes of such a frame gives back what was
/// written, so none are made of it where nobody asks for bytes.</remarks>
internal sealed class PackedFrame
{
    private const int FlipsMax = 8;
    private readonly Frame? timeless;
    private readonly byte[] bytes = [];

    /// <param name="asBytes">Whatever it says.</param>
    public PackedFrame(Frame frame, Instant sentAt, bool asBytes)
    {
        if (asBytes || SaysTime(frame.Message))
        {
            bytes = FrameCodec.Encode(frame, sentAt);
        }
        else
        {
            // The wire has whole microseconds, and 0 is none.
            var microseconds = sentAt.Nanoseconds / 1000;
            timeless = frame with { SentAt = microseconds > 0 ? new Instant(microseconds * 1000) : null };
        }
    }

    private PackedFrame(byte[] bytes) => (this.bytes, IsDamaged) = (bytes, true);

    /// <summary>These are not the bytes that were sent: the door that guards the wire will not let them in.</summary>
    public bool IsDamaged { get; }

    /// <summary>What a cluster at rest says again and again, which the product sends as datagrams.</summary>
    public bool IsSmallTalk =>
        timeless
            is { Message: Message.Heartbeat or Message.LinkAck or Message.AppendEntries { Entries.Count: 0 } }
                or { Sequence: 0, Message: Message.AppendEntriesReply };

    /// <summary>The frame as the receiver reads it, on its own clock.</summary>
    /// <param name="refusal">Why the receiver cannot read it; nobody of ours sends such.</param>
    public Frame? Open(Instant now, out string? refusal)
    {
        refusal = null;
        return timeless ?? (FrameCodec.TryDecode(bytes, now, out var opened, out refusal) ? opened : null);
    }

    /// <summary>Some bits are not what they were. Only of one that is bytes.</summary>
    public PackedFrame Corrupted(Prng chance)
    {
        var damaged = (byte[])bytes.Clone();
        for (var i = chance.Below(FlipsMax); i >= 0; i--)
        {
            damaged[chance.Below(damaged.Length)] ^= (byte)(1 << (int)chance.Below(8));
        }

        return new PackedFrame(damaged);
    }

    /// <summary>The end is missing. Only of one that is bytes.</summary>
    public PackedFrame Truncated(Prng chance) => new(bytes[..(int)chance.Below(bytes.Length)]);

    private static bool SaysTime(Message message) =>
        message switch
        {
            Message.Reporting or Message.Relayed => true,
            Message.PreVote vote => vote.Because is not null,
            Message.RequestVote vote => vote.Because is not null,
            Message.AppendEntries append => append.Held > TimeSpan.Zero,
            _ => Freshness.DecidedAt(message) is not null,
        };
}
