using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Who this process is, and what it knows at startup besides its stored state.</summary>
/// <param name="Seed">Seeds all randomness in the core, so the same seed and inputs give the same effects.</param>
public sealed record NodeIdentity(NodeId Node, BootIdentity Boot, ulong Seed)
{
    /// <summary>The version of <c>rasd</c>, which peers display. It decides nothing and may be empty.</summary>
    public string Version { get; init; } = "";

    /// <summary>The highest feature level that this node advertises and, as master, raises the cluster to.</summary>
    public int SupportedFeatureLevel { get; init; } = FeatureLevels.Supported;

    /// <summary>The election and the log are in an external store (etcd), not in the embedded Raft.</summary>
    public bool UsesStore { get; init; }

    public VotePreference VotePreference { get; init; }

    /// <summary>The last process on this data directory did not crash, and neither did its machine.</summary>
    public bool WasStoppedInOrder { get; init; }

    /// <summary>The stored state is empty because the ledger was damaged or deleted, so this is no first start (B8).</summary>
    public bool HasLostLedger { get; init; }
}

/// <summary>One node's whole protocol state. Not thread-safe: one loop alone calls <see cref="Step"/>.</summary>
/// <remarks>This class passes each input to its parts. The decisions are made there, chiefly in <see cref="ReporterMachine"/>,
/// <see cref="MasterMachine"/>, the <see cref="Backend"/> and <see cref="LinkTable"/>.</remarks>
public sealed partial class NodeMachine : IBackendHost, IMasterHost
{
    // A pause of this process that lasts this long is not counted as silence of its peers. A shorter one is ignored.
    private static readonly TimeSpan PauseNoticed = TimeSpan.FromMilliseconds(50);

    // A pause this long is also logged.
    private static readonly TimeSpan ReportedPauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan WakeWhileCopiesCome = TimeSpan.FromMilliseconds(100);

    private readonly NodeIdentity identity;
    private readonly NodeId self;
    private readonly ActiveTopology activeTopology;
    private readonly ProtocolOptions options;
    private readonly DiskId disk;

    // Identifies this process to its peers. It is never 0, which in a hello means unknown.
    private readonly ulong nonce;
    private readonly LinkTable links;
    private readonly SelfLink echo;
    private readonly SilenceWatch watch;
    private readonly StepContext step;
    private readonly PeerView peers;
    private readonly StateVersions states = new();
    private readonly LiveDirectory nodes;
    private readonly AgentLiveness agents;
    private readonly Backend backend;

    // The replicated log. Despite the name, it may be kept in etcd.
    private readonly ILogReplica raft;
    private readonly ReporterMachine reporter;
    private readonly ReportFrames frames = new();
    private readonly EntryClock entryClock = new();
    private readonly CopyLag copyLag = new();
    private readonly MasterMachine master;
    private readonly LogCompactor compactor;
    private readonly SnapshotReplayer replayer;
    private readonly DeathVerifier deaths;
    private readonly AgentAdmission admission;
    private readonly AgentExpiry expiry;
    private readonly TopologyChanger topologyChanger;
    private readonly FeatureLevelGate features;
    private readonly LocalReclaim reclaim;
    private readonly Handshake handshake;
    private readonly ProposalJudge judge;
    private readonly PendingProposals proposals;
    private readonly LocalHandlers handlers;
    private readonly Dictionary<NodeId, NodeHealth> reportedHealth = [];
    private Instant presenceDue;
    private (NodeId Master, Term Term)? followed;
    private Instant steppedAt;

    // When the last pause of at least ReportedPauseMin ended.
    private Instant pausedUntil;

    // Until then, sysSentry's driver may still deliver a copy of an event record that we have already read (D3).
    private Instant copiesUntil;
    private string? storageStalled;

