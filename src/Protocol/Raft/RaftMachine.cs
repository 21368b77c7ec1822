using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Consensus of the control group: Raft with pre-vote and check-quorum (protocol.md 5).</summary>
/// <remarks>Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014), chapters 3, 4 and 9.6. There are no leases. The control group
/// is the set of voters, and a voter is a node together with the id of its disk. A beat is the leader's periodic AppendEntries, whereas
/// heartbeats go between all nodes. A ticket identifies a disk write. This file holds what all roles share.</remarks>
internal sealed partial class RaftMachine : ILogReplica
{
    private readonly NodeId self;
    private readonly DiskId disk;
    private readonly ProtocolOptions options;

    /// <summary>The nodes that get the log even if they do not vote.</summary>
    private EquatableArray<NodeId> nodes;
    private readonly Prng prng;
    private readonly StepContext step;
    private readonly IRaftHost host;
    private readonly ILogListener listener;
    private readonly RaftLog log;

    /// <summary>The log writes that are not fsynced yet, each with the index that it makes durable.</summary>
    private readonly Queue<(Ticket Ticket, LogIndex UpTo)> appendsInFlight = new();

    private readonly Dictionary<
        (NodeId To, Type Kind, Ticket After),
        (Term In, Message Message, Spread Spread)
    > deferredSends = [];
    private ClusterId cluster;
    private Term term;
    private Voter? vote;

    /// <summary>The latest write of the term and vote. Messages wait for it.</summary>
    private Ticket termTicket;

    /// <summary>The log is fsynced here up to this index.</summary>
    private LogIndex durableIndex;

    /// <summary>Since when entries have waited for the disk without any being fsynced; null: none is waiting.</summary>
    private Instant? stuckSince;

    public RaftMachine(
        NodeId self,
        StoredState stored,
        ProtocolOptions options,
        Prng prng,
        StepContext step,
        IRaftHost host,
        ILogListener listener
    )
    {
        (this.host, this.listener) = (host, listener);
        this.self = self;
        this.options = options;
        this.prng = prng;
        this.step = step;
        disk = stored.Disk;
        log = new RaftLog(stored);
        cluster = stored.HardState.Cluster;
        term = stored.HardState.Term;
        vote = stored.HardState.Vote;
        RetiredBy = stored.HardState.RetiredBy;
        durableIndex = log.LastIndex;
        Recoveries = log.Recoveries;

        // The stored commit index may be beyond the entries that reached the disk, or behind the snapshot, which is always committed.
        CommitIndex = LogIndex.Max(log.SnapshotIndex, log.Before(stored.CommitIndex.Next));
        ResetElectionDeadline(step.Now);
    }

    public RaftRole Role { get; private set; } = RaftRole.Follower;

    public Term Term => term;

    /// <summary>The leader of this term; null: not known.</summary>
    public NodeId? Leader { get; private set; }

    /// <summary>When the leader's last beat arrived, or now if this node leads; null: no leader is known.</summary>
    public Instant? LeaderHeardAt
    {
        get
        {
            if (IsLeader)
            {
                return step.Now;
            }

            return Leader is null ? null : leaderHeardAt;
        }
    }

    public LogIndex CommitIndex { get; private set; }

    public LogIndex LastIndex => log.LastIndex;

    public ClusterId Cluster => cluster;

    public bool IsLeader => Role == RaftRole.Leader;

    /// <summary>This node leads and has committed its first entry of the term, so its commit index covers all earlier terms.</summary>
    public bool IsReady => IsLeader && CommitIndex.CompareTo(firstOfTerm) >= 0;

    /// <summary>The control group as of the newest entry.</summary>
    public EquatableArray<Voter> Voters => log.Voters;

    /// <summary>This node may campaign: its disk is in the group and is neither lost nor retired (<see cref="IsOut"/>), and its log has
    /// every known quorum recovery.</summary>
    public bool IsVoter => VoterOf(new Voter(self, disk)) >= 0 && !IsOut && log.Epoch >= Epoch;

    /// <summary>The snapshot's entries, and the later ones up to <paramref name="last"/>. A snapshot is the log without the entries that no
    /// longer matter.</summary>
    public IEnumerable<Entry> EntriesUpTo(LogIndex last) => log.UpTo(last);

    /// <summary>Entries appended and not committed.</summary>
    public EquatableArray<Entry> Uncommitted => log.Slice(CommitIndex.Next, int.MaxValue);

    public int UncommittedCount => log.CountBetween(CommitIndex, log.LastIndex);

    private bool IsDiskFarBehind => log.CountAfter(durableIndex) > options.UnpersistedMax;

    /// <summary>The cluster's first entry; null: this node has no cluster yet.</summary>
    public Entry? BootstrapEntry =>
        log.UpTo(log.LastIndex).FirstOrDefault(entry => entry.Payload is EntryPayload.Bootstrapped);

