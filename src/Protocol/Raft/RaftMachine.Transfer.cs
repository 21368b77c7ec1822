using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class RaftMachine
{
    private Instant? transferUntil;
    private (Term In, Instant Until) awaited;

    /// <summary>The leader hands over to a caught-up voter on whom there is no word; nobody there: stays.</summary>
    /// <param name="requested">This one and no other; null: the first in seat order.</param>
    /// <param name="upTo">Who has the log so far counts as caught up; null: who has all of it.</param>
    /// <returns>False: there is none that a road leads to, or it hands over already.</returns>
    public bool TransferAway(NodeId? requested = null, LogIndex? upTo = null)
    {
        // One after the other: two successors at once would stand against each other.
        if (!IsLeader || IsTransferring)
        {
            return false;
        }

        foreach (var voter in Voters)
        {
            if (
                voter.Node != self
                && (requested is null || voter.Node == requested)
                && WhyNoSuccessor(voter, upTo is { } enough && progress[voter.Node].Match == enough) is null
                // Its last answer may be older than the end of its links. To wait for one who was never asked would hold up the log for nothing.
                && Say(voter.Node, new Message.TimeoutNow(term, step.Now), Spread.All)
            )
            {
                transferUntil = step.Now + options.ElectionTimeoutMin;
                return true;
            }
        }

        return false;
    }

    bool IReplicatedLog.TransferAway(NodeId? requested) => TransferAway(requested);

    public IEnumerable<(NodeId Node, string? Obstacle, bool IsBehind)> Successors(bool isBegun) =>
        from voter in Voters
        let obstacle = voter.Node == self
            ? null
            : WhyNoSuccessor(voter, !isBegun && HasFsynced(voter.Node, CommitIndex))
        select (voter.Node, obstacle, obstacle is not null && WhyNoSuccessor(voter, isCaughtUp: true) is null);

    /// <summary>This leader is about to hand over: what can wait is to stay out of the log, or nobody might ever have all of it (ADR 48).</summary>
    public bool AwaitsSuccessor => awaited.In == term && step.Now < awaited.Until;

    /// <summary>Gives the voters the least election timeout to catch up in.</summary>
    public void AwaitSuccessor() => awaited = (term, step.Now + options.ElectionTimeoutMin);

    /// <summary>Why another voter cannot take over from this leader now; null: it can.</summary>
    /// <param name="isCaughtUp">Its log is not looked at.</param>
    public string? WhyNoSuccessor(Voter voter, bool isCaughtUp = false) =>
        progress[voter.Node] is var peer && !peer.Holds(voter)
            ? "it has not responded with the disk id that it votes under"
        : !peer.IsAnswering(step.Now, options.BeatEvery * 3) ? "it does not answer the master"
        : host.ReportOn(voter.Node) is not null ? "it is reported to be going down"
        : host.IsStopping(voter.Node) && !IsLostOfTwo ? "it is being drained or removed"
        : IsOut && !CanElectWithoutSelf
            ? "too few voters respond to elect it, and the master cannot vote because its disk was declared lost"
        : !isCaughtUp && peer.Match != log.LastIndex
            ? $"it is not caught up: its log ends at entry {peer.Match}, the master's at {log.LastIndex}"
        : null;

    /// <summary>The others that answer are enough to elect one of them. Of a group of two, the other one needs its own vote alone (<see cref="VotesWanted"/>).</summary>
    private bool CanElectWithoutSelf =>
        Voters.Count(voter => voter.Node != self && IsLive(voter) && !host.IsLost(voter))
        >= (Voters.Count == 2 ? 1 : Majority);

    /// <summary>Somebody whose disk writes had better lead. With a change in the log that this disk keeps from leaving nothing behind it
    /// could be committed either, and no word: what could leave is enough then.</summary>
    private void HandOverStuckDisk()
    {
        stuckSince = step.Now;
        var (caughtUp, last) = (0, LastToLeave);
        var voters = log.VotersAt(last);
        foreach (var voter in voters)
        {
            if (
                voter.Node != self
                && progress.TryGetValue(voter.Node, out var peer)
                && peer.Match == last
                && peer.Holds(voter)
            )
            {
                caughtUp++;
            }
        }

        if (caughtUp > voters.Count / 2)
        {
            TransferAway(upTo: last);
        }
    }

    private void OnTimeoutNow(NodeId from, Message.TimeoutNow now)
    {
        if (now.Term == term && Leader == from && IsVoter && !IsLeader)
        {
            because = null;
            StartElection(true);
        }
    }
}