    /// <summary>Builds the node from the state that its disk holds.</summary>
    public NodeMachine(NodeIdentity self, Topology topology, ProtocolOptions options, StoredState stored, Instant now)
    {
        identity = self;
        this.self = self.Node;
        activeTopology = new ActiveTopology(self.Node, topology);
        this.options = options;
        disk = stored.Disk;
        steppedAt = now;
        presenceDue = now;
        var prng = new Prng(self.Seed);
        nonce = prng.NextBits() | 1;
        var bootstrapPrng = prng.Fork();
        links = new LinkTable(self.Node, topology, options, prng.Fork(), now)
        {
            SayHello = link => handshake!.SendHello(link),
            Heartbeat = (vector, takesTurns) =>
                new Message.Heartbeat(identity.Boot, vector)
                {
                    TopologyVersion = activeTopology.Version,
                    TakesTurns = takesTurns,
                },
        };
        step = new StepContext(links) { Process = ProcessMark.Of(nonce) };
        step.Begin(now, []);
        peers = new PeerView(self, disk, links, step);
        var context = new BackendContext(self, disk, activeTopology, options, states, peers, step, this);
        backend = Backend.Create(context, stored, prng.Fork(), bootstrapPrng);
        raft = backend.Log;
        step.Lineage = () => backend.Lineage;
        echo = new SelfLink(self.Node);
        watch = new SilenceWatch(links, echo, options, step, nonce)
        {
            IsMaster = () => raft.IsReady,
            ProbeGrace = context.ProbeGrace,
            IsKnown = node => master!.IsKnownSilent(node),
            SendVector = SendVector,
            BeatToSelf = BeatToSelf,
        };
        nodes = new LiveDirectory(activeTopology, states);
        agents = new AgentLiveness(self.Node, activeTopology, states, peers, step);
        var liveness = new SiteLiveness(new MemberLiveness(context, watch, backend), agents);
        master = new MasterMachine(self.Node, activeTopology, nodes, liveness, options, step, raft, states, this)
        {
            Clock = entryClock,
        };
        compactor = new LogCompactor(
            new SnapshotSchedule(self.Node, activeTopology, options),
            options,
            raft,
            states,
            step,
            Drop
        );
        replayer = new SnapshotReplayer(options, raft, step);
        deaths = new DeathVerifier(self.Node, activeTopology, peers, raft, states, liveness, entryClock, step, nonce);
        admission = new AgentAdmission(states, activeTopology, raft, agents, entryClock, step);
        expiry = new AgentExpiry(states, raft, agents, admission.PresenceOf, entryClock, step);
        features = new FeatureLevelGate(self, activeTopology, backend, peers);
        topologyChanger = new TopologyChanger(activeTopology, raft, states, backend.TopologyRules);
        handshake = new Handshake(context, nonce, backend, features, links) { LinkUp = OnLinkWorks };
        judge = new ProposalJudge(context, backend, master, admission, topologyChanger, entryClock);
        proposals = new PendingProposals(context, nonce, backend, judge);
        handlers = new LocalHandlers(context, nonce, raft, master, proposals);
        reporter = new ReporterMachine(self.Node, self.Boot, stored, options, step, now)
        {
            Route = new ReportRoute(backend, master, nodes, states, step),
        };
        reclaim = new LocalReclaim(step, now, nonce)
        {
            Handlers = () => State.Handlers.Values.Select(known => known.Handler),
        };
        foreach (var entry in raft.EntriesUpTo(raft.CommitIndex))
        {
            states.Committed = State.Apply(entry, now);
        }

        master.NoteBoots(raft.EntriesUpTo(raft.CommitIndex));

        // This machine is back from an orderly shutdown. Agents that went down meanwhile may have had nobody to report to, so they are
        // presumed shut down, not failed (F7). The disk must be the same: a restore also stops rasd in order, but its log is a backup,
        // which has a new disk id.
        if (
            self.WasStoppedInOrder
            && State.NodeBoots.GetValueOrDefault(self.Node) is { } own
            && own.Current != self.Boot
            && own.Disk == disk
        )
        {
            master.Shutdown = new SiteShutdown(self, raft.LastIndex, liveness, step);
        }

        var appended = stored.Entries.Where(entry => entry.Index.CompareTo(raft.CommitIndex) > 0);
        TopologyFileStatus = activeTopology.Begin(
            State.TopologyRecord,
            appended.Select(entry => entry.Payload).OfType<EntryPayload.TopologyChanged>(),
            IsRequired(self.Node)
        );
        BeginLinks(now);
        NextWake = now + TimeSpan.FromMilliseconds(1);
    }

