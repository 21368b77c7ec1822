using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The embedded Raft back end, with its voting membership, bootstrap and quorum recovery.</summary>
internal sealed class EmbeddedBackend : Backend, IRaftHost
{
    private readonly BackendContext context;
    private readonly RaftMachine raft;
    private readonly MembershipController membership;
    private readonly ClusterBootstrap bootstrap;
    private readonly QuorumRecovery recovery;

    /// <summary>The newest topology change that the stored log proves to be committed. The stored commit index may be behind it.</summary>
    private readonly LogIndex impliedTopology;

    public EmbeddedBackend(BackendContext context, StoredState stored, Prng logPrng, Prng bootstrapPrng)
    {
        this.context = context;
        var (self, options, step) = (context.Self, context.Options, context.Step);
        impliedTopology = ImpliedTopology.In(stored, context.ActiveTopology.Topology);
        raft = new RaftMachine(self, stored, options, logPrng, step, this, context.Host);
        membership = new MembershipController(
            self,
            context.ActiveTopology,
            options,
            step,
            raft,
            context.States,
            context.Peers
        );
        bootstrap = new ClusterBootstrap(context, raft, bootstrapPrng);
        recovery = new QuorumRecovery(context, raft);
    }

    public override ILogReplica Log => raft;

    public override Lineage Lineage => raft.Lineage;

    public override EquatableArray<RecoveryMark> Recoveries => raft.Recoveries;

    public override long RetiredBy => raft.RetiredBy;

    public override IEnumerable<NodeId> RequiredNodes =>
        raft.Voters.Concat(raft.CommittedVoters).Select(static voter => voter.Node);

    public override ITopologyRules TopologyRules =>
        new VoterTopologyRules(context.ActiveTopology, raft, context.Peers.Links);

    public override bool NeedsNewDiskId =>
        Group.WasEverLost(new Voter(context.Self, context.Disk))
        && !RequiredNodes.Contains(context.Self)
        && RetiredBy == 0
        && !IsDiskStalled;

    public bool IsDiskStalled => context.Host.StorageStalled is not null;

    public TimeSpan MasterGrace => context.MasterGrace;

    private GroupRecord Group => context.States.Committed.Group;

    public Report? ReportOn(NodeId node) => context.Host.ReportOn(node);

    public bool IsAbout(Report report, NodeId node) => context.Host.IsAbout(report, node);

    public bool IsHeard(NodeId node) => context.Peers.IsHeard(node);

    public bool IsHeardInTime(NodeId node) => context.Peers.Links.IsHeardInTime(context.Step.Now, node);

    public bool IsLost(Voter voter) => Group.IsLost(voter);

    public bool IsStopping(NodeId node) =>
        Group.IsStopping(node) || !context.ActiveTopology.Has(node) || membership.IsNonVoter(node);

    public string NameOf(NodeId node) => context.ActiveTopology.Name(node);

    public override List<NodeId> ReportTargets()
    {
        List<NodeId> targets = raft.Leader is { } leader ? [leader] : [];
        var voters =
            raft.Voters.Count == 0
                ? context.ActiveTopology.Topology.ControlGroup
                : raft.Voters.Select(voter => voter.Node);
        targets.AddRange(voters.Where(node => node != raft.Leader));
        return targets;
    }

    // A majority of the voters must have missed the node. The 1 is this master.
    public override bool ConfirmsSilence(NodeId node, Instant lastSign, List<NodeId> observers, bool isRefused) =>
        1 + observers.Count(observer => raft.Voters.Any(voter => voter.Node == observer)) > raft.Voters.Count / 2;

    public override MasterReply OnDrainRequest(EntryPayload.StopPlanned request) => membership.OnProposal(request);

    public override bool IsDrainDone(EntryPayload.StopPlanned request) => membership.IsTrue(request);

    public override void OnBootstrapOrdered(Input.BootstrapOrdered ordered) => bootstrap.OnOrdered(ordered);

    public override void OnRecoveryOrdered(Input.RecoveryOrdered ordered) =>
        recovery.OnOrdered(ordered, Survivor(context.Step.Now));

    public override void OnWithdrawn(ulong nonce) => recovery.OnWithdrawn(nonce);

    public override SurvivorState Survivor(Instant now) =>
        BasicSurvivor(context, raft.Voters.Select(voter => voter.Node), now) with
        {
            Epoch = raft.LogEpoch,
            EpochHeard = raft.Epoch,
            LastTerm = raft.Last.Term,
            Voters = raft.Voters,
            Master = now - raft.LeaderFollowedAt <= context.Options.ElectionTimeoutMax * 2 ? raft.Leader : null,
            IsRetired = raft.IsOut,
        };

    public override NodeStatus Describe(NodeStatus status) =>
        status with
        {
            Voters = raft.Voters,
            Out = raft.WhyRetired ?? status.Out,
            VotersWithReplacedData = new([
                .. raft
                    .Voters.Where(voter => (context.Peers.AnnouncedDisk(voter.Node) ?? voter.Disk) != voter.Disk)
                    .Select(voter => voter.Node),
            ]),
            FirstStartWaits = bootstrap.WaitsFor,
            LedgerLoss = bootstrap.Loss,
        };

    public override void OnMessage(NodeId from, Message message)
    {
        switch (message)
        {
            case Message.Adopt adopt:
                raft.Adopt(adopt.BootstrapEntry);
                break;
            case Message.Reporting:
                raft.ConsiderFailureReports();
                break;
            case Message.Presence presence:
                membership.OnPresence(from, presence.Disk);
                break;
            case Message.AppendEntriesReply:
                raft.OnMessage(from, message);
                membership.OnReply();
                break;
            default:
                raft.OnMessage(from, message);
                break;
        }
    }

    public override void OnReportRaised() => raft.ConsiderFailureReports();

    public override void OnApplied(Entry entry)
    {
        if (entry.Payload is EntryPayload.GroupChanged change)
        {
            context.Step.Note(new DiagnosticEvent.GroupChanged(change));
            membership.OnChanged();
        }
    }

    public override void AnswerOrders()
    {
        bootstrap.AnswerOrder();
        recovery.AnswerOrder();
    }

    public override void CatchUp() => raft.CommitProven(impliedTopology);

    public override void ReviewMembers() => membership.Wake();

    public override void Wake(bool isHeartbeat)
    {
        bootstrap.Wake();
        raft.ConsiderFailureReports();
        raft.Wake(isHeartbeat);
    }

    // Check even a peer that has no cluster yet. The first entry can name its disk as a voter without ever having reached it, so a recovery
    // may have declared that disk lost.
    public override string? RefusalOf(Message.Hello hello) =>
        raft.WhyRetired ?? raft.WhyApart(hello.Recoveries, new Voter(hello.Node, hello.Disk));

    public override string? Learn(Message.Hello hello) => raft.Learn(hello.Recoveries);

    public override void OnPeerAccepted(Message.Hello hello, bool isNewProcess)
    {
        if (isNewProcess)
        {
            raft.NoteRestarted(hello.Node);
        }

        raft.NoteDisk(hello.Node, hello.Disk);
    }

    public override void OnPeerLinked(Link link, Message.Hello hello) => bootstrap.OnPeerLinked(link, hello);

    public override void OnLinkDown(NodeId peer) => raft.NoteCutOff(peer);
}