    /// <summary>Makes the first entry of a cluster (B3). It is on disk before anything of it is sent.</summary>
    public void Found(EntryPayload.Bootstrapped bootstrapped)
    {
        AdoptBootstrap(Entry.After(default, new Term(1), bootstrapped, listener.EntryTime()), bootstrapped.Cluster);
        step.Note(new DiagnosticEvent.ClusterBootstrapped(bootstrapped.Cluster));

        // Campaign at once. No other node knows of the cluster yet, so there can be no rival.
        electionDeadline = step.Now;
    }

    /// <summary>Sends the cluster's first entry to a peer whose disk is empty, once that entry is on disk here.</summary>
    public void AnnounceBootstrap(NodeId to)
    {
        if (BootstrapEntry is { } bootstrapEntry)
        {
            Say(to, new Message.Adopt(bootstrapEntry));
        }
    }

    /// <summary>Joins a cluster by storing its first entry. Does nothing unless this disk is empty.</summary>
    public void Adopt(Entry bootstrapEntry)
    {
        if (log.IsEmpty && bootstrapEntry.Payload is EntryPayload.Bootstrapped bootstrapped && cluster.IsNone)
        {
            AdoptBootstrap(bootstrapEntry, bootstrapped.Cluster);
            step.Note(new DiagnosticEvent.ClusterAdopted(bootstrapped.Cluster));
        }
    }

    /// <summary>Appends an entry as leader.</summary>
    /// <returns>False: not leader, handing over, or the disk is too far behind; nothing happened.</returns>
    public bool Propose(EntryPayload payload)
    {
        if (!IsLeader || IsTransferring || IsDiskFarBehind)
        {
            return false;
        }

        AppendAsLeader(payload);
        return true;
    }

    /// <summary>True while this leader hands over and takes no new entries.</summary>
    public bool IsTransferring => transferUntil is { } until && step.Now < until;

    public Instant NextWake
    {
        get
        {
            if (IsLeader)
            {
                return Instant.Min(Instant.Min(nextBeat, announceAt), quorumDeadline);
            }

            return IsVoter
                ? Instant.Min(RepeatsAt, yieldsUntil ?? Instant.Min(electionDeadline, DueByReport))
                : Instant.Never;
        }
    }

    /// <param name="isHeartbeat">This node's heartbeats leave in this step. A leader sends its beats with them, so that peers wake only
    /// once.</param>
    public void Wake(bool isHeartbeat)
    {
        if (IsLeader)
        {
            WakeLeader(isHeartbeat);
        }
        else if (IsVoter)
        {
            WakeFollower();
        }
    }

    /// <summary>Extends the deadlines by the time that this process was paused, since it could not receive anything then.</summary>
    public void OnPaused(TimeSpan pause)
    {
        // After so long a pause the others may have elected a new leader; see MayBeReplaced.
        pausedUntil = pause >= options.ElectionTimeoutMin ? step.Now : pausedUntil;
        quorumDeadline += pause;
        electionDeadline += pause;
        lastLeaderBeat += pause;

        // The ledger's thread was paused too.
        stuckSince = stuckSince is { } since ? Instant.Min(since + pause, step.Now) : null;

        // Stop waiting for another candidate. The pre-votes collected before the pause are stale, and a leader's beats may be unread.
        yieldsUntil = null;
    }

    public void OnPersisted(Ticket ticket)
    {
        var before = durableIndex;
        while (appendsInFlight.TryPeek(out var first) && first.Ticket.CompareTo(ticket) <= 0)
        {
            appendsInFlight.Dequeue();
            durableIndex = LogIndex.Max(durableIndex, first.UpTo);
        }

        if (durableIndex == before)
        {
            return;
        }

        NoteDurableChange(before);
        NoteDurableRecovery();

        stuckSince = durableIndex == log.LastIndex ? null : step.Now;
        if (IsLeader)
        {
            AdvanceCommit();
        }
        else
        {
            TellLeaderDurable();
        }
    }

    public void OnMessage(NodeId from, Message message)
    {
        // A disk is retired for good if a quorum recovery excluded it, or its committed entries contradict the leader's (R5, B9).
        if (RetiredBy != 0)
        {
            return;
        }

        switch (message)
        {
            case Message.PreVote asked:
                OnPreVote(from, asked);
                break;
            case Message.PreVoteReply reply:
                OnPreVoteReply(from, reply);
                break;
            case Message.RequestVote asked:
                OnRequestVote(from, asked);
                break;
            case Message.RequestVoteReply reply:
                OnRequestVoteReply(from, reply);
                break;
            case Message.AppendEntries append:
                OnAppendEntries(from, append);
                break;
            case Message.AppendEntriesReply reply:
                OnAppendEntriesReply(from, reply);
                break;
            case Message.InstallSnapshot install:
                OnInstallSnapshot(from, install);
                break;
            case Message.TimeoutNow now:
                OnTimeoutNow(from, now);
                break;
            default:
                throw new InvalidOperationException($"not a consensus message: {message.GetType().Name}");
        }
    }

