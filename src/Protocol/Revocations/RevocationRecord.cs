using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The certificates, tokens and console sessions that the log has revoked. None is ever taken back.</summary>
public sealed record RevocationRecord(ImmutableHashSet<string> Serials, ImmutableList<LogIndex> Retained)
{
    /// <summary>The most serial numbers and revocations by name in a log.</summary>
    public const int CountMax = 4096;

    /// <summary>The most serial numbers in one entry.</summary>
    public const int BatchMax = 32;

    /// <summary>Of an empty log.</summary>
    public static readonly RevocationRecord Empty = new([], []);

    /// <summary>By name, in any letter case: the Unix time in milliseconds up to which its tokens are revoked.</summary>
    public ImmutableDictionary<string, long> Holders { get; private init; } =
        ImmutableDictionary.Create<string, long>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Serial numbers that an order has revoked. They apply only to tokens, so a slip cannot cut off a server.</summary>
    public ImmutableHashSet<string> TokenSerials { get; private init; } = [];

    /// <summary>The console sessions whose users have signed out.</summary>
    public EndedSessions Sessions { get; init; } = EndedSessions.Empty;

    /// <summary>What counts towards <see cref="CountMax"/>.</summary>
    public int Count => Serials.Count + TokenSerials.Count + HolderOrders;

    /// <summary>Grows with everything that is revoked, so two servers can tell which of them is behind.</summary>
    public int Generation => Count + Sessions.Total;

    private int HolderOrders { get; init; }

    /// <summary>Whether the log can hold this serial number: 1 to 64 lower-case hex digits.</summary>
    public static bool IsSerial(string text) => text.Length is > 0 and <= 64 && text.All(char.IsAsciiHexDigitLower);

    /// <summary>The log has all of them.</summary>
    public bool Holds(EntryPayload.Revoked request) => request.Serials.All(Serials.Contains);

    /// <summary>The record after one more entry.</summary>
    public RevocationRecord Apply(LogIndex index, EntryPayload.Revoked revoked) =>
        Holds(revoked) ? this : this with { Serials = Serials.Union(revoked.Serials), Retained = Retained.Add(index) };

    /// <summary>The record after an accepted order that <see cref="Order.Revokes"/>.</summary>
    internal RevocationRecord Apply(LogIndex index, Order order) =>
        order.Kind == OrderKind.RevokeSerial
            ? this with
            {
                TokenSerials = TokenSerials.Add(order.Subject),
                Retained = Retained.Add(index),
            }
            : this with
            {
                Holders = Holders.SetItem(order.Subject, order.Audit.UnixMs),
                HolderOrders = HolderOrders + 1,
                Retained = Retained.Add(index),
            };

    /// <summary>On the master, with the appended record: the entry for an order to revoke.</summary>
    internal EntryPayload.Ordered Decide(Order order)
    {
        var isRevoked =
            order.Kind == OrderKind.RevokeSerial
                ? Serials.Contains(order.Subject) || TokenSerials.Contains(order.Subject)
                : Holders.GetValueOrDefault(order.Subject) >= order.Audit.UnixMs;
        return isRevoked
            ? new(order with { Subject = "" }, OrderRefusal.None)
            : new(order, Count < CountMax ? OrderRefusal.None : OrderRefusal.TooManyRevocations);
    }

    /// <summary>On the master, with the appended record: why the request is refused; empty: appended, or held already.</summary>
    internal MasterReply Decide(EntryPayload.Revoked request, Func<EntryPayload, bool> propose) =>
        Holds(request) ? ""
        : request.Serials.Count > BatchMax || !request.Serials.All(IsSerial) ? "malformed serial numbers"
        : Serials.Union(request.Serials).Count + TokenSerials.Count + HolderOrders > CountMax
            ? $"the ledger holds at most {CountMax} revocations"
        : propose(request) ? ""
        : MasterReply.Busy;

    /// <summary>On the master: an operator's request was admitted by a node that knew fewer revocations, perhaps not its caller's.</summary>
    internal bool Outdates(EntryPayload request, int known, ClusterState appended) =>
        known < Generation
        && request switch
        {
            EntryPayload.TopologyChanged changed => appended.Audit.FindTopology(changed) is null,
            EntryPayload.HandlerDropped => true,
            EntryPayload.Revoked => false,
            EntryPayload.OrderRequested asked => appended.Orders.Find(asked.Order.Id) is null,
            _ => AuditRecord.IsAudited(request) && appended.Audit.Find(request) is null,
        };
}
