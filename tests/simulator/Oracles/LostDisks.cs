using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>B4 and B5: a disk that has gone back is found out by the master that knew what it had, and its copies count no more; and whatever disk
/// is lost by the log votes for nobody and gets no seat again.</summary>
internal sealed class LostDisks(ProtocolOptions options) : IOracle
{
    // A few beats until it is found out, and what may keep a master from appending meanwhile: a handover that comes to nothing lasts an election timeout.
    private readonly TimeSpan foundWithin = TimeSpan.FromSeconds(
        Math.Max(3, options.ElectionTimeoutMin.TotalSeconds + 2.5)
    );

    // Whoever answers more seldom is cut off, and no single answer tells it.
    private static readonly TimeSpan AnswersEvery = TimeSpan.FromSeconds(1);

    private readonly HashSet<(NodeId Knows, DiskId Disk)> lost = [];
    private readonly Dictionary<(NodeId Master, Term Term, DiskId Disk), LogIndex> acknowledged = [];
    private readonly Dictionary<DiskId, (NodeId Node, LogIndex Left)> wentBack = [];
    private readonly Dictionary<(NodeId Master, Term Term, DiskId Disk), (TimeSpan Since, TimeSpan Last)> answers = [];
    private readonly HashSet<(NodeId Master, Term Term, DiskId Disk)> found = [];

    // By reference: one that nobody has acknowledged takes another road, also after its node has learned more.
    private readonly HashSet<Message> votes = new(ReferenceEqualityComparer.Instance);

    // Who asked whom for a pre-vote in which term, and how far its log went when it asked for the vote.
    private readonly HashSet<(NodeId Voter, NodeId Candidate, Term Term)> preVotes = [];
    private readonly Dictionary<(NodeId Voter, NodeId Candidate, Term Term), LogIndex> askedUpTo = [];

    public string Name => "B5";

