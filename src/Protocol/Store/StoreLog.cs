using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Election and log on an external store with compare-and-swap (docs/guides/etcd.md).</summary>
/// <remarks>The <see cref="StoreHead"/> is one value in the store that names the term, the master and the last entry. Every append and
/// election must compare and swap it. A node learns of a commit or an election only from a head that the store has shown, never from a
/// request's failure or a timer. Timers and the master's beats (empty AppendEntries messages on the links) decide only when a node tries
/// to take over.</remarks>
internal sealed class StoreLog : ILogReplica
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(2);

    private readonly BackendContext context;
    private readonly NodeId self;
    private readonly DiskId disk;
    private readonly ActiveTopology activeTopology;
    private readonly ProtocolOptions options;
    private readonly StepContext step;
    private readonly ILogListener listener;
    private readonly StoreCandidates candidates;

    /// <summary>A random id, by which this process recognizes a head that its own campaign wrote. It is never 0.</summary>
    private readonly ulong process;

    /// <summary>The id that the cluster gets if this node bootstraps it.</summary>
    private readonly ClusterId newCluster;
    private readonly StoreSession session;
    private readonly StoreCopy copy;
    private readonly RollCall rollCall;
    private EquatableArray<NodeId> peers;
    private (Topology? Of, string Text) digest = (null, "");
    private StoreLeader? leader;

    /// <summary>The last term in which this process became master.</summary>
    private Term ledIn;

    // Null until a read has matched this node's copy.
    private StoreHead? head;

    // A read with too many entries for one step. No other read starts until it is applied.
    private (StoreHead Head, EquatableArray<Entry> Entries)? backlog;
    private (StoreRequest.Read Request, Instant At)? read;
    private Instant readDue;

    /// <summary>When the last read that matched this node's copy was sent. The store had no later term then.</summary>
    private Instant? confirmedAt;

    /// <summary>When this node found that it may have missed a change. It swaps nothing until a read sent since then has
    /// returned.</summary>
    private Instant? missedAt;

    /// <summary>The end of this process's last pause of a beat or more, in which another master may have been elected.</summary>
    private Instant? pausedAt;
    private Instant heardAt;

    // When the master was last heard or the term began, moved forward by this process's pauses.
    private Instant waitingSince;
    private Instant nextBeat;
    private Message.AppendEntries? lastBeat;

    public StoreLog(BackendContext context, StoredState stored, Prng prng, StoreCandidates candidates)
    {
        this.context = context;
        (self, disk, activeTopology, options) = (context.Self, stored.Disk, context.ActiveTopology, context.Options);
        (step, listener, this.candidates) = (context.Step, context.Host, candidates);
        process = prng.NextBits() | 1;
        newCluster = ClusterId.New(prng.NextWide(), isOrdered: false);
        session = new StoreSession(options, step);
        copy = new StoreCopy(stored, options, step);
        rollCall = new RollCall(self, options, step, session);
        Bootstrap = new StoreBootstrap(context);
        Term = copy.Log.LastTerm;
        missedAt = waitingSince = step.Now;
    }

    public StoreBootstrap Bootstrap { get; }
    public Term Term { get; private set; }
    public NodeId? Leader { get; private set; }
    public StoreStatus Status => new(session.Problem);
    public ClusterId Cluster => copy.State.Cluster;
    public RaftRole Role => IsLeader ? RaftRole.Leader : RaftRole.Follower;
    public bool IsLeader => leader is not null;
    public bool IsReady => CommitIndex.Value >= leader?.FirstIndex.Value;
    public bool MayBeReplaced => IsStalled || (pausedAt is { } at && !(confirmedAt >= at));
    public bool AwaitsSuccessor => false;
    public LogIndex CommitIndex => copy.Log.LastIndex;
    public LogIndex LastIndex => leader?.Uncommitted is [.., var last] ? last.Index : CommitIndex;
    public int UncommittedCount => leader?.Uncommitted.Count ?? 0;
    public int CommittedInMemory => copy.Log.Count;
    public EquatableArray<Entry> Uncommitted => [.. leader?.Uncommitted ?? []];

    public Instant? LeaderHeardAt
    {
        get
        {
            if (IsLeader)
            {
                return step.Now;
            }

            return Leader is null ? null : heardAt;
        }
    }

    public Instant NextWake
    {
        get
        {
            if (IsLeader)
            {
                return nextBeat;
            }

            var canApplyBacklog = backlog is not null && !copy.IsBacklogged;
            return canApplyBacklog
                ? step.Now
                : Instant.Max(waitingSince + MissedBeats, step.Now + (options.BeatEvery / 4));
        }
    }

    // This is more than a master can have uncommitted, so only a node that is catching up needs several steps.
    private int EntriesPerStepMax => 2 * options.UnpersistedMax;

    private TimeSpan MissedBeats => options.BeatEvery * 1.5;

    /// <summary>A master that cannot write steps down after this long, and a follower forgets a master that it does not hear. It is long
    /// enough to outlast an election within etcd.</summary>
    private TimeSpan GiveUpAfter => options.ElectionTimeoutMax + TimeSpan.FromSeconds(3) + context.MasterGrace;

    private bool IsStalled => leader?.StalledFor > options.ElectionTimeoutMax;

    private bool MayLead => candidates.MayLead && !copy.IsBacklogged;

    private string Digest =>
        (
            digest = ReferenceEquals(digest.Of, activeTopology.Topology)
                ? digest
                : (activeTopology.Topology, activeTopology.Digest)
        ).Text;

    public IEnumerable<Entry> EntriesUpTo(LogIndex last) => copy.Log.UpTo(last);

    /// <summary>No entry has to be kept for a lagging peer, because peers read the log from the store.</summary>
    public bool IsAwaited(LogIndex last) => false;

    public void Compact(Snapshot snapshot) => copy.Compact(snapshot);

    public void OnPersisted(Ticket ticket) => copy.OnPersisted(ticket);

    public void Follow(EquatableArray<NodeId> others) => peers = others;

    /// <summary>Nothing to prepare: a successor reads the log from the store.</summary>
    public void AwaitSuccessor() { }

    public bool TransferAway(NodeId? requested = null) => leader?.TransferAway(requested) ?? false;

    public IEnumerable<(NodeId Node, string? Obstacle, bool IsBehind)> Successors(bool isBegun) =>
        candidates.InOrder.Select(node => (node, candidates.Obstacle(node), false));

    /// <summary>On the master: whether a node that was last heard at <c>lastHeardAt</c> also fails to answer through the store.</summary>
    /// <remarks>It is false shortly after a store failure, so that nodes have time to reconnect.</remarks>
    public bool IsAbsent(NodeId node, Instant lastHeardAt) =>
        !(step.Now - session.FailedAt < StoreSession.BackOffMax * 3)
        && rollCall.IsAbsent(node, lastHeardAt, options.SilentAfter);

    public bool Propose(EntryPayload payload)
    {
        if (leader is not { Successor: null } || leader.Uncommitted.Count > options.UnpersistedMax)
        {
            return false;
        }

        var entry = Entry.After(LastIndex, Term, payload, listener.EntryTime());
        leader.Append(entry);
        listener.OnAppended(entry);
        return true;
    }

    /// <summary>Whether a read sent at or after <c>then</c> has confirmed that this node is master. If not, it schedules one.</summary>
    public bool HasLedAt(Instant then)
    {
        readDue = confirmedAt >= then ? readDue : step.Now;
        return IsReady && confirmedAt >= then;
    }

    public void OnPaused(TimeSpan pause)
    {
        waitingSince = Instant.Min(waitingSince + pause, step.Now);
        leader?.OnPaused(pause);
        if (pause >= options.BeatEvery)
        {
            pausedAt = readDue = step.Now;
        }
    }

    /// <summary>Handles the master's beat, from which even a node that cannot reach the store learns where to send reports.</summary>
    public void OnMessage(NodeId from, Message message)
    {
        if (message is not Message.AppendEntries beat || beat.Term.Value < Term.Value || session.Mismatch is not null)
        {
            return;
        }

        if (beat.Term != Term || lastBeat?.CommitIndex.Value > CommitIndex.Value)
        {
            // The watch has not delivered this term, or a commit that the previous beat announced, so read the store.
            readDue = step.Now;
        }

        EnterTerm(beat.Term);

        // A beat that was delayed in transit for an election timeout does not count, or a congested master would never be replaced.
        if (!IsLeader && beat.Held < options.ElectionTimeoutMin)
        {
            lastBeat = beat;
            Hear(from);
        }
    }

    public void OnEvent(StoreEvent news)
    {
        switch (news)
        {
            case StoreEvent.Changed changed when changed.Head.Cluster == Cluster && changed.Head.Serial <= head?.Serial:
                break;
            case StoreEvent.Changed changed
                when changed.Head.Cluster == Cluster && changed.Head.Serial == head?.Serial + 1:
                Advance(changed.Head, changed.Entries);
                break;
            case StoreEvent.Changed or StoreEvent.Missed:
                // We have missed at least one change. Read the store before writing to it again.
                missedAt = step.Now;
                break;
            case StoreEvent.Loaded loaded when read is var (request, sentAt):
                OnLoaded(request, sentAt, loaded);
                break;
            case StoreEvent.Signalled { Signal: var signal }:
                rollCall.OnSignal(signal);
                leader?.OnSignal(signal);
                if (signal.Node == head?.Master)
                {
                    HearMasterOf(head);
                }

                break;
            case StoreEvent.Uploaded uploaded when leader is { HasSentUpload: true }:
                leader.Uploaded = uploaded.Snapshot;
                break;
            case StoreEvent.Finished finished:
                session.OnFinished(finished);
                readDue = finished.Problem is null ? readDue : step.Now;
                if (finished is { Operation: StoreOperation.Signal, Problem: not null })
                {
                    rollCall.OnSignalFailed();
                }

                break;
            default:
                break;
        }
    }

    public void Wake(bool isHeartbeat)
    {
        ApplyBacklog();
        Bootstrap.Wake(hasMaster: Leader is not null);
        if (leader is null)
        {
            SetLeader(step.Now - waitingSince > GiveUpAfter ? null : Leader);
            return;
        }

        if (candidates.IsLeaving(self) && leader.MayRetryTransfer)
        {
            leader.TransferAway(null);
        }

        if (leader.StalledFor > GiveUpAfter || (!MayLead && leader.Successor is null))
        {
            StepDown();
        }
        else if (isHeartbeat || step.Now >= nextBeat)
        {
            nextBeat = step.Now + options.BeatEvery;
            var beat = new Message.AppendEntries(Term, disk, CommitIndex, copy.Log.LastTerm, CommitIndex, 0, []);

            // A stalled master stops sending beats, so that a node that can still write to the store takes over.
            foreach (var peer in IsStalled ? [] : peers)
            {
                step.Send(peer, beat);
            }
        }
    }

    public void Replicate()
    {
        if (leader is null)
        {
            // This only clears the failure of an upload from when this node was master.
            _ = session.ShouldSend(StoreOperation.Upload, isNeeded: false);
            if (session.ShouldSend(StoreOperation.Swap, ShouldCampaign()) && missedAt is null)
            {
                Campaign();
            }
        }
        else if (missedAt is null)
        {
            leader.Flush(head!, copy.Log.Snapshot, Digest);
        }

        // Others take a signal from the head's master to mean that it still leads, so a master that has stepped down must not signal.
        rollCall.Flush(maySignal: head is not null && (IsLeader || head.Master != self), candidates);
        var endsRollCall = step.Now >= rollCall.ReadAt;
        if (
            (endsRollCall || missedAt is not null || step.Now >= readDue)
            && backlog is null
            && !copy.IsBacklogged
            && session.CanSend(StoreOperation.Read)
        )
        {
            read = (new StoreRequest.Read(head, CommitIndex, endsRollCall), step.Now);
            readDue = step.Now + ReadEvery;
            session.Send(read.Value.Request);
        }

        session.NoteProblem();
    }

    private bool ShouldCampaign()
    {
        var waited = step.Now - waitingSince;
        var isInvited = head?.Successor == self;
        if (!MayLead || (waited < MissedBeats && !isInvited))
        {
            return false;
        }

        if (head is null)
        {
            // A wiped node must first have time to hear its peers, or it would bootstrap a new cluster in a store that has lost its data.
            return Cluster.IsNone
                && session.Mismatch is null
                && waited >= options.SilentAfter + (options.SeatDelay * candidates.Rank(null))
                && Bootstrap.IsAllowed;
        }

        // There is no other master to wait for if it has asked us to take over, if the head names none, or if the head names this node,
        // which has since stepped down or restarted.
        if (isInvited || head.Master is not { } master || master == self)
        {
            return true;
        }

        // Candidates go in turn. If the master has reported its own failure, missed beats are enough. Otherwise it may only be cut off from
        // us, so it must also fail to answer through the store.
        waited -= options.SeatDelay * candidates.Rank(master);
        return lastBeat?.Term == head.Term && candidates.IsReported(master)
            ? waited >= MissedBeats
            : waited >= (options.ElectionTimeoutMin / 2) + context.MasterGrace
                && rollCall.IsAbsent(master, waitingSince, TimeSpan.Zero);
    }

    private void Campaign()
    {
        var term = new Term(Math.Max(Term.Value, copy.State.Term.Value) + 1);
        var first = new LogIndex(1);
        var next = (head ?? new StoreHead(newCluster, 0, term, first)) with
        {
            Serial = (head?.Serial ?? 0) + 1,
            Term = term,
            Master = self,
            Process = process,
            Successor = null,
            Topology = Digest,
        };
        EquatableArray<Entry> entries = head is null
            ? [Entry.After(default, term, Bootstrap.FirstEntry(newCluster), listener.EntryTime())]
            : [];
        session.Send(new StoreRequest.Swap(head, next, entries));
    }

    private void OnLoaded(StoreRequest.Read request, Instant sentAt, StoreEvent.Loaded loaded)
    {
        missedAt = missedAt > sentAt ? missedAt : null;
        Bootstrap.IsStoreEmpty = loaded.Head is null && Cluster.IsNone;
        session.Mismatch = copy.Mismatch(request, loaded, Digest);
        if (session.Mismatch is not null)
        {
            StepDown();
            (head, Term) = (null, copy.Log.LastTerm);
            return;
        }

        if (loaded.Head is { } found && loaded.Snapshot is { } snapshot && snapshot.LastIndex.Value > CommitIndex.Value)
        {
            // The entries after it come with the next read, once the ledger has written it.
            StepDown();
            Adopt(found);
            copy.Install(snapshot);
            listener.OnRestored(snapshot);
            (head, missedAt) = (null, step.Now);
        }
        else if (loaded.Head is { } ahead && AreTooMany(loaded.Entries))
        {
            // Catch up over several steps (ApplyBacklog). Without a head, this node cannot campaign meanwhile.
            StepDown();
            EnterTerm(ahead.Term);
            Adopt(ahead);
            (head, backlog) = (null, (ahead, loaded.Entries));
        }
        else if (loaded.Head is { } newer && !(newer.Serial <= head?.Serial))
        {
            Advance(newer, loaded.Entries);
        }

        confirmedAt = sentAt;
        rollCall.OnRead(sentAt, loaded.Signals);
    }

    private bool AreTooMany(EquatableArray<Entry> entries) => entries.Count(IsFresh) > EntriesPerStepMax;

    private void ApplyBacklog()
    {
        if (backlog is not var (next, entries) || copy.IsBacklogged)
        {
            return;
        }

        if (AreTooMany(entries))
        {
            EquatableArray<Entry> part = [.. entries.Where(IsFresh).Take(EntriesPerStepMax)];
            copy.Append(part);
            listener.OnCommitted(part);
        }
        else
        {
            // Catching up took several steps, so this head may be stale. Read the store again.
            (backlog, missedAt) = (null, step.Now);
            Advance(next, entries);
        }
    }

    private bool IsFresh(Entry entry) => entry.Index.Value > CommitIndex.Value;

    /// <summary>Commits the entries of a newer head, and becomes master if that head names this process.</summary>
    private void Advance(StoreHead next, EquatableArray<Entry> entries)
    {
        EnterTerm(next.Term);
        EquatableArray<Entry> fresh = [.. entries.Where(IsFresh)];
        var reachesHead =
            fresh.Count == 0
                ? CommitIndex == next.LastIndex
                : fresh[0].Previous == CommitIndex && fresh[^1].Index == next.LastIndex;
        if (copy.IsBacklogged || !reachesHead)
        {
            missedAt = step.Now;
            return;
        }

        // Without an earlier head this node is only catching up, so the entries do not show that their master is still alive.
        var isRecent = head is not null;
        Adopt(head = next);
        if (fresh.Count > 0)
        {
            copy.Append(fresh);
            leader?.OnCommitted(fresh.Count);
            if (isRecent)
            {
                HearMasterOf(next);
            }

            listener.OnCommitted(fresh);
        }

        // Become master at most once per term. A write sent before we stepped down may be applied late, and its head still names us.
        if (next.Process == process && next.Term == Term && Term.Value > ledIn.Value)
        {
            ledIn = Term;
            leader = new StoreLeader(self, CommitIndex.Next, options, step, session, candidates);
            nextBeat = step.Now;
            SetLeader(self);
            step.Note(new DiagnosticEvent.RoleChanged(Role, Term));
            Propose(new EntryPayload.NoOp());
            listener.OnLeadership(true);
        }
    }

    private void Adopt(StoreHead found)
    {
        if (Cluster.IsNone)
        {
            step.Note(
                found.Cluster == newCluster
                    ? new DiagnosticEvent.ClusterBootstrapped(newCluster)
                    : new DiagnosticEvent.ClusterAdopted(found.Cluster)
            );
        }

        copy.Adopt(found);
    }

    private void EnterTerm(Term term)
    {
        if (term.Value > Term.Value)
        {
            Term = term;
            StepDown();
        }
    }

    /// <summary>Drops the uncommitted entries. Any that the store did commit are read back later, like another master's entries.</summary>
    private void StepDown()
    {
        var wasLeader = IsLeader;
        (leader, waitingSince) = (null, step.Now);
        rollCall.Cancel();
        SetLeader(null);
        if (wasLeader)
        {
            step.Note(new DiagnosticEvent.RoleChanged(Role, Term));
            listener.OnLeadership(false);
        }
    }

    private void HearMasterOf(StoreHead current)
    {
        if (current.Term == Term && current.Master is { } master && master != self)
        {
            Hear(master);
        }
    }

    private void Hear(NodeId master)
    {
        heardAt = waitingSince = step.Now;
        rollCall.Cancel();
        SetLeader(master);
    }

    private void SetLeader(NodeId? node)
    {
        if (Leader != node)
        {
            Leader = node;
            step.Note(new DiagnosticEvent.MasterChanged(node, Term));
        }
    }
}
