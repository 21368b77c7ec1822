using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Elections, including the fast failover: a campaign that starts before the election timeout, because a report says that the
/// leader is going down.</summary>
internal sealed partial class RaftMachine
{
    /// <summary>The election timeout doubles with each failed candidacy, at most this many times.</summary>
    private const int DoublingsMax = 3;

    /// <summary>After this many doublings, a fast failover attempt is longer than any allowed election timeout, so that timeout
    /// applies.</summary>
    private const int AttemptDoublingsMax = 17;

    private readonly HashSet<Voter> granted = [];
    private Instant electionDeadline;

    /// <summary>When the next fast failover attempt is due; never: no failure report calls for one.</summary>
    private Instant failureReportsDeadline = Instant.Never;
    private Instant leaderHeardAt;

    /// <summary>Like <see cref="leaderHeardAt"/>, but moved forward by the time that this process was paused.</summary>
    private Instant lastLeaderBeat;
    private int failedCandidacies;

    /// <summary>The fast failover attempts since a leader was last known. The early retry of <see cref="AskAgainSoon"/> does not
    /// count.</summary>
    private int triesByReport;

    /// <summary>The failure report that justifies the fast failover in progress. Vote requests carry it.</summary>
    private Report? because;

    /// <summary>The last pre-vote request received. A lost disk may vote only for its sender (B5).</summary>
    private (NodeId From, Term Term) lastPreVote;

    /// <summary>This node has granted a pre-vote, and does not campaign until then; null: it is not yielding.</summary>
    private Instant? yieldsUntil;

    /// <summary>When to repeat the first fast failover attempt, which a voter has refused.</summary>
    private Instant asksAgainAt = Instant.Never;

    /// <summary>The current fast failover attempt is already the early retry.</summary>
    private bool hasAskedAgain;

    /// <summary>The vote request of a fast failover, and when to resend it; null: this is an ordinary election.</summary>
    private (Message.RequestVote Request, Instant At)? repeats;

    /// <summary>The candidate that this node voted for, and when. A failure report on it starts a fast failover, like one on a leader. It
    /// is cleared when the leader or the term changes, or this node campaigns.</summary>
    /// <remarks>It is not set where that could keep a cluster with slow disks from ever electing. A report known before the vote may be
    /// false and would abort every election. And if this node's own candidacy has failed, elections evidently take long.</remarks>
    private (NodeId Node, Instant At)? elect;

    /// <summary>The leader or candidate whose beats this node expects, and since when.</summary>
    private (NodeId Node, Instant At)? Followed => Leader is { } leader ? (leader, lastLeaderBeat) : elect;

    private TimeSpan MissedBeats => options.BeatEvery * 1.5;

    /// <remarks>Votes are counted against the current group. A pre-candidate still accepts the entries of late beats, and those may remove
    /// any voter, including this node.</remarks>
    private bool HasEnoughVotes => Voters.Count(granted.Contains) >= VotesWanted;

    /// <summary>This candidate needs only its own vote, which is not on disk yet. A new term would only queue another write for a disk that
    /// may be full for days (S12).</summary>
    private bool WaitsForOwnVoteAlone =>
        Role == RaftRole.Candidate && VotesWanted == 1 && termTicket.CompareTo(step.Persisted) > 0;

    /// <summary>Schedules a fast failover if the leader is reported to be going down (protocol.md 5). Call it whenever a report may have
    /// arrived.</summary>
    /// <remarks>A fast failover does not wait for the election timeout. Reports can be false, so it also requires 1.5 missed beats. Voters
    /// start one after another, by rank, so that they do not split the vote.</remarks>
    public void ConsiderFailureReports()
    {
        if (Leader is null && because is not null)
        {
            // A fast failover is under way. Keep its deadline, so that it is retried until there is a leader.
            return;
        }

        if (Followed is not var (leader, heardAt) || leader == self || host.ReportOn(leader) is null)
        {
            // Forget the report behind an earlier attempt. It may no longer apply, and must not justify a campaign against a later leader.
            (failureReportsDeadline, because) = (Instant.Never, null);
            return;
        }

        if (failureReportsDeadline == Instant.Never)
        {
            failureReportsDeadline =
                Instant.Max(step.Now, heardAt + MissedBeats) + (options.SeatDelay * RankAmongLive());
        }
    }

    /// <summary>Drops the back-off from failed candidacies. The election deadline can only move earlier.</summary>
    private void CampaignSoon()
    {
        failedCandidacies = 0;
        var before = electionDeadline;
        ResetElectionDeadline(step.Now);
        electionDeadline = Instant.Min(before, electionDeadline);
    }

