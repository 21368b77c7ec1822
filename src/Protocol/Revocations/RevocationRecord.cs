using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The certificates, tokens and console sessions that the log has revoked. None is ever taken back.</summary>
/// <param name="Serials">Serial numbers from a certificate revocation list. They apply to certificates and tokens.</param>
/// <param name="Retained">The entries that a snapshot must keep, apart from those of <see cref="Sessions"/>.</param>
public sealed record RevocationRecord(ImmutableHashSet<string> Serials, ImmutableList<LogIndex> Retained)
{
    /// <summary>The most serial numbers and revocations by name in a log.</summary>
    public const int CountMax = 4096;

    /// <summary>The most serial numbers in one entry.</summary>
    public const int BatchMax = 32;

    public static readonly RevocationRecord Empty = new([], []);

    /// <summary>For each holder's name, ignoring case: tokens issued up to this Unix time in milliseconds are revoked.</summary>
    public ImmutableDictionary<string, long> Holders { get; private init; } =
        ImmutableDictionary.Create<string, long>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Serial numbers revoked by an order. They apply only to tokens, so that a mistyped one cannot revoke a server's
    /// certificate.</summary>
    public ImmutableHashSet<string> TokenSerials { get; private init; } = [];

    /// <summary>The console sessions whose users have signed out.</summary>
    public EndedSessions Sessions { get; init; } = EndedSessions.Empty;

    /// <summary>The number of revocations, without the sessions, which have their own limit.</summary>
    public int Count => Serials.Count + TokenSerials.Count + HolderOrders;

    /// <summary>Grows with everything that is revoked, so two servers can tell which of them is behind.</summary>
    public int Generation => Count + Sessions.Total;

    /// <summary>The number of revocations by name. A name that is revoked again counts again, so that the generation grows.</summary>
    private int HolderOrders { get; init; }

    /// <summary>Whether the log can hold this serial number: 1 to 64 lower-case hex digits.</summary>
    public static bool IsSerial(string text) => text.Length is > 0 and <= 64 && text.All(char.IsAsciiHexDigitLower);

    public bool Holds(EntryPayload.Revoked request) => request.Serials.All(Serials.Contains);

    public RevocationRecord Apply(LogIndex index, EntryPayload.Revoked revoked) =>
        Holds(revoked) ? this : this with { Serials = Serials.Union(revoked.Serials), Retained = Retained.Add(index) };

    /// <summary>The record after an accepted order.</summary>
    internal RevocationRecord Apply(LogIndex index, Order.Revoke order) =>
        order.IsSerial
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

    /// <summary>Runs on the master's appended state. If the subject is already revoked, the entry has an empty subject and changes
    /// nothing.</summary>
    internal EntryPayload.Ordered Decide(Order.Revoke order)
    {
        var isRevoked = order.IsSerial
            ? Serials.Contains(order.Subject) || TokenSerials.Contains(order.Subject)
            : Holders.GetValueOrDefault(order.Subject) >= order.Audit.UnixMs;
        return isRevoked
            ? new(order with { Subject = "" }, OrderRefusal.None)
            : new(order, Count < CountMax ? OrderRefusal.None : OrderRefusal.TooManyRevocations);
    }

    /// <summary>Runs on the master's appended state. Returns the reason for a refusal, or empty if the log has the serial numbers.</summary>
    internal MasterReply Decide(EntryPayload.Revoked request, Func<EntryPayload, bool> propose)
    {
        if (Holds(request))
        {
            return "";
        }

        if (request.Serials.Count > BatchMax || !request.Serials.All(IsSerial))
        {
            return "malformed serial numbers";
        }

        if (Serials.Union(request.Serials).Count + TokenSerials.Count + HolderOrders > CountMax)
        {
            return $"the ledger holds at most {CountMax} revocations";
        }

        return propose(request) ? "" : MasterReply.Busy;
    }

    /// <summary>How many revocations can concern a request. Sign-outs do not count for a command with a ticket, because its server has
    /// caught up with the master and then checked the caller's own session.</summary>
    internal int CountFor(EntryPayload request) =>
        request is EntryPayload.Command { Ticket: not null } ? Count : Generation;

    /// <summary>Whether the master must refuse an operator's request because the node that accepted it knew fewer revocations.</summary>
    /// <remarks>That node may have accepted a credential that is already revoked. A request that is already in the log is not refused, so
    /// that a retransmission gets the same answer.</remarks>
    /// <param name="known">What <see cref="CountFor"/> returned on that node when it authorized the caller.</param>
    internal bool Outdates(EntryPayload request, int known, ClusterState appended) =>
        known < CountFor(request)
        && request switch
        {
            EntryPayload.Command { Ticket: { } ticket } => appended.Commands.Find(ticket.Id) is null,
            EntryPayload.TopologyChanged changed => appended.Audit.FindTopology(changed) is null,
            EntryPayload.HandlerDropped => true,
            EntryPayload.Revoked => false,
            EntryPayload.OrderRequested asked => appended.Orders.Find(asked.Order.Id) is null,
            _ => AuditRecord.IsAudited(request) && appended.Audit.Find(request) is null,
        };
}
