using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class RaftMachine
{
    // The followers' disks commit entries meanwhile, so a busy disk gets this many minimum election timeouts before it counts as stuck.
    private const int TimeoutsUntilStuck = 4;

    /// <summary>When a handover times out and this leader accepts entries again.</summary>
    private Instant? transferUntil;

    /// <summary>The earliest time for another attempt to hand over because of a stuck disk.</summary>
    private Instant nextStuckHandover;

    /// <summary>The term in which a handover is being prepared, and how long the voters have to catch up.</summary>
    private (Term In, Instant Until) awaited;

    /// <summary>Hands over because this leader has to leave the voters.</summary>
    public bool TransferAway(NodeId? requested = null) => TransferAway(HandoverReason.LeavingVoters, requested);

    bool IReplicatedLog.TransferAway(NodeId? requested) =>
        TransferAway(host.ReportOn(self) is null ? HandoverReason.Requested : HandoverReason.GoingDown, requested);

    /// <summary>Hands leadership to a caught-up voter that is not reported to be going down.</summary>
    /// <param name="reason">For the log.</param>
    /// <param name="requested">The only acceptable successor; null: the first suitable voter.</param>
    /// <param name="upTo">A voter whose log ends here counts as caught up; null: it needs the whole log.</param>
    /// <returns>False: no suitable voter is reachable, or a handover is already running.</returns>
    private bool TransferAway(HandoverReason reason, NodeId? requested = null, LogIndex? upTo = null)
    {
        // Only one handover runs at a time, because two successors would campaign against each other.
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
                // Its links may have closed since its last reply. Do not block proposals to wait for a node that never got the request.
                && Say(voter.Node, new Message.TimeoutNow(term, step.Now), Spread.All)
            )
            {
                transferUntil = step.Now + options.ElectionTimeoutMin;
                step.Note(new DiagnosticEvent.HandingOver(voter.Node, reason));
                return true;
            }
        }

        return false;
    }

    public IEnumerable<(NodeId Node, string? Obstacle, bool IsBehind)> Successors(bool isBegun) =>
        from voter in Voters
        let obstacle = voter.Node == self
            ? null
            : WhyNoSuccessor(voter, !isBegun && HasFsynced(voter.Node, CommitIndex))
        select (voter.Node, obstacle, obstacle is not null && WhyNoSuccessor(voter, isCaughtUp: true) is null);

    /// <summary>A handover is being prepared. Entries that can wait should stay out of the log, or no voter might ever catch up.</summary>
    public bool AwaitsSuccessor => awaited.In == term && step.Now < awaited.Until;

    /// <summary>Gives the voters one minimum election timeout to catch up.</summary>
    public void AwaitSuccessor() => awaited = (term, step.Now + options.ElectionTimeoutMin);

    /// <summary>Why another voter cannot take over from this leader now; null: it can.</summary>
    /// <param name="isCaughtUp">Skips the check of its log.</param>
    public string? WhyNoSuccessor(Voter voter, bool isCaughtUp = false)
    {
        var peer = progress[voter.Node];
        if (!peer.Holds(voter))
        {
            return "it has not responded with the disk id that it votes under";
        }

        if (!peer.IsAnswering(step.Now, options.BeatEvery * 3))
        {
            return "it does not answer the master";
        }

        if (host.ReportOn(voter.Node) is not null)
        {
            return "it is reported to be going down";
        }

        // A leader of two whose own disk is lost may not add a voter, and cannot remove itself. It must therefore hand over even to a voter
        // that is about to leave.
        if (host.IsStopping(voter.Node) && !IsLostOfTwo)
        {
            return "it is being drained or removed";
        }

        if (IsOut && !CanElectWithoutSelf)
        {
            return "too few voters respond to elect it, and the master cannot vote because its disk was declared lost";
        }

        return !isCaughtUp && peer.Match != log.LastIndex
            ? $"it is not caught up: its log ends at entry {peer.Match}, the master's at {log.LastIndex}"
            : null;
    }

    /// <summary>The other live voters can elect a leader without this node. In a group of two, one vote is enough
    /// (<see cref="VotesWanted"/>).</summary>
    private bool CanElectWithoutSelf =>
        Voters.Count(voter => voter.Node != self && IsLive(voter) && !host.IsLost(voter))
        >= (Voters.Count == 2 ? 1 : Majority);

    /// <summary>Entries have waited too long for this node's disk, and none was fsynced meanwhile.</summary>
    /// <remarks>One election timeout is enough if the disk refuses writes, or if it holds up a voter change, and with it every
    /// commit.</remarks>
    private bool IsDiskStuck =>
        stuckSince is { } since
        && log.LastIndex != durableIndex
        && step.Now - since
            >= options.ElectionTimeoutMin
                * (host.IsDiskStalled || LastToLeave != log.LastIndex ? 1 : TimeoutsUntilStuck);

    /// <summary>Hands over because this leader's disk is stuck, provided that the caught-up followers are a majority without it.</summary>
    /// <remarks>A voter change that is not fsynced here cannot be sent, and blocks all later entries, including failure reports. A voter
    /// that has everything before that change therefore counts as caught up.</remarks>
    private void HandOverStuckDisk()
    {
        nextStuckHandover = step.Now + options.ElectionTimeoutMin;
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
            TransferAway(HandoverReason.DiskStalled, upTo: last);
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
