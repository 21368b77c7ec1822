using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which process of each peer is the latest, by the hellos that were let in. One may be held on its way, or read late, until the peer's
/// next process is there, or the one after.</summary>
/// <remarks>A node has one process at a time. So who answers a hello that left when another one was known already is the later of the two,
/// whatever their clocks and tags say (ADR 46).</remarks>
internal sealed class PeerProcesses
{
    /// <summary>No connection holds a frame for longer. Where two were started as one node by mistake, the one that is left is asked again by then.</summary>
    private static readonly TimeSpan HeldAtMost = TimeSpan.FromMinutes(1);

    private readonly Dictionary<NodeId, Latest> latest = [];
    private readonly Dictionary<ulong, Instant> replacedAt = [];

    /// <summary>A hello that answers our nonce is not of a process before the one that was let in last. An older version cannot show that.</summary>
    public bool IsLatest(Message.Hello hello) =>
        !latest.TryGetValue(hello.Node, out var there)
        || there.Nonce == hello.Nonce
        || hello.AnswersSentAt is null
        || hello.AnswersSentAt >= there.LetInAt;

    /// <summary>This hello was let in.</summary>
    /// <param name="sentAt">By the peer's clock, which begins anew with each boot; null: not told.</param>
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

    /// <summary>It is known to be of a process that another one of its node has followed.</summary>
    public bool IsFormer(Instant now, Message.Hello hello, Instant? sentAt) =>
        latest.TryGetValue(hello.Node, out var there)
        && there.Nonce != hello.Nonce
        && (
            there.Boot == hello.Boot.Id && sentAt is not null && there.SentAt is not null
                ? sentAt < there.SentAt
                : replacedAt.TryGetValue(hello.Nonce, out var at) && now - at <= HeldAtMost
        );

    private sealed record Latest(ulong Nonce, BootId Boot, Instant? SentAt, Instant LetInAt);
}
