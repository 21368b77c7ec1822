using ClusterRas.Protocol;

namespace ClusterRas.Transport.Grpc;

/// <summary>What a cluster at rest says again and again: nothing in it is lost with one of them, for the next says the same.</summary>
internal sealed class SmallTalk(TimeSpan quietAfter)
{
    private Instant? spokenAt;
    private Message.Presence? lastPresence;
    private LogIndex lastMatched;

    /// <summary>Of a kind that may come as a datagram.</summary>
    public static bool Is(Message message) =>
        message
            is Message.Heartbeat
                or Message.LinkAck
                or Message.AppendEntries { Entries.Count: 0 }
                or Message.AppendEntriesReply
                or Message.Presence;

    /// <summary>Whether this one may leave as a datagram. To be asked of each frame of a link, in order.</summary>
    /// <remarks>Raft's beats must not overtake the entries before them, or the follower refuses them and gets the entries again: while the
    /// link has more to say than this they go behind it. And a reply or presence that says something new is worth a stream that repeats what is lost.</remarks>
    public bool MayFly(Frame frame, Instant now)
    {
        switch (frame.Message)
        {
            case Message.Heartbeat or Message.LinkAck:
                return true;
            case Message.AppendEntries { Entries.Count: 0 }:
                return IsQuiet(now);
            case Message.AppendEntriesReply reply:
                var isNews = frame.Sequence != 0 || reply.Matched != lastMatched;
                lastMatched = reply.Matched;
                return !isNews && IsQuiet(now);
            case Message.Presence presence:
                var isRepeated = presence == lastPresence;
                lastPresence = presence;
                return isRepeated;
            default:
                spokenAt = now;
                return false;
        }
    }

    private bool IsQuiet(Instant now) => spokenAt is not { } at || now - at > quietAfter;
}
