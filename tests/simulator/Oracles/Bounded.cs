using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12, as far as disks and wires show it: outboxes, frames, how many of them leave, and what waits for a disk have limits.</summary>
internal sealed class Bounded(ProtocolOptions options) : IOracle
{
    // Far above what the worst honest second costs; two that answer each other at once are far above this.
    private const int FramesToOnePeerPerSecondMax = 2_000;

    private const int FewEntries = 10;

    // Of several speakers at once, each of which is counted where it speaks itself. That nothing is passed on more often than it
    // came is seen at once.
    private const int ForwardedToOnePeerPerSecondMax = 4 * FramesToOnePeerPerSecondMax;

    // As much as a follower takes in at once by default; where it takes less, it is sent the rest again.
    private const int RemovalWithUndoMax = 1024;

    // Frames of one peer that are read at one and the same instant: more come only where they had to wait.
    private const int BacklogFrom = 50;

    private readonly HashSet<Entry> skipping = [];
    private readonly NodeTable<HashSet<ReportId>> outboxes = new();
    private readonly RouteTable<CountBySecond>[] sent = [new(), new(), new(), new(), new(), new()];

    // Of all rails of a peer, in the place of the first one.
    private readonly RouteTable<(TimeSpan Instant, int Taken, int Answered)> backlogs = new();

    // Whoever takes one more than may wait takes no other; and a master's first entry is never refused.
    private const int UnwrittenBeyondMax = 2;

    private readonly NodeTable<(Message.Relayed Frame, HashSet<LinkId> Over)> passing = new();

    // A snapshot on its way to the disk stands for what is missing there.
    private readonly NodeTable<LogIndex> snapshots = new();

    private readonly NodeTable<NodeId?> masters = new();

    // Who has just taken a wish, and has not answered it yet.
    private NodeSet asked;

    // How often each had cause to say all its words out of turn: a new master, and one that has a new link, has them at once.
    private readonly CountBySecond[] extraRounds = new CountBySecond[Limits.NodeCountMax];

    // How many entries each has taken in: each may have a frame of its own.
    private readonly CountBySecond[] entries = new CountBySecond[Limits.NodeCountMax];

    // How many words each has raised: one messenger may have to carry each to all the others.
    private readonly CountBySecond[] raised = new CountBySecond[Limits.NodeCountMax];

    public string Name => "S12";

