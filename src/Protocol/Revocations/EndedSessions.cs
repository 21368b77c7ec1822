using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The console sessions whose users have signed out. Each is kept until it would have expired anyway.</summary>
public sealed record EndedSessions
{
    /// <summary>The most sessions that are kept. A further one is refused, because dropping one would make that session valid again.</summary>
    public const int CountMax = 8192;

    /// <summary>The limit for one user, so that nobody can use up the space of the others.</summary>
    public const int PerHolderMax = 256;

    public static readonly EndedSessions Empty = new();

    /// <summary>How many sessions have ever been ended, including expired ones.</summary>
    /// <remarks>It is part of <see cref="RevocationRecord.Generation"/>, so it must not fall when a session expires.</remarks>
    public int Total { get; private init; }

    public IEnumerable<EntryPayload.SessionEnded> Entries => All.Values.Select(static one => one.End);

    /// <summary>The entries that a snapshot must keep. The newest is always among them, so a replay restores <see cref="Total"/>.</summary>
    internal IEnumerable<LogIndex> Retained => All.Values.Select(static one => one.Index);

    private ImmutableDictionary<string, (LogIndex Index, EntryPayload.SessionEnded End)> All { get; init; } = [];

    public bool Contains(string session) => All.ContainsKey(session);

    /// <summary>When the session's user signed out; null: the log has no such sign-out.</summary>
    public long? EndedUnixMs(string session) => All.TryGetValue(session, out var one) ? one.End.AtUnixMs : null;

    internal EndedSessions Apply(LogIndex index, EntryPayload.SessionEnded end)
    {
        var expired = All.Where(one => one.Value.End.UntilUnixMs < end.AtUnixMs).Select(static one => one.Key);
        return new() { All = All.RemoveRange(expired).SetItem(end.Session, (index, end)), Total = end.Number };
    }

    /// <summary>Runs on the master's appended state. Returns the reason for a refusal, or empty if the log has the entry.</summary>
    internal MasterReply Decide(EntryPayload.SessionEnded request, Func<EntryPayload, bool> propose)
    {
        if (Contains(request.Session))
        {
            return "";
        }

        var kept = All.Values.Where(one => one.End.UntilUnixMs >= request.AtUnixMs).ToList();
        if (kept.Count >= CountMax || kept.Count(one => one.End.Holder == request.Holder) >= PerHolderMax)
        {
            return $"the ledger holds at most {CountMax} ended sessions, and {PerHolderMax} of one name";
        }

        return propose(request with { Number = Total + 1 }) ? "" : MasterReply.Busy;
    }
}
