using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Tracks the latest process of each peer, so that a delayed hello from an earlier process cannot replace it.</summary>
/// <remarks>A node runs one process at a time. If a process answers a hello that we sent after accepting process A, it is therefore later
/// than A. This holds whatever their clocks and boot counters say.</remarks>
internal sealed class PeerProcesses
{
    /// <summary>We assume that no connection delays a frame for longer. The limit also lets the survivor back in if two processes were
    /// started as one node by mistake.</summary>
    private static readonly TimeSpan HeldAtMost = TimeSpan.FromMinutes(1);

    private readonly Dictionary<NodeId, Latest> latest = [];
    private readonly Dictionary<ulong, Instant> replacedAt = [];

    /// <summary>For a hello that echoes our nonce: whether it is from the accepted process or a later one.</summary>
    /// <remarks>A hello without <c>AnswersSentAt</c>, as from an older release, cannot prove this and is given the benefit of the
    /// doubt.</remarks>
    public bool IsLatest(Message.Hello hello) =>
        !latest.TryGetValue(hello.Node, out var there)
        || there.Nonce == hello.Nonce
        || hello.AnswersSentAt is null
        || hello.AnswersSentAt >= there.LetInAt;

    /// <summary>Records an accepted hello.</summary>
    /// <param name="sentAt">By the peer's clock, which restarts with each boot. Null if the frame had no timestamp.</param>
    public void Note(Instant now, Message.Hello hello, Instant? sentAt)
    {
        var there = latest.GetValueOrDefault(hello.Node);
        if (there?.Nonce == hello.Nonce)
        {
            return;
        }

        if (there is not null)
        {
            foreach (var (process, at) in replacedAt)
            {
                if (now - at > HeldAtMost)
                {
                    replacedAt.Remove(process);
                }
            }

            replacedAt[there.Nonce] = now;
        }

        latest[hello.Node] = new Latest(hello.Nonce, hello.Boot.Id, sentAt, now);
    }

    /// <summary>Whether the hello is known to come from a process that has been replaced.</summary>
    /// <remarks>Within one boot, the peer's timestamps decide. Otherwise we rely on the nonces that we recently saw being
    /// replaced.</remarks>
    public bool IsFormer(Instant now, Message.Hello hello, Instant? sentAt) =>
        latest.TryGetValue(hello.Node, out var there)
        && there.Nonce != hello.Nonce
        && (
            there.Boot == hello.Boot.Id && sentAt is not null && there.SentAt is not null
                ? sentAt < there.SentAt
                : replacedAt.TryGetValue(hello.Nonce, out var at) && now - at <= HeldAtMost
        );

    /// <param name="LetInAt">When we accepted this process, by our clock.</param>
    private sealed record Latest(ulong Nonce, BootId Boot, Instant? SentAt, Instant LetInAt);
}