    public Topic Sees => Topic.Arrived | Topic.Sent | Topic.Persist | Topic.Note | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started started:
                outboxes[started.Node] = [.. started.State.Outbox.Select(stored => stored.Report.Id)];
                snapshots.Remove(started.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                entries[sighting.Node.Value].Add(sighting.At, persist.Write.Append.Count);
                return Unwritten(sighting.Node, persist.Write, chronicle);
            case Sighting.Stored stored when outboxes.TryGetValue(stored.Node, out var outbox):
                outbox.UnionWith(stored.Write.OutboxPut.Select(put => put.Report.Id));
                outbox.ExceptWith(stored.Write.OutboxDrop);
                return outbox.Count <= options.OutboxMax
                    ? null
                    : $"{stored.Node} has {outbox.Count} words in its outbox";
            case Sighting.Took { Input: Input.Arrived arrived }:
                if (arrived.Frame.Message is Message.Relayed relayed && relayed.Destination != sighting.Node)
                {
                    passing[sighting.Node] = (relayed, []);
                }

                asked =
                    arrived.Frame.Message is Message.Asking
                        ? asked.With(sighting.Node)
                        : asked.Without(NodeSet.One(sighting.Node));
                ref var backlog = ref backlogs[sighting.Node, arrived.Link.Peer, default];
                backlog =
                    backlog.Instant == sighting.At ? backlog with { Taken = backlog.Taken + 1 } : (sighting.At, 1, 0);
                return null;
            case Sighting.Decided { Effect: Effect.Send send }:
                return Sent(sighting, send, chronicle.Shape.NodeCount);
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.ReportRaised } }:
                raised[sighting.Node.Value].Add(sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.MasterChanged changed } }:
                masters[sighting.Node] = changed.Master;
                extraRounds[sighting.Node.Value].Add(sighting.At, changed.Master is null ? 0 : 1);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }
                when up.Link.Peer == masters.GetValueOrDefault(sighting.Node):
                extraRounds[sighting.Node.Value].Add(sighting.At);
                return null;
            default:
                return null;
        }
    }

    private string? Unwritten(NodeId node, DiskWrite write, Chronicle chronicle)
    {
        if (write.Snapshot is { } snapshot)
        {
            snapshots[node] = snapshot.LastIndex;
        }

        skipping.UnionWith(write.Append.Where(static entry => entry.Skipped > 0));
        if (write.Append.Count == 0 || chronicle.Disk(node) is not { } disk)
        {
            return null;
        }

        var sure = LogIndex.Max(disk.LastIndex, snapshots.GetValueOrDefault(node));
        var waiting =
            write.Append[^1].Index.Value - sure.Value - skipping.Where(IsWaiting).Sum(static one => one.Skipped);
        return waiting <= options.UnpersistedMax + UnwrittenBeyondMax
            ? null
            : $"{node} takes in {waiting} entries that wait for its disk";

        bool IsWaiting(Entry entry) =>
            entry.Index.Value > sure.Value && entry.Index.Value <= write.Append[^1].Index.Value;
    }

    private string? Sent(Sighting sighting, Effect.Send send, int nodeCount)
    {
        if (
            send.Frame.Message is Message.AppendEntries append
            && append.Entries.Count > options.EntriesPerAppendMax
            && (append.Entries.Count > RemovalWithUndoMax || !IsRemovalWithItsUndo(append.Entries))
        )
        {
            return $"{sighting.Node} sends {append.Entries.Count} entries at once";
        }

        if (
            send.Frame.Message is Message.Relayed forwarded
            && forwarded.Origin != sighting.Node
            && !IsPassedOnOnce(sighting.Node, forwarded, send.Link)
        )
        {
            return $"{sighting.Node} forwards over {send.Link} what has not just come, or again: {forwarded}";
        }

        if (send.Frame.Message is Message.Granting && asked.Contains(sighting.Node))
        {
            // Wishes are counted where they are said. Each copy that the network makes of one has one answer.
            asked = asked.Without(NodeSet.One(sighting.Node));
            return null;
        }

        ref var backlog = ref backlogs[sighting.Node, send.Link.Peer, default];
        if (
            backlog.Instant == sighting.At
            && backlog.Taken > BacklogFrom
            && backlog.Answered < backlog.Taken * Limits.DieCountMax
        )
        {
            // Whoever stood still reads at one instant what has come in a minute on all rails, and answers each once, questions for a vote over all of them.
            backlog.Answered++;
            return null;
        }

        // A full outbox is said again twice a second, of which half a second more may fall into one of the clock's. Each word is answered as often.
        // What a small one sheds is read and said again; that is far below what is taken for a storm of anything else.
        var full = options.OutboxMax * (int)Math.Ceiling(1.5 / options.ResendEvery.TotalSeconds);
        var reports = Math.Max(full, FramesToOnePeerPerSecondMax);
        var outOfTurn = options.OutboxMax * extraRounds[sighting.Node.Value].At(sighting.At);
        // Who may send a few entries at once sends a whole log in as many more frames.
        var others = FramesToOnePeerPerSecondMax * (options.EntriesPerAppendMax < FewEntries ? 5 : 1);
        var (load, most) = send.Frame.Message switch
        {
            Message.Relayed relayed when relayed.Origin != sighting.Node => (
                Load.Forwarded,
                ForwardedToOnePeerPerSecondMax
            ),
            Message.Reporting or Message.Relayed { Inner: Message.Reporting } => (
                Load.Reports,
                reports + outOfTurn + (raised[sighting.Node.Value].At(sighting.At) * (nodeCount - 2))
            ),
            Message.Answering or Message.Relayed { Inner: Message.Answering } => (Load.Answers, reports),
            // One messenger may have to carry each entry to all the others.
            Message.Relayed { Inner: Message.AppendEntries { Entries.Count: > 0 } } => (
                Load.EntriesForOthers,
                others + (entries[sighting.Node.Value].At(sighting.At) * (nodeCount - 2))
            ),
            _ => (Load.Other, others + entries[sighting.Node.Value].At(sighting.At)),
        };
        return Count(sighting, send.Link, load, most)
            ?? (
                send.Frame.Message is Message.Reporting
                    ? Count(sighting, send.Link, Load.DirectReports, reports + outOfTurn)
                    : null
            );
    }

    private string? Count(Sighting sends, LinkId link, Load load, int most) =>
        sent[(int)load][sends.Node, link].Add(sends.At) <= most
            ? null
            : $"{sends.Node} sends more than {most} frames over {link} within a second";

    private bool IsPassedOnOnce(NodeId node, Message.Relayed forwarded, LinkId link) =>
        passing.TryGetValue(node, out var taken)
        && (taken.Frame.Origin, taken.Frame.Sequence) == (forwarded.Origin, forwarded.Sequence)
        && taken.Over.Add(link);

    // Whoever is removed gets that only together with what gives its seat back, also where more lies between than a batch may hold (G1);
    // never more than a follower takes by default.
    private static bool IsRemovalWithItsUndo(EquatableArray<Entry> entries) =>
        entries[0].Payload is EntryPayload.GroupChanged { IsAddition: false } removal
        && entries[^1].Payload is EntryPayload.GroupChanged again
        // Perhaps with another disk: a seat that was founded without one has none.
        && again.Voters.Any(voter => voter.Node == removal.Changed.Node);

    private enum Load
    {
        Other,
        Reports,
        Answers,
        Forwarded,
        EntriesForOthers,
        DirectReports,
    }
}