    /// <summary>When to call <see cref="Step"/> with <see cref="Input.Woke"/>. It is always later than the last step.</summary>
    public Instant NextWake { get; private set; }

    /// <summary>This disk id can never vote again (B5). Restarted with a new one, the node joins like any new non-voter.</summary>
    /// <remarks>This is true only once the disk's removal is committed, because until then a group of two may need its vote. It is never
    /// true for a disk that a recovery has excluded, because that disk's log may have diverged.</remarks>
    public bool NeedsNewDiskId => backend.NeedsNewDiskId;

    /// <summary>Why writes to the disk fail, or null if they succeed.</summary>
    public string? StorageStalled => storageStalled;

    /// <summary>The committed state.</summary>
    public ClusterState State => states.Committed;

    public RevocationRecord Revocations => State.Revocations;

    /// <summary>The members and agents.</summary>
    public SiteDirectory Nodes => nodes.Current;

    /// <summary>The current master, or null if none is known.</summary>
    public NodeId? Master => raft.Leader;

    /// <summary>What this node reports about its log when an operator plans a quorum recovery.</summary>
    public SurvivorState Survivor(Instant now) => backend.Survivor(now);

    /// <summary>Processes one input and appends the resulting effects, which the caller must carry out in order.</summary>
    /// <param name="now">Never earlier than at the last step.</param>
    /// <param name="isFollowed">Another input is already queued. Replication then waits for that step, so that new entries are sent in one
    /// batch.</param>
    public void Step(Instant now, Input input, List<Effect> effects, bool isFollowed = false)
    {
        step.Begin(now, effects);
        NoticePause(now);
        steppedAt = now;
        deaths.Note(input);
        Take(input);
        FollowMaster();
        if (now >= reporter.NextWake)
        {
            // Check the reports' deadlines in every step, not only on Woke. In a storm of frames the timer may be served late, and a window
            // must still end on time.
            reporter.Wake();
        }

        master.AppendOutcomes();
        handshake.RecheckPeers();
        deaths.Review();
        if (!isFollowed)
        {
            raft.Replicate();
        }

        step.End();

        // Overdue work is scheduled 1 ms ahead, so that the loop does not spin. Inputs other than Woke must not push that wake-up back
        // again, or inputs that arrive less than 1 ms apart would postpone it forever (S12).
        var soonest = now + TimeSpan.FromMilliseconds(1);
        var promised = input is Input.Woke ? soonest : Instant.Max(NextWake, now + TimeSpan.FromTicks(1));
        NextWake = Instant.Max(WakeWanted(), Instant.Min(soonest, promised));
    }

    Report? IBackendHost.ReportOn(NodeId node) => master.ReportOn(node);

    bool IBackendHost.IsAbout(Report report, NodeId node) => master.IsAbout(report, node);

    IEnumerable<EntryPayload.ChannelDeclared> IMasterHost.PendingChannels() => proposals.PendingChannels();

    AgentPresence IMasterHost.PresenceOf(NodeId node) => admission.PresenceOf(node);

    void IMasterHost.ToOwnReporter(Message.Answering answer) => reporter.OnAnswer(answer);

