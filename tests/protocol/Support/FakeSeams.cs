using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Every node is alive and linked, except those in <see cref="Silent"/>.</summary>
internal sealed class FakeLiveness(StateVersions states) : ILiveness
{
    public HashSet<int> Silent { get; } = [];

    public Instant? LastSign { get; set; }

    public BootIdentity? Reported { get; set; }

    public IEnumerable<NodeId> Suspects() => states.Appended.NodeBoots.Keys;

    public TimeSpan SilentAfter(NodeId node) => LongestSilence(node);

    public bool IsHeard(NodeId node) => !Silent.Contains(node.Value);

    public bool? IsThere(NodeId node) => IsHeard(node);

    public bool IsAgentDown(NodeId node) => false;

    public bool IsLinked(NodeId node) => true;

    public SilenceVerdict Silence(NodeId node) => IsHeard(node) ? SilenceVerdict.Heard : SilenceVerdict.Silent;

    public TimeSpan LongestSilence(NodeId node) => new ProtocolOptions().SilentAfter;

    public EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node) => new(incident, [], []);

    public BootIdentity? AnnouncedBoot(NodeId node) => Reported;

    public DiskId AnnouncedDisk(NodeId node) => states.Committed.NodeBoots.GetValueOrDefault(node)?.Disk ?? default;

    public ulong? ProcessOf(NodeId node) => null;

    public Instant? LivedAt(NodeId node, BootIdentity boot) => LastSign;

    public Instant? SpokeAt(NodeId node, BootIdentity boot) => LastSign;
}

/// <summary>Nothing is wrong with any voter, except what a test puts in the sets.</summary>
internal sealed class FakeRaftHost : IRaftHost
{
    public Dictionary<int, Report> Reported { get; } = [];

    public HashSet<int> Unheard { get; } = [];

    public HashSet<Voter> Lost { get; } = [];

    public HashSet<int> Stopping { get; } = [];

    public bool IsDiskStalled { get; set; }

    public TimeSpan MasterGrace => TimeSpan.Zero;

    public Report? ReportOn(NodeId node) => Reported.GetValueOrDefault(node.Value);

    public bool IsAbout(Report report, NodeId node) => ReportOn(node)?.Id == report.Id;

    public bool IsHeard(NodeId node) => !Unheard.Contains(node.Value);

    public bool IsHeardInTime(NodeId node) => IsHeard(node);

    public bool IsLost(Voter voter) => Lost.Contains(voter);

    public bool IsStopping(NodeId node) => Stopping.Contains(node.Value);

    public string NameOf(NodeId node) => $"n{node}";
}
