using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The state and quality of one link.</summary>
/// <param name="RoundTrip">Smoothed; null: not measured.</param>
/// <param name="Jitter">The smoothed deviation of the round trips, or null if none was measured.</param>
/// <param name="LossPermille">How many of the peer's recent heartbeats were lost, per thousand.</param>
/// <param name="HeardAgo">Since the last frame; null: none in this process.</param>
/// <param name="IsRefused">The last attempt to connect was refused by a live host.</param>
/// <param name="Refusal">Why either side has refused the other, or empty if neither has.</param>
public sealed record LinkStatus(
    LinkId Link,
    LinkState State,
    TimeSpan? RoundTrip,
    TimeSpan? Jitter,
    int LossPermille,
    TimeSpan? HeardAgo,
    bool IsRefused,
    string Refusal
)
{
    /// <summary>Since the peer last answered with a rejection, on any rail; filled in by the daemon. Null: never.</summary>
    public TimeSpan? RejectedAgo { get; init; }
}

/// <summary>When a peer last heard each node, according to its latest heartbeat.</summary>
/// <param name="Ago">The age of that heartbeat.</param>
/// <param name="Heard">One item for each node and rail, as of that heartbeat.</param>
public readonly record struct PeerContacts(NodeId By, TimeSpan Ago, EquatableArray<Heard> Heard);

/// <summary>The version of <c>rasd</c> that a peer runs, according to its last hello.</summary>
/// <param name="Version">Empty if the peer's release does not send its version.</param>
public readonly record struct ProgramOfPeer(NodeId Node, string Version);

/// <summary>What one node knows, at one instant. Immutable; may be handed to other threads.</summary>
/// <param name="At">When the status was taken, on this node's clock.</param>
/// <param name="Master">Null if no master is known.</param>
/// <param name="MasterHeardAgo">The time since the master's last Raft heartbeat; null if no master is known.</param>
/// <param name="IsReady">This node is master and has committed an entry in its term, so it may act.</param>
/// <param name="State">The committed state.</param>
/// <param name="Health">How every node looks from here.</param>
/// <param name="Contacts">Each peer's last contacts, sorted by peer.</param>
/// <param name="HandlersHere">Handlers that are connected to this node.</param>
/// <param name="Outbox">How many of this node's reports no master has answered yet.</param>
/// <param name="StorageStalled">Why the disk takes no writes; null: it does.</param>
/// <param name="Out">Why this node is excluded from the cluster and what to do about it, or null if it takes part.</param>
/// <param name="TopologyStatus">The active topology. <paramref name="Health"/> is in the order of its nodes.</param>
/// <param name="File">How the topology file that this process started with relates to the topologies in the ledger.</param>
public sealed record NodeStatus(
    Instant At,
    NodeId Node,
    BootIdentity Boot,
    DiskId Disk,
    ClusterId Cluster,
    RaftRole Role,
    Term Term,
    NodeId? Master,
    TimeSpan? MasterHeardAgo,
    bool IsReady,
    LogIndex CommitIndex,
    LogIndex LastIndex,
    EquatableArray<Voter> Voters,
    ClusterState State,
    EquatableArray<NodeHealth> Health,
    EquatableArray<LinkStatus> Links,
    EquatableArray<PeerContacts> Contacts,
    EquatableArray<string> HandlersHere,
    int Outbox,
    string? StorageStalled,
    string? Out,
    TopologyStatus TopologyStatus,
    TopologyFileStatus File
)
{
    /// <summary>The versions of the peers that this process has heard directly, sorted by node.</summary>
    public EquatableArray<ProgramOfPeer> Programs { get; init; } = [];

    /// <summary>The failures among the reports that <see cref="Outbox"/> counts.</summary>
    public EquatableArray<PendingReport> PendingReports { get; init; } = [];

    /// <summary>How far <see cref="State"/> may be behind the master's. Null if no master is known, or if
    /// <see cref="IsCatchingUp"/>.</summary>
    public TimeSpan? CopyAge => MasterHeardAgo + CopyLag;

    /// <summary>This node knows a master, but its copy of the log has not yet caught up with the master's commit index.</summary>
    public bool IsCatchingUp => Master is not null && CopyLag is null;

    /// <inheritdoc cref="Protocol.CopyLag.Of"/>
    internal TimeSpan? CopyLag { get; init; } = TimeSpan.Zero;

    /// <summary>When this node's certificate expires; filled in by the daemon. Null: no TLS.</summary>
    public long? CertificateExpiresUnixSeconds { get; init; }

    /// <summary>The counters of the evidence collectors; filled in by the daemon.</summary>
    public EquatableArray<(string Source, string What, long Count)> EvidenceCounts { get; init; } = [];

    /// <summary>Whether each node would report a panic; filled in by the daemon.</summary>
    public PanicReportingStatus PanicReporting { get; init; } = PanicReportingStatus.None;

    /// <summary>What the problem sources here and on peers have found; filled in by the daemon. See <see cref="HealthJudgement"/>.</summary>
    public EquatableArray<HealthProblem> Problems { get; init; } = [];

    /// <summary>Peer messages dropped because the core's queue was full; filled in by the daemon.</summary>
    public long InputsShed { get; init; }

    /// <summary>The handlers that have calls queued by the limit on concurrent calls, and how many. Only the master knows.</summary>
    public EquatableArray<(string Handler, int Calls)> QueuedCalls { get; init; } = [];

    /// <summary>The required handlers that no node offers. Only the master knows.</summary>
    public EquatableArray<string> MissingHandlers { get; init; } = [];

    /// <summary>There is a master, and its log has this boot of this node.</summary>
    public bool IsBootRegistered =>
        Master is not null && State.NodeBoots.GetValueOrDefault(Node)?.Current.Id == Boot.Id;

    /// <summary>Which feature levels the nodes support.</summary>
    public FeatureLevelStatus Features { get; init; } = new(FeatureLevels.Initial, []);

    /// <summary>The options in use until the core restarts. The active topology may already have other timing.</summary>
    public ProtocolOptions Options { get; init; } = new();

    /// <summary>Null with the embedded Raft.</summary>
    public StoreStatus? Store { get; init; }

    /// <summary>Voters that run with another disk than the one that holds their vote.</summary>
    public EquatableArray<NodeId> VotersWithReplacedData { get; init; } = [];

    /// <summary>Why the bootstrap is waiting, or null if this node or one of its peers knows a cluster.</summary>
    public string? FirstStartWaits { get; init; }

    /// <summary>Set while there is no cluster because ledgers were lost, and no reachable server or etcd has a copy.</summary>
    public LedgerLoss? LedgerLoss { get; init; }

    /// <summary>How many frames have brought each report to this process, by link. It covers the newest thousand reports.</summary>
    /// <remarks>Frames on a link to a node other than the witness were relayed.</remarks>
    public ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>> Frames { get; init; } =
        ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>>.Empty;

    /// <summary>The members and agents.</summary>
    public SiteDirectory Nodes
    {
        get =>
            field is { } known
            && ReferenceEquals(known.Members, TopologyStatus.Topology)
            && ReferenceEquals(known.Agents, State.Agents)
                ? known
                : new(TopologyStatus.Topology, TopologyStatus.Former, State.Agents);
        init;
    }

    /// <summary>Which agents this server misses; null: it has no current observation.</summary>
    public AgentObservation? AgentsSeen { get; init; }

    /// <summary>The age of <see cref="AgentsSeen"/>.</summary>
    public TimeSpan AgentsSeenAgo { get; init; }

    /// <summary>How a member or agent looks from here.</summary>
    public NodeHealth HealthOf(NodeId node) =>
        TopologyStatus.Topology.FindNode(node) is { } member
            ? Health[TopologyStatus.Topology.Nodes.IndexOf(member)]
            : AgentsSeen?.HealthOf(node, BootsOfAgent(node)) ?? NodeHealth.Unknown;

    /// <summary>The time since this process last heard a node on any rail; null if it has not. An observation lists only the agents that
    /// were not heard for 2 s, so any other agent gets that upper bound.</summary>
    public TimeSpan? HeardAgo(NodeId node) =>
        node.IsAgent
            ? AgentsSeen?.HeardAgo(node, BootsOfAgent(node)) + AgentsSeenAgo
            : Links.Where(link => link.Link.Peer == node).Min(static link => link.HeardAgo);

    private NodeBoots? BootsOfAgent(NodeId node) =>
        State.Agents.Active.ContainsKey(node) ? State.NodeBoots.GetValueOrDefault(node) : null;
}

