using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The machines that keep asking to join and are refused, one record for each name and source address. Immutable.</summary>
/// <remarks>A record ends when the name joins, or when the master has seen no attempt for a few minutes.</remarks>
public sealed record RefusedJoins
{
    /// <summary>The most records that the master keeps in all.</summary>
    public const int CountMax = Limits.AgentCountMax;

    /// <summary>The most records that the master keeps for one name.</summary>
    public const int PerNameMax = 4;

    public static readonly RefusedJoins Empty = new();

    public int Count { get; private init; }

    /// <summary>The names that have a record, in ordinal order. Some may be those of running nodes.</summary>
    public IEnumerable<string> Names => ByName.Keys;

    /// <summary>Every record, by name.</summary>
    public IEnumerable<EntryPayload.JoinRefused> All => Rows.Select(static row => row.Join);

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained => Rows.Select(static row => row.Index);

    private ImmutableSortedDictionary<string, ImmutableArray<Row>> ByName { get; init; } =
        ImmutableSortedDictionary.Create<string, ImmutableArray<Row>>(StringComparer.Ordinal);

    private IEnumerable<Row> Rows => ByName.Values.SelectMany(static rows => rows);

    /// <summary>The records of one name, the newest last.</summary>
    public IEnumerable<EntryPayload.JoinRefused> Of(string name) => RowsOf(name).Select(static row => row.Join);

    /// <summary>The record with this request's name and source address; null: none.</summary>
    public EntryPayload.JoinRefused? Find(EntryPayload.AgentJoinRequested request) =>
        Of(request.Name).FirstOrDefault(known => known.Request.Source == request.Source);

    /// <summary>Whether this boot is known to be a second machine that uses the name.</summary>
    public bool IsDuplicate(EntryPayload.AgentJoinRequested request) =>
        DuplicatesOf(request.Name).Any(known => known.Boot == request.Boot);

    /// <summary>The requests of machines that were found running at the same time as the holder of this name.</summary>
    internal IEnumerable<EntryPayload.AgentJoinRequested> DuplicatesOf(string name) =>
        Of(name)
            .Where(static known => known.Refusal.Cause == JoinRefusalCause.Duplicate)
            .Select(static known => known.Request);

    /// <summary>Whether an operator has approved this boot at these addresses.</summary>
    public bool IsApproved(EntryPayload.AgentJoinRequested request) =>
        Find(request)?.Request is { IsApproved: true } known
        && known.Boot == request.Boot
        && known.Addresses == request.Addresses;

    /// <summary>
    /// Whether recording this refusal would change nothing. A duplicate's record is kept for the rest of its boot, even if the machine
    /// is later refused for another cause.
    /// </summary>
    internal bool Holds(EntryPayload.JoinRefused refused) =>
        Find(refused.Request) is { Request.IsApproved: false } known
        && known.Request.Boot == refused.Request.Boot
        && (
            known.Refusal.Cause == JoinRefusalCause.Duplicate
            || (known.Refusal == refused.Refusal && known.Request.Addresses == refused.Request.Addresses)
        );

    /// <param name="agents">The registry as it was before the entry.</param>
    internal RefusedJoins Apply(Entry entry, AgentRegistry agents) =>
        entry.Payload switch
        {
            EntryPayload.JoinRefused refused => Record(refused, entry.Index),
            _ when Count == 0 => this,
            // A join ends the refusals of that name, except those of other machines that are duplicates and must stay out.
            EntryPayload.Joined joined when agents.Active.TryGetValue(joined.Node, out var agent) => Without(
                agent.Name,
                known => known.Refusal.Cause != JoinRefusalCause.Duplicate || known.Request.Boot == joined.Boot.Id
            ),
            // The name is now bound to these addresses, which ends the refusals of calls from them.
            EntryPayload.AgentRegistered agent => Without(agent.Name, known =>
                agent.Addresses.Any(address => address.Host == known.Request.Source)
            ),
            _ => this,
        };

    private ImmutableArray<Row> RowsOf(string name) => ByName.GetValueOrDefault(name, []);

    private RefusedJoins Record(EntryPayload.JoinRefused refused, LogIndex index)
    {
        var (name, source) = (refused.Request.Name, refused.Request.Source);
        var others = RowsOf(name).RemoveAll(row => row.Join.Request.Source == source);
        return With(name, refused.IsOver ? others : others.Add(new(refused, index)));
    }

    private RefusedJoins Without(string name, Func<EntryPayload.JoinRefused, bool> isOver) =>
        ByName.TryGetValue(name, out var rows) ? With(name, rows.RemoveAll(row => isOver(row.Join))) : this;

    private RefusedJoins With(string name, ImmutableArray<Row> rows) =>
        new()
        {
            ByName = rows.IsEmpty ? ByName.Remove(name) : ByName.SetItem(name, rows),
            Count = Count - RowsOf(name).Length + rows.Length,
        };

    private readonly record struct Row(EntryPayload.JoinRefused Join, LogIndex Index);
}