    private void Take(Input input)
    {
        switch (input)
        {
            case Input.Woke:
                OnWoke();
                break;
            case Input.WallClockSet clock:
                entryClock.OffsetMs = clock.OffsetMs;
                break;
            case Input.Arrived arrived:
                OnArrived(arrived);
                break;
            case Input.LinkOpened opened:
                OnLinkOpened(opened.Link);
                break;
            case Input.LinkClosed closed:
                OnLinkClosed(closed);
                break;
            case Input.Raised raised:
                if (raised.Device is { KeepsCopies: true })
                {
                    copiesUntil = step.Now + ReporterMachine.CopyWithin;
                }

                OnRaised(raised);
                backend.OnReportRaised();
                break;
            case Input.DeviceReopened reopened:
                copiesUntil = step.Now + ReporterMachine.CopyWithin;
                reporter.OnDeviceReopened(reopened.Device);
                reclaim.OnDeviceReopened(reopened.Device);
                break;
            case Input.Released released:
                if (released.Outcome == ReleaseOutcome.Acked)
                {
                    copiesUntil = step.Now + ReporterMachine.CopyWithin;
                }

                if (!reclaim.OnReleased(released.Report, released.Outcome))
                {
                    reporter.OnReleased(released.Report, released.Outcome);
                }

                break;
            case Input.Persisted persisted:
                OnPersisted(persisted);
                break;
            case Input.FromStore from:
                OnStoreEvent(from.News);
                break;
            case Input.JobDone { Kind: JobKind.BuildSnapshot }:
                compactor.OnBuilt();
                break;
            case Input.JobDone { Kind: JobKind.ReplaySnapshot }:
                replayer.OnReplayed();
                break;
            case Input.StorageStalled stalled:
                storageStalled = stalled.Reason;
                step.Note(new DiagnosticEvent.StorageStalled(stalled.Reason));
                break;
            case Input.HandlersPresent present:
                handlers.OnPresent(present.Names);
                break;
            case Input.HandlerAnswered answered:
                OnHandlerAnswered(answered);
                break;
            case Input.Asked asked:
                proposals.OnAsked(asked);
                break;
            case Input.BootstrapOrdered ordered:
                backend.OnBootstrapOrdered(ordered);
                break;
            case Input.RecoveryOrdered ordered:
                backend.OnRecoveryOrdered(ordered);
                break;
            case Input.DeathAsked asked:
                deaths.OnAsked(asked.Query, raft.Leader);
                break;
            case Input.AgentsObserved observed:
                OnAgentsObserved(observed);
                break;
            case Input.NameClaimed:
                // DeathVerifier has noted it.
                break;
            case Input.Withdrawn withdrawn:
                proposals.Withdraw(withdrawn.Nonce);
                backend.OnWithdrawn(withdrawn.Nonce);
                break;
            case Input.Returned returned:
                OnReturned(returned.Effect);
                break;
            default:
                throw new InvalidOperationException($"no such input: {input.GetType().Name}");
        }
    }

    /// <summary>When the master changes, sends it our pending reports and our <see cref="Message.Presence"/> at once, without waiting for
    /// their timers. This also applies if the new master is this node, even if it was elected by its own vote alone.</summary>
    /// <remarks>The same node in a later term counts as a new master. It ignored presence messages while it was not leading, and a
    /// non-voter may not have noticed that gap.</remarks>
    private void FollowMaster()
    {
        (NodeId, Term)? now = raft.Leader is { } leader ? (leader, raft.Term) : null;
        if (now is not null && now != followed)
        {
            master.Shutdown?.OnMasterKnown();
            handlers.OnMasterChanged();
            reporter.OnMasterChanged();
            presenceDue = step.Now;
            watch.OnMasterChanged();
        }

        followed = now;
    }

