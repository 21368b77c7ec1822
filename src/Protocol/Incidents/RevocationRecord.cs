using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The serial numbers of the certificates and tokens that the log has revoked. None is ever taken back.</summary>
public sealed record RevocationRecord(ImmutableHashSet<string> Serials, ImmutableList<LogIndex> Retained)
{
    /// <summary>The most serial numbers in a log.</summary>
    public const int CountMax = 4096;

    /// <summary>The most serial numbers in one entry.</summary>
    public const int BatchMax = 32;

    /// <summary>Of an empty log.</summary>
    public static readonly RevocationRecord Empty = new([], []);

    /// <summary>Whether the log can hold this serial number: 1 to 64 lower-case hex digits.</summary>
    public static bool IsSerial(string text) => text.Length is > 0 and <= 64 && text.All(char.IsAsciiHexDigitLower);

    /// <summary>The log has all of them.</summary>
    public bool Holds(EntryPayload.Revoked request) => request.Serials.All(Serials.Contains);

    /// <summary>The record after one more entry.</summary>
    public RevocationRecord Apply(LogIndex index, EntryPayload.Revoked revoked) =>
        Holds(revoked) ? this : new(Serials.Union(revoked.Serials), Retained.Add(index));

    /// <summary>On the master, with the appended record: why the request is refused; empty: appended, or held already.</summary>
    internal MasterReply Decide(EntryPayload.Revoked request, Func<EntryPayload, bool> propose) =>
        Holds(request) ? ""
        : request.Serials.Count > BatchMax || !request.Serials.All(IsSerial) ? "malformed serial numbers"
        : Serials.Union(request.Serials).Count > CountMax ? $"the ledger holds at most {CountMax} revocations"
        : propose(request) ? ""
        : MasterReply.Busy;

    /// <summary>On the master: an operator's request was admitted by a node that knew fewer revocations, perhaps not its caller's.</summary>
    internal bool Outdates(EntryPayload request, int known, IncidentBook appended) =>
        known < Serials.Count
        && request switch
        {
            EntryPayload.MapChanged changed => appended.Audit.FindMap(changed) is null,
            EntryPayload.HandlerDropped => true,
            EntryPayload.OrderRequested asked => appended.Orders.Find(asked.Order.Id) is null,
            _ => AuditRecord.IsAct(request) && appended.Audit.Find(request) is null,
        };
}
