using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the newest audit entries, oldest first.</summary>
public sealed record AuditRecord
{
    /// <summary>How many entries the core keeps in order to recognize a repeated request. The archive has all of them.</summary>
    public const int EntriesMax = 200;

    /// <summary>Topology changes have a lower limit, because each contains a whole file.</summary>
    public const int TopologiesMax = 16;

    public static readonly AuditRecord Empty = new();

    public ImmutableList<Entry> Entries { get; init; } = [];

    /// <summary><see cref="Entries"/> contains every audit entry after this index; zero if none has been dropped.</summary>
    public LogIndex CompleteAfter
    {
        get
        {
            var topologies = Entries.FindAll(static entry => entry.Payload is EntryPayload.TopologyChanged);
            if (topologies.Count >= TopologiesMax)
            {
                return new(topologies[0].Index.Value - 1);
            }

            return Entries.Count >= EntriesMax ? new(Entries[0].Index.Value - 1) : default;
        }
    }

    internal IEnumerable<LogIndex> Retained => Entries.Select(static entry => entry.Index);

    /// <summary>The entry whose payload equals this proposal, if any.</summary>
    public Entry? Find(EntryPayload proposal) => Entries.FindLast(entry => entry.Payload == proposal);

    /// <summary>The entry made from this proposal, if any. The master fills in the version and ancestors, so only the text and audit
    /// details are compared.</summary>
    public Entry? FindTopology(EntryPayload.TopologyChanged proposal) =>
        Entries.FindLast(entry =>
            entry.Payload is EntryPayload.TopologyChanged change
            && change.Text == proposal.Text
            && change.Audit == proposal.Audit
        );

    /// <summary>The entry that the master made of a command without a ticket; null if the command changed nothing.</summary>
    public Entry? FindCommand(EntryPayload.Command command) =>
        command switch
        {
            EntryPayload.TopologyChanged change => FindTopology(change),

            // The entry names only the nodes that the mute still covered.
            EntryPayload.Unmuted { Nodes.Count: > 0 } request => Entries.FindLast(entry =>
                entry.Payload is EntryPayload.Unmuted { Nodes.Count: > 0 } end
                && (end.Mute, end.Audit) == (request.Mute, request.Audit)
                && end.Nodes.All(request.Includes)
            ),
            _ => Find(command),
        };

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
            or EntryPayload.Batch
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
            or EntryPayload.Noted
            or EntryPayload.SchedulerSeen
            or EntryPayload.CommandFinished
            or EntryPayload.Unknown => false,
        };
}