    /// <summary>A step that is later than the wake-up that we asked for shows that this process did not run, as after SIGSTOP or in a stalled
    /// VM. That time must not count against peers or the master.</summary>
    private void NoticePause(Instant now)
    {
        var pause = now - NextWake;
        if (pause < PauseNoticed)
        {
            return;
        }

        links.OnPaused(now, pause);
        echo.OnPaused(pause);
        watch.OnPaused(pause);
        raft.OnPaused(pause);

        // The pause may have begun right after the last step. Extend the time for ignoring copies of a kernel record by that whole span,
        // because acking a leftover copy could release a later event (D3).
        reporter.OnPaused(now - steppedAt);
        reclaim.OnPaused(now - steppedAt);
        copiesUntil += now - steppedAt;
        if (pause >= ReportedPauseMin)
        {
            pausedUntil = now;
            step.Note(new DiagnosticEvent.Paused(pause));
        }
    }

    private void OnWoke()
    {
        backend.CatchUp();
        reporter.Wake();
        master.Wake();
        judge.ContinueCommand();
        compactor.Wake();
        backend.ReviewMembers();
        features.RaiseIfSupported(states.Appended);
        SkipAheadAfterEmptyStart();
        reclaim.Wake();
        var isHeartbeat = links.BeatsAt <= step.Now;
        backend.Wake(isHeartbeat);
        links.Wake(step.Now, step);
        WatchSilence();
        if (isHeartbeat)
        {
            deaths.Publish(raft.Leader);
        }

        // Send the presence message with the last heartbeat before it is due, which saves a wake-up.
        if (step.Now + (isHeartbeat ? options.HeartbeatEvery : TimeSpan.Zero) >= presenceDue)
        {
            RunPresenceRound();
        }

        proposals.Wake();
    }

    private void OnPersisted(Input.Persisted persisted)
    {
        if (storageStalled is not null)
        {
            storageStalled = null;
            step.Note(new DiagnosticEvent.StorageResumed());
        }

        step.OnPersisted(persisted.Ticket, persisted.IsReplied);
        raft.OnPersisted(persisted.Ticket);
    }

    private void OnRaised(Input.Raised raised)
    {
        if (!reclaim.TryTake(raised, handlers.Names))
        {
            reporter.OnRaised(raised.Report, raised.Device);
        }
        else
        {
            // In a synchronous OOM, a local task is blocked until the ack. It cannot wait for the cluster, so this node answers it
            // (protocol.md 9). The cluster gets a report for which nobody waits.
            var report = raised.Report.Event with { Waiter = Waiter.Nobody };
            handlers.Announce();
            reporter.OnRaised(raised.Report with { Event = report, WindowEnds = null }, null);
        }
    }

    /// <summary>An effect was too old to be carried out, as after a pause. The part that emitted it decides again.</summary>
    private void OnReturned(Effect effect)
    {
        if (effect is Effect.Release release)
        {
            if (!reclaim.OnReturned(release.Report))
            {
                reporter.OnReturned(release);
            }
        }
        else if (effect is Effect.StartHandler start && !(raft.IsReady && start.Call.Term == raft.Term))
        {
            // The call was made for a local OOM or by another master, so our own MasterMachine cannot decide it again.
            if (!reclaim.OnReturned(start))
            {
                handlers.OnStartReturned(start);
            }
        }
        else
        {
            master.OnReturned(effect);
        }
    }

    private Instant WakeWanted()
    {
        var wake = Instant.Min(raft.NextWake, links.NextWake);
        wake = Instant.Min(wake, Instant.Min(reporter.NextWake, master.NextWake));
        wake = Instant.Min(wake, Instant.Min(reclaim.NextWake, presenceDue));
        wake = Instant.Min(wake, Instant.Min(watch.NextWake, compactor.NextWake));
        if (step.Now < copiesUntil)
        {
            // A pause is detected only when a wake-up is late, and heartbeats may be far apart. Wake often while the kernel may repeat a
            // record. Otherwise a copy that is read after an unnoticed pause would look too late to be a copy, and become a new event (D3).
            wake = Instant.Min(wake, step.Now + WakeWhileCopiesCome);
        }

        return Instant.Min(wake, proposals.NextWake);
    }
}
