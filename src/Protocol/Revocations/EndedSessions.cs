using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The console sessions that were signed out of, each until it would have expired anyway.</summary>
public sealed record EndedSessions
{
    /// <summary>The most that are kept. One more is refused, since dropping one would revive it.</summary>
    public const int CountMax = 8192;

    /// <summary>The same for one name, so that nobody can use up the space of others.</summary>
    public const int PerHolderMax = 256;

    public static readonly EndedSessions Empty = new();

    /// <summary>How many the log has ever ended.</summary>
    public int Total { get; private init; }

    /// <summary>Those that are kept, in no order.</summary>
    public IEnumerable<EntryPayload.SessionEnded> Entries => All.Values.Select(static one => one.End);

    /// <summary>The entries that a snapshot must keep. The newest is always among them.</summary>
    internal IEnumerable<LogIndex> Retained => All.Values.Select(static one => one.Index);

    private ImmutableDictionary<string, (LogIndex Index, EntryPayload.SessionEnded End)> All { get; init; } = [];

    public bool Contains(string session) => All.ContainsKey(session);

    internal EndedSessions Apply(LogIndex index, EntryPayload.SessionEnded end)
    {
        var expired = All.Where(one => one.Value.End.UntilUnixMs < end.AtUnixMs).Select(static one => one.Key);
        return new() { All = All.RemoveRange(expired).SetItem(end.Session, (index, end)), Total = end.Number };
    }

    /// <summary>On the master, with the appended record: why the request is refused; empty: appended, or held already.</summary>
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