    private void ResetElectionDeadline(Instant now)
    {
        var voters = Math.Max(1, Voters.Count);

        // Each voter draws its timeout from its own part of the range, which makes split votes unlikely.
        var span = (options.ElectionTimeoutMax - options.ElectionTimeoutMin) / voters;
        var timeout = options.ElectionTimeoutMin + (span * VoterPosition) + prng.Below(span);
        electionDeadline = now + host.MasterGrace + (timeout * (1 << Math.Min(failedCandidacies, DoublingsMax)));
    }

    private int VoterPosition => Math.Max(0, VoterOf(new Voter(self, disk)));

    // Retries are ranked by position in the group, regardless of which voters are heard. Two voters that cannot hear each other may have
    // the same RankAmongLive, and would split the vote every time. A node that is itself reported to be going down comes last.
    private int RankAmongAll => Voters.Count + VoterPosition + (host.ReportOn(self) is null ? 0 : Voters.Count);

    // The length of a fast failover attempt. It doubles each time: if two fsyncs take longer than an attempt, every vote arrives too late.
    private TimeSpan AttemptTimeout =>
        options.SeatDelay * RankAmongAll * (1 << Math.Clamp(triesByReport - 1, 0, AttemptDoublingsMax));

    // How long to let another candidate go first. It depends on the rank, or all waiting voters would start at once.
    private TimeSpan YieldTimeout => options.BeatEvery + (options.SeatDelay * RankAmongLive());

    /// <summary>When to start a fast failover attempt, or to retry a refused one.</summary>
    private Instant DueByReport =>
        Role == RaftRole.Follower ? failureReportsDeadline : Instant.Min(failureReportsDeadline, asksAgainAt);

    private Instant RepeatsAt => Role == RaftRole.Candidate && repeats is var (_, at) ? at : Instant.Never;

    // How many live voters campaign before this one. Healthy voters go first, in group order. Voters that are reported to be going down
    // follow, except the leader being replaced. They still get a turn, because the reports may be false, even on every voter.
    private int RankAmongLive()
    {
        var (rank, isEarlier, isReported) = (0, true, host.ReportOn(self) is not null);
        foreach (var voter in Voters)
        {
            isEarlier &= voter.Node != self;
            if (voter.Node != self && host.IsHeard(voter.Node))
            {
                var goesFirst = host.ReportOn(voter.Node) is null
                    ? isEarlier || isReported
                    : isEarlier && isReported && !IsBeingReplaced(voter.Node);
                rank += goesFirst ? 1 : 0;
            }
        }

        return rank;
    }

    private bool IsBeingReplaced(NodeId node) =>
        node == Followed?.Node || (because is { } report && host.IsAbout(report, node));

    private void WakeFollower()
    {
        if (step.Now >= RepeatsAt && repeats is var (request, _))
        {
            AskForVotes(request);
        }

        if (step.Now < yieldsUntil)
        {
            return;
        }

        var hasYielded = yieldsUntil is not null;
        yieldsUntil = null;
        if (hasYielded && Role == RaftRole.PreCandidate && HasEnoughVotes)
        {
            // The candidate that this node yielded to has not won. Go on with the pre-votes already collected.
            StartElection(false);
            return;
        }

        if (step.Now >= DueByReport)
        {
            asksAgainAt = Instant.Never;
            var reason = ReasonToFailOver();
            if (reason is not null && step.Now - lastLeaderBeat >= MissedBeats)
            {
                hasAskedAgain = step.Now < failureReportsDeadline;
                triesByReport += hasAskedAgain ? 0 : 1;
                failureReportsDeadline = step.Now + AttemptTimeout;
                StartPreVote(reason);
                return;
            }

            // Either the report no longer applies, or a beat has arrived since. In that case, check again when the next beat is overdue.
            failureReportsDeadline = reason is null
                ? Instant.Never
                : Instant.Max(
                    lastLeaderBeat + MissedBeats + (options.SeatDelay * RankAmongLive()),
                    step.Now + options.SeatDelay
                );
        }

        if (step.Now >= electionDeadline && WaitsForOwnVoteAlone)
        {
            ResetElectionDeadline(step.Now);
        }
        else if (step.Now >= electionDeadline)
        {
            failedCandidacies++;
            StartPreVote(null);
        }
    }

    /// <summary>The failure report that justifies a fast failover; null: there is none.</summary>
    private Report? ReasonToFailOver()
    {
        if (Leader is { } leader)
        {
            return host.ReportOn(leader);
        }

        return because ?? (elect is var (node, _) ? host.ReportOn(node) : null);
    }

