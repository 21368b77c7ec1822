using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>The keeper of an elected master of three voters among seven nodes.</summary>
internal sealed class MembershipFixture : IPeerView
{
    public MembershipFixture(ProtocolOptions? options = null)
    {
        Master = new RaftFixture(voters: 3, nodes: 7, options: options);
        var activeTopology = new ActiveTopology(new NodeId(0), new MiniCluster(7, 1, dies: 1).Topology);
        Membership = new MembershipController(
            new NodeId(0),
            activeTopology,
            Master.Options,
            Master.Step,
            Master.Raft,
            Master.States,
            this
        );
        Master.IsElected();
    }

    public RaftFixture Master { get; }

    public MembershipController Membership { get; }

    public HashSet<int> Silent { get; } = [];

    public HashSet<int> Unlinked { get; } = [];

    public HashSet<int> AgentsDown { get; } = [];

    public HashSet<int> Diskless { get; } = [];

    public int[] Voters => [.. Master.Raft.Voters.Select(voter => voter.Node.Value).Order()];

    public static ClusterState Correlate(IEnumerable<Entry> entries) =>
        entries.Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, default));

    /// <summary>These answer the master's beats, and have all that it has.</summary>
    public void Beats(int times, params int[] answering) => Beats(times, answering, () => Master.Last);

    /// <summary>These answer, and have only what is committed.</summary>
    public void BeatsWithoutCommit(int times, params int[] answering) =>
        Beats(times, answering, () => Master.Raft.CommitIndex);

    private void Beats(int times, int[] answering, Func<LogIndex> upTo)
    {
        for (var beat = 0; beat < times; beat++)
        {
            Master.Wakes(100, isHeartbeat: true);
            Array.ForEach(answering, node => Master.Has(node, upTo().Value));
            Master.Does(0, Membership.Wake);
        }
    }

    public void IsReportedFailing(int node, ReportOrigin origin = ReportOrigin.Device)
    {
        var report = RaftFixture.Report(node).Event;
        report = report with { Id = report.Id with { Origin = origin } };
        var opened = new EntryPayload.Opened(new NodeId(node), default, 0, report.Kind, report, 0, null, []);
        Master.Does(0, () => Master.Raft.Propose(opened).ShouldBeTrue());
    }

    /// <summary>What was seen behind so many beats.</summary>
    public int CountOf(int beats, Func<int> seen, params int[] answering) =>
        Enumerable
            .Range(0, beats)
            .Sum(_ =>
            {
                Beats(1, answering.Length > 0 ? answering : [1, 2]);
                return seen();
            });

    /// <summary>Another has been master for a moment.</summary>
    public void LeadsAgain()
    {
        Master.Leads(1, (int)Master.Raft.Term.Value + 1, committed: 0);
        Master.Does(0, Membership.Wake);
        Master.IsElected();
        Master.Has(1, Master.Last.Value);
    }

    public EntryPayload.StopPlanned IsToStop(int node, bool isOff = false)
    {
        var stop = new EntryPayload.StopPlanned(new NodeId(node), default, isOff, new AuditDetails("anna", "", 0));
        Master.Does(0, () => Master.Raft.Propose(stop).ShouldBeTrue());
        return stop;
    }

    bool IPeerView.IsHeard(NodeId node) => !Master.Unheard.Contains(node.Value);

    bool IPeerView.IsLinked(NodeId node) => !Unlinked.Contains(node.Value);

    bool IPeerView.IsAgentDown(NodeId node) => AgentsDown.Contains(node.Value);

    bool IPeerView.IsSilentHere(NodeId node) => Silent.Contains(node.Value);

    bool IPeerView.IsSilentAt(NodeId observer, NodeId node) => Silent.Contains(node.Value);

    BootIdentity? IPeerView.AnnouncedBoot(NodeId node) => null;

    VotePreference IPeerView.PreferenceOf(NodeId node) =>
        Diskless.Contains(node.Value) ? VotePreference.Fallback : VotePreference.Unknown;
}
