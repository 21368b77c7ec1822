using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class RaftMachine
{
    private const int DoublingsMax = 3;

    /// <summary>By then a try by a word is longer than any election timeout that a map may have, and that takes over (ADR 66).</summary>
    private const int TryDoublingsMax = 17;

    private readonly HashSet<Voter> granted = [];
    private Instant electionDeadline;
    private Instant failureReportsDeadline = Instant.Never;
    private Instant leaderHeardAt;

    /// <summary>The same, without the time that this process did not run.</summary>
    private Instant lastLeaderBeat;
    private int failedCandidacies;
    private int triesByReport;
    private Report? because;
    private (NodeId From, Term Term) lastPreVote;

    /// <summary>Another one asks for votes, and this node lets it go first until then; null: it does not.</summary>
    private Instant? yieldsUntil;

    /// <summary>Its first try because of a word has met a refusal, and it asks anew then, if it is still at that try.</summary>
    private Instant asksAgainAt = Instant.Never;
    private bool hasAskedAgain;

    /// <summary>What it has asked as a candidate because of a word, and when it says that again; null: it stood for another reason.</summary>
    private (Message.RequestVote Request, Instant At)? repeats;

    /// <summary>Whom it has voted for in this term, and when; null once somebody leads, or it asks itself.</summary>
    /// <remarks>Null too where slow disks might never elect (ADR 65): a word that it had before may be false, and would break off each election;
    /// and who has stood in vain has seen that elections take long.</remarks>
    private (NodeId Node, Instant At)? elect;

    /// <summary>Whose beats it waits for, and since when.</summary>
    private (NodeId Node, Instant At)? Followed => Leader is { } leader ? (leader, lastLeaderBeat) : elect;

    private TimeSpan MissedBeats => options.BeatEvery * 1.5;

    /// <summary>Enough of those who have said yes have a seat.</summary>
    /// <remarks>By the group as it is now: who asks takes the entries of held beats meanwhile, and they may take any seat, its own too.</remarks>
    private bool HasEnoughVotes => Voters.Count(granted.Contains) >= VotesWanted;

    /// <summary>Another term would wait for the same disk, which may be full for days (S12).</summary>
    private bool WaitsForOwnVoteAlone =>
        Role == RaftRole.Candidate && VotesWanted == 1 && termTicket.CompareTo(step.Persisted) > 0;

    /// <summary>A word on the leader has come, or may have: see whether to stand because of it.</summary>
    public void ConsiderFailureReports()
    {
        if (Leader is null && because is not null)
        {
            // It stood because of a word and was not elected: it tries again until somebody is.
            return;
        }

        if (Followed is not var (leader, heardAt) || leader == self || host.ReportOn(leader) is null)
        {
            // A word for which it stood may be void by now, and is no reason either where this leader is followed by another.
            (failureReportsDeadline, because) = (Instant.Never, null);
            return;
        }

        if (failureReportsDeadline == Instant.Never)
        {
            failureReportsDeadline =
                Instant.Max(step.Now, heardAt + MissedBeats) + (options.SeatDelay * RankAmongLive());
        }
    }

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
        var span = (options.ElectionTimeoutMax - options.ElectionTimeoutMin) / voters;
        var timeout = options.ElectionTimeoutMin + (span * VoterPosition) + prng.Below(span);
        electionDeadline = now + host.MasterGrace + (timeout * (1 << Math.Min(failedCandidacies, DoublingsMax)));
    }

    private int VoterPosition => Math.Max(0, VoterOf(new Voter(self, disk)));

    // Having stood in vain: by seat, whoever is heard. Two that do not hear each other have one rank among the live, and would split the
    // votes again and again. Who is told to die itself comes after all others here too.
    private int RankAmongAll => Voters.Count + VoterPosition + (host.ReportOn(self) is null ? 0 : Voters.Count);

    // Longer each time: where two fsyncs take longer than the first wait, every vote would come after the next try.
    private TimeSpan TryTakes =>
        options.SeatDelay * RankAmongAll * (1 << Math.Clamp(triesByReport - 1, 0, TryDoublingsMax));

    // By rank, or all who wait would go at once.
    private TimeSpan TurnTakes => options.BeatEvery + (options.SeatDelay * RankAmongLive());

    private Instant DueByReport =>
        Role == RaftRole.Follower ? failureReportsDeadline : Instant.Min(failureReportsDeadline, asksAgainAt);

    private Instant RepeatsAt => Role == RaftRole.Candidate && repeats is var (_, at) ? at : Instant.Never;

    // How many stand before it: by seat, and who is told to die itself after those who are not, as they leave it out. It waits for no
    // more than there are: such words may be false, and on all of them (ADR 53).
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
                    : isEarlier && isReported && !IsToBeFollowed(voter.Node);
                rank += goesFirst ? 1 : 0;
            }
        }

        return rank;
    }

    private bool IsToBeFollowed(NodeId node) =>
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
            // Nothing has come of the other one.
            StartElection(false);
            return;
        }

        if (step.Now >= DueByReport)
        {
            asksAgainAt = Instant.Never;
            var reason = Leader is { } leader
                ? host.ReportOn(leader)
                : because ?? (elect is var (node, _) ? host.ReportOn(node) : null);
            if (reason is not null && step.Now - lastLeaderBeat >= MissedBeats)
            {
                hasAskedAgain = step.Now < failureReportsDeadline;
                triesByReport += hasAskedAgain ? 0 : 1;
                failureReportsDeadline = step.Now + TryTakes;
                StartPreVote(reason);
                return;
            }

            // A beat came in between: look again when the next one is missed.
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

    private void StartPreVote(Report? reason)
    {
        (because, asksAgainAt, elect) = (reason, Instant.Never, null);
        if (reason is null)
        {
            // Nobody leads as far as this node knows, and nobody must read that somebody does.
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
                Say(voter.Node, ask, reason is null || IsToBeFollowed(voter.Node) ? Spread.All : Spread.Flood);
            }
        }
    }

    private void StartElection(bool transfer)
    {
        // The time of a try is for the votes, however long the asking took.
        failureReportsDeadline = because is null ? failureReportsDeadline : step.Now + TryTakes;
        asksAgainAt = Instant.Never;
        Role = RaftRole.Candidate;
        term = new Term(term.Value + 1);
        vote = new Voter(self, disk);
        // What the last term's leader had is not what the next one has.
        (verifiedIndex, lastProbeSeen) = (default, 0);
        SetLeader(null);
        WriteHardState();
        granted.Clear();
        ResetElectionDeadline(step.Now);
        step.Note(new DiagnosticEvent.RoleChanged(Role, term));

        var stoodIn = term;
        AskForVotes(new Message.RequestVote(term, disk, log.LastIndex, log.LastTerm, because, transfer));
        step.AfterWrites(termTicket, () =>
        {
            if (Role == RaftRole.Candidate && term == stoodIn)
            {
                Count(new Voter(self, disk));
            }
        });
    }

    /// <remarks>Who has had a later beat of the dying leader lets the request pass without an answer, and would vote a beat later (ADR 63).</remarks>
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

    /// <summary>The leader is dying by somebody's word, and we too miss its beats.</summary>
    /// <param name="lastTerm">Of the asker's log. A later one than ours has had a leader of whom we never heard, and the word is on that one (ADR 63).</param>
    private bool IsExcused(Report? reason, Term lastTerm) =>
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
            && (!HearsLeader || IsExcused(asked.Because, asked.LastTerm));
        Say(from, new Message.PreVoteReply(grant ? asked.Term : term, disk, grant), Spread.All);
        if (grant && IsVoter && (Role != RaftRole.PreCandidate || GoesBefore(from, asked)))
        {
            // Two that stand at once split the votes, which costs up to two election timeouts (ADR 51).
            // Never made longer: the other one may be deaf, and ask for ever.
            yieldsUntil ??= step.Now + TurnTakes;
        }

        if (grant && asksAgainAt != Instant.Never)
        {
            // Its second question would come too late for the other one to yield, and in time to split the votes (ADR 63).
            asksAgainAt = step.Now + TurnTakes;
        }

        if (!HearsLeader && !IsUpToDate(asked.LastIndex, asked.LastTerm))
        {
            // Somebody misses a leader too, and only we can be one: however often we stood alone before.
            CampaignSoon();
        }
    }

    /// <summary>Of two that ask at once, one goes on: who has the newer log, or else the earlier seat.</summary>
    private bool GoesBefore(NodeId other, Message.PreVote asked) =>
        (asked.LastIndex, asked.LastTerm) != (log.LastIndex, log.LastTerm)
        || VoterOf(new Voter(other, asked.Disk)) < VoterPosition;

    private void OnPreVoteReply(NodeId from, Message.PreVoteReply reply)
    {
        if (!reply.Granted && reply.Term.CompareTo(term) > 0)
        {
            // It was refused for its old term, not for its log: with the new one it may well be elected.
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

    /// <summary>The other one has had a later beat, or has voted for a rival. A beat on, it misses the master too, or the rival has been heard to
    /// lead; a whole try on, L4's half second is over (ADR 52).</summary>
    /// <remarks>Once: slow disks need the time of a whole try.</remarks>
    private void AskAgainSoon()
    {
        if (because is not null && triesByReport == 1 && !hasAskedAgain)
        {
            asksAgainAt = Instant.Min(asksAgainAt, step.Now + TurnTakes);
        }
    }

    private void OnRequestVote(NodeId from, Message.RequestVote asked)
    {
        if (asked.Term.CompareTo(term) > 0)
        {
            if (HearsLeader && !asked.Transfer && !IsExcused(asked.Because, asked.LastTerm))
            {
                return;
            }

            KeepReasonIfAhead(asked);
            BecomeFollower(asked.Term, null);
        }

        // An empty disk belongs to no cluster, and votes for nobody before it does (B2).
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

    /// <summary>With the term goes the leader on whom there is a word. Who refuses the candidate for its log may be the only one that can win.</summary>
    private void KeepReasonIfAhead(Message.RequestVote asked)
    {
        // Not in a handover: its leader has just been heard.
        if (!asked.Transfer && Leader is { } leader && !IsUpToDate(asked.LastIndex, asked.LastTerm))
        {
            // No timer need have run since its log brought the word, and a reason without a turn is never acted on.
            ConsiderFailureReports();
            because ??= host.ReportOn(leader);
        }
    }

    /// <summary>The other one of two needs no vote of a lost disk (<see cref="VotesWanted"/>), and asks for no pre-vote then. One that does ask has
    /// not learned that the loss is committed, and only a master could tell it.</summary>
    /// <remarks>With the same log it has the same group, in which nobody else can lead: the vote gives it nothing that is not its due.</remarks>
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