    private void StartPreVote(Report? reason)
    {
        (because, asksAgainAt, elect) = (reason, Instant.Never, null);
        if (reason is null)
        {
            // The election timeout has passed, so stop reporting the old leader as master.
            SetLeader(null);
        }

        Role = RaftRole.PreCandidate;
        granted.Clear();
        granted.Add(new Voter(self, disk));
        ResetElectionDeadline(step.Now);
        step.Note(new DiagnosticEvent.RoleChanged(Role, term));
        if (HasEnoughVotes)
        {
            StartElection(false);
            return;
        }

        var ask = new Message.PreVote(new Term(term.Value + 1), disk, log.LastIndex, log.LastTerm, reason);
        foreach (var voter in Voters)
        {
            if (voter.Node != self)
            {
                // A fast failover has no time to detect cut links, so every peer also relays the request. The failing node gets it only in
                // the usual way.
                Say(voter.Node, ask, reason is null || IsBeingReplaced(voter.Node) ? Spread.All : Spread.Flood);
            }
        }
    }

    private void StartElection(bool transfer)
    {
        // Restart the attempt's timer, so that the votes get the full time however long the pre-vote took.
        failureReportsDeadline = because is null ? failureReportsDeadline : step.Now + AttemptTimeout;
        asksAgainAt = Instant.Never;
        Role = RaftRole.Candidate;
        term = new Term(term.Value + 1);
        vote = new Voter(self, disk);
        // The log was verified against the old leader's, which the next leader's may contradict.
        (verifiedIndex, lastProbeSeen) = (default, 0);
        SetLeader(null);
        WriteHardState();
        granted.Clear();
        ResetElectionDeadline(step.Now);
        step.Note(new DiagnosticEvent.RoleChanged(Role, term));

        var campaignTerm = term;
        AskForVotes(new Message.RequestVote(term, disk, log.LastIndex, log.LastTerm, because, transfer));

        // The own vote counts only after its fsync. Otherwise this node could lead, crash, and vote again in the same term.
        step.AfterWrites(termTicket, () =>
        {
            if (Role == RaftRole.Candidate && term == campaignTerm)
            {
                Count(new Voter(self, disk));
            }
        });
    }

    /// <remarks>A fast failover repeats its request with each beat interval. A voter that got a later beat from the failing leader ignores
    /// the first request, but grants its vote one interval later.</remarks>
    private void AskForVotes(Message.RequestVote ask)
    {
        repeats = ask.Because is null ? null : (ask, step.Now + options.BeatEvery);
        foreach (var voter in Voters)
        {
            if (voter.Node != self && !granted.Contains(voter))
            {
                Say(voter.Node, ask, Spread.All);
            }
        }
    }

    private void Count(Voter voter)
    {
        granted.Add(voter);
        if (HasEnoughVotes)
        {
            BecomeLeader();
        }
    }

    /// <summary>A candidate may replace the leader before the election timeout, because the leader is reported to be going down and this
    /// node has missed its beats too.</summary>
    /// <param name="lastTerm">The last term in the candidate's log. If it is above our term, the report is about a leader that we never
    /// heard of.</param>
    private bool AllowsFastFailover(Report? reason, Term lastTerm) =>
        reason is not null
        && Leader is { } leader
        && leader != self
        && (host.IsAbout(reason, leader) || lastTerm.CompareTo(term) > 0)
        && step.Now - lastLeaderBeat >= MissedBeats;

    private bool HearsLeader =>
        IsLeader || (Leader is not null && step.Now - lastLeaderBeat < options.ElectionTimeoutMin);

    private void OnPreVote(NodeId from, Message.PreVote asked)
    {
        lastPreVote = (from, asked.Term);
        var grant =
            asked.Term.CompareTo(term) > 0
            && IsUpToDate(asked.LastIndex, asked.LastTerm)
            && (!HearsLeader || AllowsFastFailover(asked.Because, asked.LastTerm));
        Say(from, new Message.PreVoteReply(grant ? asked.Term : term, disk, grant), Spread.All);
        if (grant && IsVoter && (Role != RaftRole.PreCandidate || GoesBefore(from, asked)))
        {
            // Let the other node go first, because a split vote costs up to two election timeouts. Never extend the wait: a node that can
            // send but not receive would ask for ever.
            yieldsUntil ??= step.Now + YieldTimeout;
        }

        if (grant && asksAgainAt != Instant.Never)
        {
            // Postpone our own retry. It would come too late for the other node to yield, but early enough to split the vote.
            asksAgainAt = step.Now + YieldTimeout;
        }

        if (!HearsLeader && !IsUpToDate(asked.LastIndex, asked.LastTerm))
        {
            // The other node has no leader either, and our log is newer. Drop the back-off from our earlier failed candidacies.
            CampaignSoon();
        }
    }

    /// <summary>Breaks the tie between two pre-candidates: the newer log goes first, or else the earlier voter.</summary>
    /// <remarks>The caller has checked that the other log is not older, so a log that differs is newer.</remarks>
    private bool GoesBefore(NodeId other, Message.PreVote asked) =>
        (asked.LastIndex, asked.LastTerm) != (log.LastIndex, log.LastTerm)
        || VoterOf(new Voter(other, asked.Disk)) < VoterPosition;

