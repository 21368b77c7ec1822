using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>What operators did, as the log has it: the newest acts, oldest first.</summary>
public sealed record AuditRecord
{
    /// <summary>Acts that the core keeps, to recognize a repeated request. The archive has all.</summary>
    public const int EntriesMax = 200;

    /// <summary>Maps that are kept among them: each is a whole file.</summary>
    public const int TopologiesMax = 16;

    /// <summary>The record of an empty log.</summary>
    public static readonly AuditRecord Empty = new();

    /// <summary>The entries that say what was done.</summary>
    public ImmutableList<Entry> Entries { get; init; } = [];

    /// <summary><see cref="Entries"/> has every act after this entry. Zero: it has dropped none.</summary>
    public LogIndex CompleteAfter
    {
        get
        {
            var topologies = Entries.FindAll(static entry => entry.Payload is EntryPayload.TopologyChanged);
            var oldest =
                topologies.Count >= TopologiesMax ? topologies[0]
                : Entries.Count >= EntriesMax ? Entries[0]
                : null;
            return oldest is null ? default : new(oldest.Index.Value - 1);
        }
    }

    internal IEnumerable<LogIndex> Retained => Entries.Select(static entry => entry.Index);

    /// <summary>The entry that holds this very wish; null: none.</summary>
    public Entry? Find(EntryPayload proposal) => Entries.FindLast(entry => entry.Payload == proposal);

    /// <summary>The entry with the map that this wish asks for; null: none.</summary>
    public Entry? FindTopology(EntryPayload.TopologyChanged proposal) =>
        Entries.FindLast(entry =>
            entry.Payload is EntryPayload.TopologyChanged change
            && change.Text == proposal.Text
            && change.Audit == proposal.Audit
        );

    /// <summary>The record after one more entry.</summary>
    public AuditRecord Apply(Entry entry)
    {
        if (!IsAudited(entry.Payload))
        {
            return this;
        }

        var entries = Entries.Add(entry);
        if (
            entry.Payload is EntryPayload.TopologyChanged
            && entries.Count(auditEntry => auditEntry.Payload is EntryPayload.TopologyChanged) > TopologiesMax
        )
        {
            entries = entries.Remove(entries.First(auditEntry => auditEntry.Payload is EntryPayload.TopologyChanged));
        }

        return this with
        {
            Entries = entries.Count > EntriesMax ? entries.RemoveAt(0) : entries,
        };
    }

    public static bool IsAudited(EntryPayload payload) =>
        payload switch
        {
            EntryPayload.HandoverAsked
            or EntryPayload.StopPlanned
            or EntryPayload.Recovered
            or EntryPayload.LedgerLossAccepted
            or EntryPayload.TopologyChanged
            or EntryPayload.Muted
            or EntryPayload.Unmuted
            or EntryPayload.Audited
            or EntryPayload.NodesDeclared => true,
            EntryPayload.Bootstrapped bootstrapped => bootstrapped.Audit is not null,
            EntryPayload.LedgerLost lost => lost.Audit is not null,
            EntryPayload.HandlerDropped dropped => dropped.Audit is not null,
            EntryPayload.Revoked revoked => revoked.Audit is not null,
            EntryPayload.HoldDecided hold => hold.Audit is not null,
            EntryPayload.Closed closed => closed.Reason == CloseReason.Operator,
            EntryPayload.Ordered ordered => ordered.IsChange,

            // If these carry out an order, the order's own entry is the audit entry.
            EntryPayload.AgentsRemoved removed => removed is { IsExpiry: false, Order.Value: 0 },
            EntryPayload.NodesLabelled labelled => labelled.Order.Value == 0,
            EntryPayload.NoOp
            or EntryPayload.Joined
            or EntryPayload.Opened
            or EntryPayload.Reported
            or EntryPayload.Answered
            or EntryPayload.Released
            or EntryPayload.FellSilent
            or EntryPayload.SilenceSeen
            or EntryPayload.GroupChanged
            or EntryPayload.DiskLost
            or EntryPayload.HandlerDeclared
            or EntryPayload.ChannelDeclared
            or EntryPayload.Notified
            or EntryPayload.FeatureLevelRaised
            or EntryPayload.Attached
            or EntryPayload.SessionEnded
            or EntryPayload.BootDescribed
            or EntryPayload.AccessChecked
            or EntryPayload.AgentRegistered
            or EntryPayload.AgentJoinRequested
            or EntryPayload.JoinRefused
            or EntryPayload.ConditionChanged
            or EntryPayload.ConditionRequested
            or EntryPayload.OrderRequested
            or EntryPayload.OrderDone
            or EntryPayload.Unknown => false,
        };
}