    /// <summary>The voter's position in the group; -1: it is not a voter.</summary>
    private int VoterOf(Voter voter)
    {
        var voters = Voters.AsSpan();
        for (var voterPosition = 0; voterPosition < voters.Length; voterPosition++)
        {
            if (voters[voterPosition] == voter)
            {
                return voterPosition;
            }
        }

        return -1;
    }

    private int Majority => (Voters.Count / 2) + 1;

    private void AdoptBootstrap(Entry bootstrapEntry, ClusterId id)
    {
        cluster = id;

        // The lineage is a hash that must match for two nodes to exchange consensus messages (R4). It can depend on the cluster id.
        Lineage = Lineage.Of(cluster, Recoveries);
        if (bootstrapEntry.Term.CompareTo(term) > 0)
        {
            term = bootstrapEntry.Term;
            vote = null;
        }

        AppendToLog(bootstrapEntry);
        WriteHardState();
    }

    private void AppendToLog(Entry entry)
    {
        log.Append(entry);
        step.WriteAppend(entry);
        appendsInFlight.Enqueue((step.Latest, entry.Index));
        stuckSince ??= step.Now;
    }

    /// <summary>Drops the entries after this one.</summary>
    private void TruncateAfter(LogIndex last)
    {
        log.TruncateFrom(last.Next);
        step.WriteTruncate(last.Next);
        durableIndex = LogIndex.Min(durableIndex, last);
        verifiedIndex = LogIndex.Min(verifiedIndex, last);

        // Writes in flight may contain dropped entries. Their completion must not mark the replacements at those indexes as durable.
        for (var count = appendsInFlight.Count; count > 0; count--)
        {
            var (ticket, upTo) = appendsInFlight.Dequeue();
            appendsInFlight.Enqueue((ticket, LogIndex.Min(upTo, last)));
        }
    }

    private void WriteHardState()
    {
        step.WriteHardState(new HardState(cluster, term, vote) { RetiredBy = RetiredBy });
        termTicket = step.Latest;
    }

    /// <summary>Sends a message once the term and vote are on disk, or drops it if the term has ended by then.</summary>
    /// <remarks>While that write is pending, only the newest message of each kind is kept for each peer. Otherwise a disk that stalls for
    /// minutes would release thousands of obsolete replies at once (S12).</remarks>
    /// <returns>False: there is no route to that node now, and the message will not be sent.</returns>
    private bool Say(NodeId to, Message message, Spread spread = Spread.One)
    {
        if (termTicket.CompareTo(step.Persisted) <= 0)
        {
            return step.Send(to, message, spread);
        }

        DeferSend(to, message, spread);
        return true;
    }

    private void DeferSend(NodeId to, Message message, Spread spread)
    {
        var key = (to, message.GetType(), termTicket);
        var isFirst = !deferredSends.TryGetValue(key, out var waiting);
        if (waiting.In == term && waiting.Message is Message.RequestVoteReply { Granted: true })
        {
            // Do not overwrite a granted vote. The newer reply may refuse an old request that came over a slower rail, and the candidate
            // may not ask again.
            return;
        }

        deferredSends[key] = (term, message, spread);
        if (isFirst)
        {
            step.AfterWrites(termTicket, () => SendDeferred(key));
        }
    }

    private void SendDeferred((NodeId To, Type Kind, Ticket After) key)
    {
        if (deferredSends.Remove(key, out var deferred) && deferred.In == term)
        {
            step.Send(key.To, deferred.Message, deferred.Spread);
        }
    }

    private void BecomeFollower(Term newTerm, NodeId? leader)
    {
        var wasLeader = IsLeader;
        var changed = Role != RaftRole.Follower || newTerm != term;
        if (newTerm.CompareTo(term) > 0)
        {
            term = newTerm;
            vote = null;
            WriteHardState();
        }

        Role = RaftRole.Follower;
        transferUntil = null;
        SetLeader(leader);
        if (changed)
        {
            // How far our log matches the leader's, and the number of its last accepted request, are valid only for one leader.
            (verifiedIndex, lastProbeSeen) = (default, 0);
            step.Note(new DiagnosticEvent.RoleChanged(Role, term));
        }

        if (wasLeader)
        {
            ResetElectionDeadline(step.Now);
            listener.OnLeadership(false);
        }
    }

    private void SetLeader(NodeId? leader)
    {
        // Stop watching the candidate that we voted for (elect). A known leader also ends a fast failover, so forget its attempts
        // (triesByReport) and the failure report that started it (because).
        triesByReport = leader is null ? triesByReport : 0;
        elect = null;
        if (Leader != leader)
        {
            Leader = leader;
            if (leader is not null)
            {
                failureReportsDeadline = Instant.Never;
                because = null;
                yieldsUntil = null;
            }

            step.Note(new DiagnosticEvent.MasterChanged(leader, term));
        }
    }

    private bool IsUpToDate(LogIndex lastIndex, Term lastTerm)
    {
        var byTerm = lastTerm.CompareTo(log.LastTerm);
        return byTerm > 0 || (byTerm == 0 && lastIndex.CompareTo(log.LastIndex) >= 0);
    }
}