public sealed partial class NodeMachine
{
    /// <summary>Takes a snapshot of this node's status. The cost grows with the nodes and links; the cluster's state is shared, not
    /// copied.</summary>
    public NodeStatus Status(Instant now) =>
        backend.Describe(
            new(
                now,
                self,
                identity.Boot,
                disk,
                raft.Cluster,
                raft.Role,
                raft.Term,
                raft.Leader,
                raft.LeaderHeardAt is { } heard ? now - heard : null,
                raft.IsReady,
                raft.CommitIndex,
                raft.LastIndex,
                [],
                State,
                new([.. activeTopology.Topology.Nodes.Select(node => links.HealthOf(now, node.Id))]),
                new([
                    .. links.All.Select(link => new LinkStatus(
                        link.Id,
                        link.State,
                        link.Score.RoundTrip,
                        link.Score.Jitter,
                        link.Score.LossPermille,
                        link.HeardAt is { } at ? now - at : null,
                        link.IsRefused,
                        handshake.RefusalOn(link.Id)
                    )),
                ]),
                new([
                    .. links
                        .Vectors.OrderBy(reported => reported.Key)
                        .Select(reported => new PeerContacts(
                            reported.Key,
                            now - reported.Value.At,
                            reported.Value.Vector
                        )),
                ]),
                handlers.Names,
                reporter.OutboxCount,
                storageStalled,
                WhyRemoved,
                new TopologyStatus(
                    activeTopology.Topology,
                    activeTopology.Version,
                    activeTopology.Former,
                    new([
                        .. peerTopologyVersions
                            .OrderBy(heard => heard.Key)
                            .Select(heard => new PeerTopologyVersion(heard.Key, heard.Value)),
                    ])
                ),
                TopologyFileStatus
            )
            {
                Programs = new([
                    .. peers
                        .Hellos.OrderBy(peer => peer.Key)
                        .Select(peer => new ProgramOfPeer(peer.Key, peer.Value.Version)),
                ]),
                CopyLag = raft.IsReady ? TimeSpan.Zero : copyLag.Of(raft.CommitIndex),
                Nodes = nodes.Current,
                AgentsSeen = agents.Own?.Seen,
                AgentsSeenAgo = agents.Own?.Age ?? default,
                Options = options,
                QueuedCalls = master.QueuedCalls,
                MissingHandlers = master.MissingHandlers,
                Features = features.Status(),
                Frames = frames.ByReport,
                PendingReports = PendingReport.Of(reporter.Unanswered, nodes.Current, now),
            }
        );
}
