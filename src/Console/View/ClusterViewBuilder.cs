using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The pages that are about the cluster as a whole, made of one node's status and nothing else.</summary>
public static class ClusterViewBuilder
{
    /// <summary>Is the cluster whole.</summary>
    /// <param name="version">Of the serving program.</param>
    /// <param name="aheadOfMs">By how much the serving node's clock is ahead of a peer's; null: it has not said.</param>
    public static OverviewView Overview(NodeStatus status, string version, Func<NodeId, long?>? aheadOfMs = null)
    {
        var topology = status.TopologyStatus.Topology;
        var members = topology.Nodes.Select(node => Member(status, node)).ToList();
        var quorum = Quorum(status);
        var problems = HealthViewBuilder.Of(status);
        var mutes = new MuteMessages(status).Listed.ToList();
        return new OverviewView(
            topology.Cluster,
            status.Cluster.IsNone ? "" : status.Cluster.Value.ToString("x32", CultureInfo.InvariantCulture),
            status.Of(status.Node),
            version,
            OtherVersions(status, version),
            ClockViewBuilder.Differences(status, aheadOfMs),
            status.Master is { } master ? status.Of(master) : null,
            status.Term.Value,
            status.Role.ToString().ToLowerInvariant(),
            status.CommitIndex.Value,
            HeadlineViewBuilder.Of(status, quorum, problems, mutes.Exists(MuteMessages.CoversEverything)),
            quorum,
            members,
            [
                .. status.State.Handlers.Values.Select(known => new HandlerView(
                    known.Handler.Name,
                    [.. known.Handler.Kinds.Select(EnumNames.ConsoleValue)],
                    (long)known.Handler.Deadline.TotalMilliseconds,
                    known.Handler.Required,
                    known.Handler.Idempotent
                )),
            ],
            status.Outbox,
            status.StorageStalled,
            status.Out,
            status.State.Open.Values.Sum(open => open.Count),
            Addresses(status)
        )
        {
            Problems = [.. problems.Select(HealthViewBuilder.View)],
            MuteCount = new MuteMessages(status).Count,
            Mutes =
            [
                .. mutes.Select(static mute => new MuteView(
                    (long)mute.Id,
                    MuteMessages.Subject(mute),
                    (long)mute.UntilUnixMs,
                    mute.By,
                    mute.Why
                )),
            ],
            Coverage = AgentSummary.Of(status) is null ? null : Views.Coverage.Line(Views.Coverage.Of(status)),
            HasFleet = status.Store is not null,
        };
    }

    /// <summary>The map.</summary>
    public static TopologyView Topology(NodeStatus status)
    {
        var topology = status.TopologyStatus.Topology;
        return new TopologyView(
            topology.Cluster,
            topology.Digest.ToString(),
            status.TopologyStatus.Version,
            EnumNames.Text(status.File),
            status.File == TopologyFileStatus.InForce,
            [
                .. topology.Nodes.Select(node => new MapNode(
                    node.Id.Value,
                    node.Name,
                    node.Rack,
                    topology.IsControl(node.Id),
                    node.Cna?.Value.ToString(CultureInfo.InvariantCulture),
                    [
                        .. node.Dies.Select(die => new MapDie(
                            die.Die.Value,
                            die.HasEid ? die.Eid.ToString() : "",
                            die.Grpc.ToString(),
                            die.Switch
                        )),
                    ],
                    Difference(status, node)
                )),
            ],
            [.. status.TopologyStatus.Former.Select(former => former.Name)]
        );
    }

    /// <summary>How old all this is.</summary>
    /// <param name="aheadOfMs">By how much the serving node's clock is ahead of a peer's; null: it has not said.</param>
    public static AgeView Age(NodeStatus status, long nowUnixMs, Func<NodeId, long?>? aheadOfMs = null) =>
        new(
            status.Of(status.Node),
            nowUnixMs,
            status.Master is { } master ? status.Of(master) : null,
            status.MasterHeardAgo is { } ago ? (long)ago.TotalMilliseconds : null,
            ClockViewBuilder.AheadOfMasterMs(status, aheadOfMs)
        );

    /// <summary>How the control group stands.</summary>
    public static QuorumView Quorum(NodeStatus status)
    {
        if (status.Store is { } store)
        {
            // One node is enough to be master.
            var others = Math.Max(0, status.TopologyStatus.Topology.Nodes.Count(node => IsLive(status, node.Id)) - 1);
            return store.Problem is null ? new(0, 0, 0, others, "in etcd") : new(0, 0, 0, -1, "etcd unavailable");
        }

        var voters = status.Voters.Count;
        var live = status.Voters.Count(voter =>
            IsLive(status, voter.Node) && !status.VotersWithReplacedData.Contains(voter.Node)
        );
        var majority = (voters / 2) + 1;
        var canLose = voters == 0 ? 0 : live - majority;
        var words =
            voters == 0 ? "no voters known"
            : canLose < 0 ? string.Create(CultureInfo.InvariantCulture, $"lost: needs {-canLose} more")
            : canLose == 0 ? "no spare voter"
            : string.Create(CultureInfo.InvariantCulture, $"can lose {canLose} more");
        return new QuorumView(voters, live, majority, canLose, words);
    }

