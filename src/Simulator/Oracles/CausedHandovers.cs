using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, where the master chooses: it hands over for a cause, and once for each. Its own death is told, an operator has just wished it, to this one,
/// it is to stop, has left the map or is not in its control list, or its disk is lost or takes nothing.</summary>
/// <remarks>While a master hands over it takes no words; one that does so again and again is none.</remarks>
internal sealed class CausedHandovers(ProtocolOptions options) : IOracle
{
    // Clocks drift, and it looks by a rhythm of its own.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LeavesEvery = TimeSpan.FromSeconds(5);

    private readonly PlannedStops stops = new();
    private readonly ProcessTable<Master> masters = new(static _ => new Master());

    public string Name => "L4";

    public Topic Sees =>
        Topic.ReplyTaken
        | Topic.FrameTaken
        | Topic.InputTaken
        | Topic.FrameDecided
        | Topic.Persist
        | Topic.Commit
        | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Decided { Effect: Effect.Committed })
        {
            stops.Take(chronicle);
        }

        if (masters.See(sighting) is not { } master)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Persisted persisted }:
                master.Finish(persisted.Ticket, sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.Append.Count: > 0 } persist }:
                master.WroteAt = master.Outstanding.Count == 0 ? sighting.At : master.WroteAt;
                master.Outstanding.Add(persist.Ticket);
                master.Appended = persist.Write.Append[^1].Index;
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when arrived.HeardBy(sighting.Node) is (Message.AppendEntriesReply { Accepted: true } reply, var from):
                master.Matched[from] = LogIndex.Max(master.Matched.GetValueOrDefault(from), reply.Matched);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                foreach (var entry in committed.Entries)
                {
                    if (entry.Payload is EntryPayload.HandoverAsked wish)
                    {
                        master.Wished = (wish.To, sighting.At);
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.Paused paused } }:
                // It could do nothing about the wish meanwhile.
                master.Wished = master.Wished is var (to, since) ? (to, since + paused.For) : null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send } decided:
                return
                    send.SaidBy(sighting.Node) is (Message.TimeoutNow now, var heir)
                    && now.DecidedAt == decided.Now
                    && now.DecidedAt != master.HandedOverAt
                    && !HasCause(decided, heir, master, chronicle)
                    ? $"{sighting.Node} hands over in term {now.Term}, and there is no cause for it, or it has done so before"
                    : null;
            default:
                return null;
        }
    }

    private bool HasCause(Sighting.Decided decided, NodeId to, Master master, Chronicle chronicle)
    {
        var (node, at) = (decided.Node, decided.At);
        master.HandedOverAt = decided.Now;
        if (
            master.Wished is var (heir, wishedAt)
            && (heir is null || heir == to)
            && at - wishedAt <= options.ElectionTimeoutMin + Blur
        )
        {
            // It may have been for its leaving, which can be taken back before the wish has its turn.
            master.Wished = IsToLeave(node, chronicle) ? master.Wished : null;
            return true;
        }

        if (
            master.Outstanding.Count > 0
            && at - master.WroteAt >= options.ElectionTimeoutMin - Blur
            && OthersWrite(node, master, chronicle)
        )
        {
            return true;
        }

        if (!(at - master.LeftAt < LeavesEvery - Blur) && IsToLeave(node, chronicle))
        {
            master.LeftAt = at;
            return true;
        }

        // Which of several it was for is not to be seen.
        var told = chronicle.Log.Incidents.Count(story =>
            story.Opened.Victim == node
            && !story.IsDrill
            && (story.Opened.Kind.IsFatal() || story.Opened.Kind == EventKind.PowerOff)
            && chronicle.Log.HasWords(story.Id)
        );
        return master.SteppedAside++ < told;
    }

    private bool IsToLeave(NodeId node, Chronicle chronicle) =>
        stops.HasPlan(node)
        // One that stood still or was cut off has read neither of its successor nor that it is to stay.
        || stops.HadPlanAt(node, chronicle.CommitIndex(node))
        || chronicle.Maps.IsOut(node)
        || IsLost(node, chronicle)
        || chronicle.Maps.IsToYield(node);

    // Else no successor could commit either. A change that waits for its own disk has left for nobody, nor has what stands behind it.
    private static bool OthersWrite(NodeId node, Master master, Chronicle chronicle) =>
        chronicle.Groups.ViewOf(node) is not [.., var (newest, voters)]
        || newest.Index.CompareTo(chronicle.CommitIndex(node)) > 0
        || voters.Count(voter => master.Matched.GetValueOrDefault(voter.Node).CompareTo(master.Appended) >= 0)
            > voters.Count / 2;

    private static bool IsLost(NodeId node, Chronicle chronicle) =>
        chronicle.Disk(node) is { } disk && chronicle.Log.IsLost(new Voter(node, disk.Disk));

    /// <summary>What one process has had for causes, and what it has made of them.</summary>
    private sealed class Master
    {
        public List<Ticket> Outstanding { get; } = [];

        public LogIndex Appended { get; set; }

        /// <summary>The most that each other node has acknowledged.</summary>
        public NodeTable<LogIndex> Matched { get; } = new();

        /// <summary>Since then its disk has finished nothing of the log.</summary>
        public TimeSpan WroteAt { get; set; }

        /// <summary>To whom an operator wishes it to hand over, and since when; to null: to anybody.</summary>
        public (NodeId? To, TimeSpan At)? Wished { get; set; }

        public TimeSpan? LeftAt { get; set; }

        /// <summary>So often it has made way because its own death was told.</summary>
        public int SteppedAside { get; set; }

        public Instant? HandedOverAt { get; set; }

        public void Finish(Ticket upTo, TimeSpan at)
        {
            var finished = Outstanding.RemoveAll(ticket => ticket.CompareTo(upTo) <= 0);
            WroteAt = finished > 0 ? at : WroteAt;
        }
    }
}