    public Topic Sees =>
        Topic.ReplyTaken | Topic.FrameTaken | Topic.FrameDecided | Topic.Persist | Topic.Commit | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started started:
                Start(started, chronicle);
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }:
                Take(sighting, arrived.Frame.Message);
                NoteCandidacy(sighting.Node, arrived);
                return null;
            case Sighting.Decided { Effect: Effect.Restored restored }:
                Learn(sighting.Node, restored.Snapshot.Entries);
                Refill(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                Learn(sighting.Node, committed.Entries);
                ForgetWhoLeft(sighting.Node, committed.Entries);
                return Committed(sighting.Node, chronicle);
            case Sighting.Decided { Effect: Effect.Persist persist }:
                return Appended(sighting.Node, persist.Write.Append, chronicle);
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.RequestVoteReply { Granted: true } vote } send
            }
                when votes.Add(vote)
                    && lost.Contains((sighting.Node, vote.Disk))
                    && !IsDueToTheOtherOfTwo(sighting.Node, send.Link.Peer, vote, chronicle):
                return $"{sighting.Node} votes in term {vote.Term}, and knows that its disk {vote.Disk} is lost";
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when answers.Count > 0:
                return Unfound(sighting, beat.Term, chronicle);
            default:
                return null;
        }
    }

    private void NoteCandidacy(NodeId voter, Input.Arrived arrived)
    {
        switch (arrived.HeardBy(voter))
        {
            case (Message.PreVote asked, var candidate):
                preVotes.Add((voter, candidate, asked.Term));
                break;
            case (Message.RequestVote asked, var candidate):
                askedUpTo[(voter, candidate, asked.Term)] = asked.LastIndex;
                break;
            default:
                break;
        }
    }

    // It would need no vote at all, and ask for no pre-vote, if it knew. A longer log may have a group of three (ADR 43).
    private bool IsDueToTheOtherOfTwo(
        NodeId node,
        NodeId candidate,
        Message.RequestVoteReply vote,
        Chronicle chronicle
    ) =>
        chronicle.Groups.Of(node) is { Count: 2 } voters
        && voters.Contains(new Voter(node, vote.Disk))
        && preVotes.Contains((node, candidate, vote.Term))
        && askedUpTo.TryGetValue((node, candidate, vote.Term), out var upTo)
        && upTo.CompareTo(chronicle.Disk(node)!.LastIndex) <= 0;

    private void Start(Sighting.Started started, Chronicle chronicle)
    {
        var state = started.State;
        lost.RemoveWhere(known => known.Knows == started.Node);
        Learn(started.Node, state.Snapshot?.Entries ?? []);
        Learn(started.Node, state.Entries.Where(entry => entry.Index.CompareTo(state.CommitIndex) <= 0));
        if (chronicle.HasGoneBack(state.Disk) && chronicle.Disk(started.Node) is { } disk)
        {
            wentBack.TryAdd(state.Disk, (started.Node, disk.LastIndex));
        }
    }

    // Where the master's log does not reach back to what it had, nobody can tell.
    private void Refill(NodeId node)
    {
        foreach (var (disk, _) in wentBack.Where(back => back.Value.Node == node))
        {
            foreach (var known in acknowledged.Keys.Where(known => known.Disk == disk).ToArray())
            {
                acknowledged.Remove(known);
                answers.Remove(known);
            }
        }
    }

    private void Learn(NodeId node, IEnumerable<Entry> committed)
    {
        foreach (var entry in committed)
        {
            if (entry.Payload is EntryPayload.DiskLost { Old: var disk })
            {
                lost.Add((node, disk));
            }
            else if (entry.Payload is EntryPayload.Recovered recovered)
            {
                lost.UnionWith(recovered.Lost.Select(voter => (node, voter.Disk)));
            }
        }
    }

    // A node that leaves the map is forgotten, with what its disk had; it may come back with the next one.
    private void ForgetWhoLeft(NodeId master, EquatableArray<Entry> committed)
    {
        if (committed.Any(entry => entry.Payload is EntryPayload.TopologyChanged))
        {
            foreach (var known in acknowledged.Keys.Where(known => known.Master == master).ToArray())
            {
                acknowledged.Remove(known);
                answers.Remove(known);
            }
        }
    }

    private void Take(Sighting taken, Message message)
    {
        if (message is not Message.AppendEntriesReply reply)
        {
            return;
        }

        var known = (taken.Node, reply.Term, reply.Disk);
        if (wentBack.TryGetValue(reply.Disk, out var back))
        {
            if (acknowledged.TryGetValue(known, out var had) && had.CompareTo(back.Left) > 0)
            {
                var isOneMore = answers.TryGetValue(known, out var before) && taken.At - before.Last <= AnswersEvery;
                answers[known] = (isOneMore ? before.Since : taken.At, taken.At);
            }
        }
        else if (reply.Accepted)
        {
            acknowledged[known] = LogIndex.Max(acknowledged.GetValueOrDefault(known), reply.Matched);
        }
    }

    private string? Appended(NodeId node, EquatableArray<Entry> entries, Chronicle chronicle)
    {
        foreach (var entry in entries)
        {
            if (entry.Payload is EntryPayload.DiskLost declared)
            {
                found.Add((node, entry.Term, declared.Old));
            }
        }

        return
            chronicle
                .Groups.Fresh.Select(entry => entry.Payload)
                .OfType<EntryPayload.GroupChanged>()
                .FirstOrDefault(change =>
                    change.Cause == GroupCause.Seated && lost.Contains((node, change.Changed.Disk))
                )
                is { } promoted
            ? $"{node} gives {promoted.Changed.Node} a seat with disk {promoted.Changed.Disk}, which is lost"
            : null;
    }

    private string? Committed(NodeId node, Chronicle chronicle)
    {
        if (found.Count == 0 || !chronicle.IsMaster(node))
        {
            return null;
        }

        var voters = chronicle.Groups.Of(node);
        foreach (var entry in chronicle.Log.Fresh.Where(entry => entry.Term == chronicle.MasterTerm))
        {
            var healthy = voters.Where(voter =>
                !(chronicle.HasGoneBack(voter.Disk) && found.Contains((node, entry.Term, voter.Disk)))
                && chronicle.Disk(voter)?.Holds(entry) == true
            );
            if (healthy.Count() <= voters.Count / 2)
            {
                return $"{node} commits {entry.Index} by the copy of a disk that it has called lost";
            }
        }

        return null;
    }

    private string? Unfound(Sighting beat, Term term, Chronicle chronicle)
    {
        foreach (var (known, (since, last)) in answers)
        {
            if (
                known.Master == beat.Node
                && known.Term == term
                && last - since > foundWithin
                && !found.Contains(known)
                && chronicle.Groups.Of(beat.Node).Contains(new Voter(wentBack[known.Disk].Node, known.Disk))
            )
            {
                return $"{beat.Node} has not found out that the disk of {wentBack[known.Disk].Node} went back from {acknowledged[known]} to {wentBack[known.Disk].Left}";
            }
        }

        return null;
    }
}