    private void OnPreVoteReply(NodeId from, Message.PreVoteReply reply)
    {
        if (!reply.Granted && reply.Term.CompareTo(term) > 0)
        {
            // Our term was too old, which says nothing against our log. Retry soon with the new term.
            BecomeFollower(reply.Term, null);
            CampaignSoon();
        }
        else if (reply.Granted && Role == RaftRole.PreCandidate && reply.Term.Value == term.Value + 1)
        {
            granted.Add(new Voter(from, reply.Disk));
            if (IsVoter && HasEnoughVotes && yieldsUntil is null)
            {
                StartElection(false);
            }
        }
        else if (!reply.Granted && Role == RaftRole.PreCandidate)
        {
            AskAgainSoon();
        }
    }

    /// <summary>Schedules an early retry after a voter has refused the first fast failover attempt.</summary>
    /// <remarks>That voter has had a later beat, or has voted for a rival. One beat later it misses the leader too, or the rival has won.
    /// Waiting for the whole attempt would exceed the 0.5 s that a fast failover may take (L4). There is only one early retry, because slow
    /// disks need the full time.</remarks>
    private void AskAgainSoon()
    {
        if (because is not null && triesByReport == 1 && !hasAskedAgain)
        {
            asksAgainAt = Instant.Min(asksAgainAt, step.Now + YieldTimeout);
        }
    }

    private void OnRequestVote(NodeId from, Message.RequestVote asked)
    {
        if (asked.Term.CompareTo(term) > 0)
        {
            // While a leader is heard, do not even adopt the term, so that one node cannot disrupt a working cluster.
            if (HearsLeader && !asked.Transfer && !AllowsFastFailover(asked.Because, asked.LastTerm))
            {
                return;
            }

            KeepReasonIfAhead(asked);
            BecomeFollower(asked.Term, null);
        }

        // An empty disk does not vote until it has joined a cluster (B2). A lost disk may have forgotten an earlier vote (S1). A log that
        // lacks a known recovery still has the voters from before it.
        var candidate = new Voter(from, asked.Disk);
        var grant =
            asked.Term == term
            && !cluster.IsNone
            && (!host.IsLost(new Voter(self, disk)) || IsKeptFromLeading(candidate, asked))
            && log.Epoch >= Epoch
            && (vote is null || vote == candidate)
            && IsUpToDate(asked.LastIndex, asked.LastTerm);
        if (grant && vote is null)
        {
            vote = candidate;
            elect = failedCandidacies == 0 && host.ReportOn(from) is null ? (from, step.Now) : null;
            Role = RaftRole.Follower;
            WriteHardState();
            ResetElectionDeadline(step.Now);
            ConsiderFailureReports();
        }

        Say(from, new Message.RequestVoteReply(term, disk, grant), Spread.All);
    }

    /// <summary>Keeps the failure report on the leader, whom the new term is about to clear, if our log is newer than the
    /// candidate's.</summary>
    /// <remarks>This node will refuse the candidate and may be the only one that can win, so it must continue the fast failover
    /// itself.</remarks>
    private void KeepReasonIfAhead(Message.RequestVote asked)
    {
        // A handover is no failover: the leader has just been heard.
        if (!asked.Transfer && Leader is { } leader && !IsUpToDate(asked.LastIndex, asked.LastTerm))
        {
            // The report may have come in the log since the last timer step. Set the deadline too, or the report would never be acted on.
            ConsiderFailureReports();
            because ??= host.ReportOn(leader);
        }
    }

    /// <summary>Lets a lost disk vote in one case, to avoid a deadlock in a group of two (B5).</summary>
    /// <remarks>The other voter needs no vote or pre-vote once it knows that the loss is committed (<see cref="VotesWanted"/>). If it asks
    /// for a pre-vote, it does not know that, and could learn it only from a leader. The vote is safe because the logs are equal: both have
    /// the same group, in which no other node can lead.</remarks>
    private bool IsKeptFromLeading(Voter candidate, Message.RequestVote asked) =>
        lastPreVote == (candidate.Node, asked.Term)
        && OtherOfTwo == candidate
        && VoterOf(new Voter(self, disk)) >= 0
        && OpenChange is null
        && (asked.LastIndex, asked.LastTerm) == (log.LastIndex, log.LastTerm);

    private void OnRequestVoteReply(NodeId from, Message.RequestVoteReply reply)
    {
        if (reply.Term.CompareTo(term) > 0)
        {
            BecomeFollower(reply.Term, null);
        }
        else if (reply.Granted && Role == RaftRole.Candidate && reply.Term == term)
        {
            Count(new Voter(from, reply.Disk));
        }
        else if (Role == RaftRole.Candidate && reply.Term == term)
        {
            AskAgainSoon();
        }
    }
}