    /// <summary>How many may fail while all are up. A cluster of one server has none to spare by design.</summary>
    public static int PlannedSpare(NodeStatus status)
    {
        var nodes = status.TopologyStatus.Topology.Nodes;
        var voters = Fabric.Topology.DefaultControlGroup(nodes.Select(static node => node.Id)).Length;
        return status.Store is null ? voters / 2 : nodes.Length - 1;
    }

    private static bool IsLive(NodeStatus status, NodeId node)
    {
        var at = IndexOf(status, node);
        return at >= 0
            && status.Health[at] is NodeHealth.Up or NodeHealth.Degraded
            && status.State.OpenFatal(node) is null;
    }

    private static int IndexOf(NodeStatus status, NodeId node)
    {
        var nodes = status.TopologyStatus.Topology.Nodes;
        for (var at = 0; at < nodes.Length; at++)
        {
            if (nodes[at].Id == node)
            {
                return at;
            }
        }

        return -1;
    }

    /// <summary>draining while the server still votes, then drained; null: neither.</summary>
    internal static string? DrainOf(NodeStatus status, NodeId node) =>
        (status.State.Group.IsStopping(node), status.Voters.Any(voter => voter.Node == node)) switch
        {
            (true, true) => "draining",
            (true, false) => "drained",
            _ => null,
        };

    private static MemberView Member(NodeStatus status, TopologyNode node)
    {
        var silentAfter = status.Options.RailSilentAfter;
        return new MemberView(
            node.Name,
            status.Voters.Any(voter => voter.Node == node.Id),
            status.Master == node.Id,
            DrainOf(status, node.Id),
            [
                .. node.Dies.Select(die =>
                    node.Id == status.Node
                        ? "itself"
                        : Rail(status.Links.Where(link => link.Link.Peer == node.Id && link.Link.Die == die.Die))
                ),
            ],
            PanicReportingViewBuilder.Of(status, node.Id)
        );

        string Rail(IEnumerable<LinkStatus> routes)
        {
            var best = "never";
            foreach (var route in routes)
            {
                if (route.HeardAgo is { } ago)
                {
                    if (ago <= silentAfter)
                    {
                        return "heard";
                    }

                    best = "not heard";
                }
                else if (route.IsRefused && best == "never")
                {
                    best = "refused";
                }
            }

            return best;
        }
    }

    /// <summary>Consoles are served where links are: the serving node's addresses first, then the others in order of the map.</summary>
    private static List<string> Addresses(NodeStatus status)
    {
        var addresses = new List<string>();
        foreach (var node in status.TopologyStatus.Topology.Nodes.OrderBy(node => node.Id != status.Node))
        {
            addresses.AddRange(node.Dies.Select(die => $"http://{die.Grpc}"));
        }

        return addresses;
    }

    private static long TopologyVersionOf(NodeStatus status, NodeId node)
    {
        if (node == status.Node)
        {
            return status.TopologyStatus.Version;
        }

        foreach (var heard in status.TopologyStatus.Peers)
        {
            if (heard.Node == node)
            {
                return heard.Version;
            }
        }

        return -1;
    }

    private static string OtherVersions(NodeStatus status, string version)
    {
        var others = status
            .Programs.Where(program => program.Version != version && status.IsHeard(program.Node))
            .GroupBy(program => program.Version)
            .Select(same => $"{List([.. same.Select(program => status.Of(program.Node))])} with {same.Key}")
            .ToList();
        return others.Count == 0
            ? ""
            : $"Not all nodes run the same rasd: {string.Join("; ", others)}; {status.Of(status.Node)}, which serves this page, with {version}";
    }

    private static string Difference(NodeStatus status, TopologyNode node)
    {
        var version = TopologyVersionOf(status, node.Id);
        return version < 0 ? "no contact yet"
            : version == status.TopologyStatus.Version ? ""
            : string.Create(CultureInfo.InvariantCulture, $"uses topology version {version}");
    }

    internal static string List(List<string> names) =>
        names.Count switch
        {
            1 => names[0],
            <= 4 => $"{string.Join(", ", names.SkipLast(1))} and {names[^1]}",
            _ => string.Create(
                CultureInfo.InvariantCulture,
                $"{string.Join(", ", names.Take(3))} and {names.Count - 3} more"
            ),
        };
}
