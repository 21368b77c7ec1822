using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The log of a backup, and the entries with which one server continues it on a new topology.</summary>
/// <remarks>As in a quorum recovery, entries beyond the stored commit index are kept, because they may have been acked.</remarks>
public sealed class BackupLog
{
    private readonly StoredState stored;
    private readonly RaftLog log;
    private readonly string? topologyText;

    /// <summary>Replays a verified backup.</summary>
    /// <param name="savedTopology">The topology file that was saved beside the log; null: none.</param>
    public BackupLog(StoredState stored, string? savedTopology = null)
    {
        this.stored = stored;
        log = new RaftLog(stored);
        State = Replay(log.UpTo(log.LastIndex));
        topologyText = State.TopologyRecord.Change?.Text ?? savedTopology;
    }

    /// <summary>The state after its last entry.</summary>
    public ClusterState State { get; }

    /// <summary>Its last entry's term and index.</summary>
    public (Term Term, LogIndex Index) Last => (log.LastTerm, log.LastIndex);

    /// <summary>When its last dated entry was written; null: it has none.</summary>
    public long? LastUnixMs => log.UpTo(log.LastIndex).Max(static entry => entry.UnixMs);

    /// <summary>False: <see cref="WhyNot"/> cannot compare the servers' names and ids.</summary>
    public bool HasTopology => topologyText is not null;

    /// <summary>Null: it has none, or it cannot be read.</summary>
    private Topology? Topology => topologyText is null ? null : ActiveTopology.Read(topologyText, out _);

    /// <summary>The state that these entries leave.</summary>
    public static ClusterState Replay(IEnumerable<Entry> entries) =>
        entries.Aggregate(ClusterState.Empty, static (state, entry) => state.Apply(entry, default));

    /// <summary>The nodes that have joined with this ledger's disk, oldest first.</summary>
    public static IEnumerable<NodeId> UsersOf(StoredState state) =>
        (state.Snapshot?.Entries ?? [])
            .Concat(state.Entries)
            .Select(static entry => entry.Payload)
            .OfType<EntryPayload.Joined>()
            .Where(joined => joined.Disk == state.Disk)
            .Select(static joined => joined.Node);

    /// <summary>The node that a ledger came from; null: it does not say.</summary>
    public static NodeId? OriginOf(StoredState state) =>
        UsersOf(state)
            .Concat(state.Outbox.Select(static stored => stored.Report.Id.Witness))
            .Cast<NodeId?>()
            .LastOrDefault();

    /// <summary>The server that gets the backup. The one that it came from is preferred, because no other can send the reports in its
    /// outbox.</summary>
    public NodeId FirstServer(Topology next) =>
        OriginOf(stored) is { } origin && next.ControlGroup.Contains(origin) ? origin : next.ControlGroup[0];

    /// <summary>Whether <paramref name="next"/> differs from the backup's topology.</summary>
    public bool ChangesTopology(Topology next) => Topology is { } old && old.Digest != next.Digest;

    /// <summary>Why it cannot be restored into servers with this topology; null: it can.</summary>
    public string? WhyNot(Topology next)
    {
        if (State.BootstrapEntry is null || stored.HardState.RetiredBy != 0)
        {
            return $"its server {(State.BootstrapEntry is null ? "had not joined a cluster" : "was excluded from the cluster")}; use another backup";
        }

        if (log.Epoch >= RecoveryPlan.EpochMax)
        {
            return $"its cluster has reached the limit of {RecoveryPlan.EpochMax} recoveries";
        }

        if (next.Nodes.FirstOrDefault(node => State.Agents.IdOf(node.Name) is not null) is { } agent)
        {
            return $"{agent.Name} is an agent in the backup; give the server another name in the topology";
        }

        if (!HasTopology)
        {
            return null;
        }

        if (Topology is not { } old)
        {
            return "this release cannot read its topology; use the release that wrote it";
        }

        if (old.Cluster != next.Cluster)
        {
            return $"it is of cluster \"{old.Cluster}\", but the topology is for \"{next.Cluster}\"";
        }

        if (old.DieCount != next.DieCount)
        {
            return $"its servers have {old.DieCount} rails, and those of the topology {next.DieCount}; keep that number";
        }

        return MemberIds.WhyNot(old, State.TopologyRecord.Change?.Former ?? [], next);
    }

    /// <summary>A quorum recovery that leaves <paramref name="self"/> as the only voter, and then the new topology.</summary>
    public DiskWrite Continuation(Voter self, Topology next, AuditDetails audit)
    {
        var term = new Term(stored.HardState.Term.Value + RaftMachine.TermsApart);
        var restore = new EntryPayload.Recovered(log.Epoch + 1, log.LastTerm, self, log.Voters, audit)
        {
            IsRestore = true,
        };
        var first = LostHistory.FirstEntryAfter(log.LastIndex, term, restore, audit.UnixMs);

        // An entry that skips indexes needs this feature level. Raising the level keeps out servers that cannot read the entry.
        List<EntryPayload> payloads =
            State.FeatureLevel < FeatureLevels.HistoryLoss
                ? [.. HandlerRegistry.Migration(State), new EntryPayload.FeatureLevelRaised(FeatureLevels.HistoryLoss)]
                : [];

        // A topology in the log overrides the servers' files, so it must be replaced. If the log has none, the files apply anyway.
        if (State.TopologyRecord.Change is { } change && Topology is { } old && old.Digest != next.Digest)
        {
            payloads.Add(
                TopologyChanger.Change(
                    old,
                    change.Version,
                    change.Ancestors,
                    change.Former,
                    next,
                    TopologyFile.Write(next),
                    audit
                )
            );
        }

        return DiskWrite.Nothing with
        {
            HardState = new(stored.HardState.Cluster, term, null),
            Append =
            [
                first with
                {
                    UnixMs = audit.UnixMs,
                },
                .. payloads.Select(
                    (payload, at) => new Entry(new(first.Index.Value + 1 + at), term, payload) { UnixMs = audit.UnixMs }
                ),
            ],
        };
    }

    /// <summary>The whole log with its <see cref="Continuation"/>, for an external store.</summary>
    public Snapshot Whole(DiskWrite continuation) =>
        new(
            continuation.Append[^1].Index,
            continuation.Append[^1].Term,
            [.. log.UpTo(log.LastIndex), .. continuation.Append]
        );
}
