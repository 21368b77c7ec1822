using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S3, at who follows: it says that it has, and calls committed, only what its master has sent it or built on in this term; and has it on
/// disk, where an entry of an earlier master may still stand.</summary>
/// <remarks>Whatever else its log holds may be what an earlier master left alone there. It mostly is not, so a wrong commit shows in few lives.</remarks>
internal sealed class ConfirmedLog : IOracle
{
    private readonly ProcessTable<Follower> followers = new(static started => new Follower(
        DiskImage.From(started.State)
    )
    {
        Committed = started.State.CommitIndex,
    });

    public string Name => "S3";

    public Topic Sees =>
        Topic.NewsTaken
        | Topic.AppendTaken
        | Topic.ReplyTaken
        | Topic.ReplyDecided
        | Topic.FrameDecided
        | Topic.Persist
        | Topic.Commit
        | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (followers.See(sighting) is not { } follower)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                follower.Take(took);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped dropped } }:
                follower.Forget(sighting.At, dropped.Link);
                return null;
            case Sighting.Decided { Effect: Effect.Restored restored }:
                follower.Committed = restored.Snapshot.LastIndex;
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                follower.Committed = committed.CommitIndex;
                return follower.IsReported && committed.CommitIndex.CompareTo(follower.Confirmed.Index) > 0
                    ? $"{sighting.Node} calls {committed.CommitIndex} committed, and its master of term {follower.Confirmed.Term} has confirmed its log up to {follower.Confirmed.Index}"
                    : null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                _ = follower.Log.Apply(persist.Write);
                return null;
            case Sighting.Decided { Effect: Effect.Send send }:
                return send.ReportedBy(sighting.Node).Message is Message.AppendEntriesReply { Accepted: true } reply
                    ? Reported(sighting.Node, reply, follower, chronicle)
                    : null;
            default:
                return null;
        }
    }

    private static string? Reported(
        NodeId node,
        Message.AppendEntriesReply reply,
        Follower follower,
        Chronicle chronicle
    ) =>
        reply.Term == follower.Confirmed.Term && reply.Matched.CompareTo(follower.Confirmed.Index) > 0
            ? $"{node} says that it has {reply.Matched}, and its master of term {reply.Term} has confirmed its log up to {follower.Confirmed.Index}"
        // What was true in an earlier term may take another road yet.
        : reply.Term.CompareTo(follower.Confirmed.Term) >= 0
        && chronicle.Disk(node)?.Find(reply.Matched) is { } written
        && follower.Log.Find(reply.Matched) is { } held
        && written.Term != held.Term
            ? $"{node} says that it has {reply.Matched} of term {held.Term}, and its disk has still that of term {written.Term}"
        : null;

    /// <param name="log">As the node has it in memory: with what is on its way to the disk.</param>
    private sealed class Follower(DiskImage log)
    {
        private (Term Term, LogIndex Index) before;
        private (TimeSpan At, LinkId? Link) last;

        public DiskImage Log => log;

        public LogIndex Committed { get; set; }

        /// <summary>By the master of the highest term that it has heard: up to here their logs are equal.</summary>
        public (Term Term, LogIndex Index) Confirmed { get; private set; }

        /// <summary>What it does now it does by a word of its master.</summary>
        public bool IsReported { get; private set; }

        public void Take(Sighting.Took took)
        {
            var arrived = took.Input as Input.Arrived;
            (before, last, IsReported) = (Confirmed, (took.At, arrived?.Link), false);
            switch (arrived?.HeardBy(took.Node).Message)
            {
                case Message.AppendEntries append:
                    var last = append.Entries.Count > 0 ? append.Entries[^1].Index : append.PreviousIndex;
                    Confirm(append.Term, Fits(append) ? last : default);
                    break;
                case Message.InstallSnapshot install:
                    Confirm(install.Term, install.Snapshot.LastIndex);
                    break;
                default:
                    break;
            }
        }

        /// <summary>It was not let in, or of another lineage.</summary>
        public void Forget(TimeSpan at, LinkId link)
        {
            if (last == (at, link))
            {
                (Confirmed, IsReported) = (before, false);
            }
        }

        private void Confirm(Term term, LogIndex upTo)
        {
            if (term.CompareTo(Confirmed.Term) >= 0)
            {
                IsReported = true;
                Confirmed = (term, term == Confirmed.Term ? LogIndex.Max(Confirmed.Index, upTo) : upTo);
            }
        }

        // What is committed is equal everywhere.
        private bool Fits(Message.AppendEntries append) =>
            append.PreviousIndex.CompareTo(Committed) <= 0
            || (
                append.PreviousIndex == log.LastIndex
                    ? log.LastTerm == append.PreviousTerm
                    : log.Find(append.PreviousIndex)?.Term == append.PreviousTerm
            );
    }
}
