using System.Diagnostics.Metrics;
using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

public readonly record struct Sample(double Value, params (string Name, string Value)[] Labels);

/// <summary>A metric, independent of the export format.</summary>
/// <param name="Name">The OpenTelemetry name, with dots.</param>
/// <param name="Unit">The OpenTelemetry unit: empty, "s", or "1" for a ratio.</param>
/// <param name="Take">Returns the current values, or none if they are unknown.</param>
public sealed record Measure(string Name, string Unit, string Help, Func<NodeStatus, string, IEnumerable<Sample>> Take)
{
    public static IReadOnlyList<Measure> All { get; } =
    [
        new("clusterras.build_info", "", "Always 1, labelled with the rasd version.", (_, version) =>
            [new(1, ("version", version))]
        ),
        new("clusterras.cluster_info", "", "Always 1; the label is the name of this node's cluster.", (status, _) =>
            [new(1, ("cluster_name", status.TopologyStatus.Topology.Cluster))]
        ),
        new("clusterras.server_info", "", "Always 1, with this node's name and its own labels.", (status, _) =>
            [
                new(
                    1,
                    [
                        ("cluster_name", status.TopologyStatus.Topology.Cluster),
                        ("node", status.Of(status.Node)),
                        .. AlertIdentity.LabelsOf(status.Nodes, status.Node),
                    ]
                ),
            ]
        ),
        new(
            "clusterras.tls_certificate_expiry_timestamp",
            "s",
            "When this node's certificate or its CA expires, in Unix time. Absent without TLS.",
            (status, _) => status.CertificateExpiresUnixSeconds is { } expires ? [new(expires)] : []
        ),
        One(
            "clusterras.health_level",
            "The exit code of rasctl health at this node: 0 OK, 1 warning, 2 critical.",
            status => HealthViewBuilder.Of(status) is [var worst, ..] ? (int)worst.Level : 0
        ),
        new(
            "clusterras.health_problem",
            "",
            "1 for each problem that rasctl health lists at this node, with the labels of the node that it names.",
            (status, _) =>
                HealthViewBuilder.Of(status).Select(problem => Problem(status, HealthViewBuilder.View(problem)))
        ),
        new(
            "clusterras.node_problem",
            "",
            "1 for each problem of a server or agent that is not in maintenance, with the node's labels.",
            (status, _) => new NodeProblemSeries(status).Samples()
        )
        {
            HasShortLivedSeries = true,
        },
        One("clusterras.inputs_shed", "Peer messages dropped because the core's queue was full.", status =>
            status.InputsShed
        ) with
        {
            IsCounter = true,
        },
        One("clusterras.term", "Current Raft term.", status => status.Term.Value),
        One("clusterras.is_master", "1 if this node is the master.", status => status.Master == status.Node ? 1 : 0),
        One("clusterras.master_known", "1 if this node has a master.", status => status.Master is null ? 0 : 1),
        new(
            "clusterras.master_heard_age",
            "s",
            "Time since the master's last heartbeat; absent without a master.",
            (status, _) => status.MasterHeardAgo is { } ago ? [new(ago.TotalSeconds)] : []
        ),
        One("clusterras.commit_index", "Index of the last committed ledger entry on this node.", status =>
            status.CommitIndex.Value
        ),
        One("clusterras.voters", "Number of voters.", status => Quorum(status).Voters),
        One("clusterras.voters_live", "Voters that are reachable and not reported down.", status =>
            Quorum(status).Live
        ),
        One(
            "clusterras.quorum_spare",
            "Voters that can fail without losing quorum; negative if quorum is lost.",
            status => Quorum(status).CanLose
        ),
        One(
            "clusterras.quorum_spare_planned",
            "Voters that could fail with all servers up and able to vote; 0 if there are too few servers for a spare.",
            status => ClusterViewBuilder.PlannedSpare(status)
        ),
        One("clusterras.outbox_words", "Reports on this node that are waiting for the master.", status =>
            status.Outbox
        ),
        One("clusterras.storage_stalled", "1 if this node cannot write its ledger.", status =>
            status.StorageStalled is null ? 0 : 1
        ),
        One("clusterras.incidents_held", "Incidents in the ledger.", status => status.State.Incidents.Count),
        new("clusterras.incidents_open", "", "Open incidents by kind.", (status, _) => OpenByKind(status)),
        new(
            "clusterras.condition_nodes",
            "",
            "Nodes with an active condition, by type and severity; the 50 worst series. Quarantine is a type.",
            (status, _) =>
                ConditionSummary
                    .Of(status)
                    .Groups.Select(group => new Sample(
                        group.Count,
                        ("type", group.Latest.Type),
                        ("severity", group.Latest.SeverityName)
                    ))
        ),
        new(
            "clusterras.nodes_out",
            "",
            "Servers and agents that are out of service, by what they wait for and whether they have an owner.",
            (status, _) => NodesOut(status)
        ),
        One("clusterras.outages_overdue", "Nodes that are still out of service after their due date.", status =>
            OutageSummary.Of(status).All.Count(static outage => outage.IsOverdue(ClusterTime.UnixMs))
        ),
        new("clusterras.node_state", "", "1 for each node's current state, as this node sees it.", (status, _) =>
            status.TopologyStatus.Topology.Nodes.Select(
                (node, at) =>
                    new Sample(1, ("node", node.Name), ("state", NodeStateLabel.Of(status, node.Id, status.Health[at])))
            )
        ),
        new("clusterras.node_maintenance", "", "1 for each node that is in maintenance, otherwise 0.", (status, _) =>
            status.TopologyStatus.Topology.Nodes.Select(node => new Sample(
                Maintenance(status, node.Id),
                ("node", node.Name)
            ))
        ),
        new(
            "clusterras.coverage_nodes",
            "",
            "Servers and agents that are expected, joined, covered, armed, off, never joined or refused. The groups overlap.",
            (status, _) =>
                Views
                    .Coverage.Counts(Views.Coverage.Of(status))
                    .Select(group => new Sample(group.Count, ("group", group.Name)))
        ),
        new(
            "clusterras.capture_nodes",
            "",
            "Running servers and agents by capture method. Every method but none covers a node.",
            (status, _) => Captures(status)
        ),
        new(
            "clusterras.agents",
            "",
            "Agents by state, as this node sees them. Absent in a cluster without agents.",
            (status, _) => Agents<NodeState>(status, node => status.StateOf(node), NodeStates.Name)
        ),
        new(
            "clusterras.agents_panic_reporting",
            "",
            "Agents that are up or degraded, by panic reporting state, except those that the notifier or netconsole covers.",
            (status, _) =>
                Agents<PanicReportingState>(
                    status,
                    node =>
                        status.StateOf(node).IsRunning()
                        && status.PanicReporting.CaptureOf(node) is { IsOnFallback: false } capture
                            ? capture.Module
                            : null,
                    EnumNames.Word
                )
        ),
        One("clusterras.in_maintenance", "1 if this node is in maintenance.", status =>
            Maintenance(status, status.Node)
        ),
        new("clusterras.link_up", "", "1 if the peer acknowledges messages on this link in time.", (status, _) =>
            status.Links.Select(link => Route(status, link, link.State == LinkState.Up ? 1 : 0))
        ),
        new("clusterras.link_loss", "1", "Fraction of the peer's recent heartbeats that were lost.", (status, _) =>
            status.Links.Select(link => Route(status, link, link.LossPermille / 1000.0))
        ),
        new("clusterras.link_round_trip", "s", "Smoothed round-trip time.", (status, _) =>
            status
                .Links.Where(link => link.RoundTrip is not null)
                .Select(link => Route(status, link, link.RoundTrip!.Value.TotalSeconds))
        ),
        new(
            "clusterras.panic_reporting_armed",
            "",
            "1 if the node's kernel module would report a panic.",
            (status, _) =>
                status.TopologyStatus.Topology.Nodes.Select(node => new Sample(
                    PanicReportingViewBuilder.Of(status, node.Id).Armed ? 1 : 0,
                    ("node", node.Name)
                ))
        ),
        new("clusterras.panic_reporting_state", "", "1 for the node's panic reporting state.", (status, _) =>
            status.TopologyStatus.Topology.Nodes.Select(node => new Sample(
                1,
                ("node", node.Name),
                ("state", PanicReportingViewBuilder.Of(status, node.Id).State)
            ))
        ),
        new(
            "clusterras.channel_healthy",
            "",
            "1 for each notification channel, or 0 while it fails or is far behind. Only the master has it.",
            (status, _) => status.Master == status.Node ? Channels(status) : []
        ),
        new(
            "clusterras.evidence_events",
            "",
            "What the evidence collectors received, dropped or rejected, by source.",
            (status, _) =>
                status.EvidenceCounts.Select(count => new Sample(
                    count.Count,
                    ("source", count.Source),
                    ("what", count.What)
                ))
        )
        {
            IsCounter = true,
        },
        new("clusterras.kernel_datagrams", "", "Kernel module datagrams received, by result.", (status, _) =>
            status.PanicReporting.Datagrams.Select(count => new Sample(count.Value, ("result", count.Key)))
        )
        {
            IsCounter = true,
        },
    ];

    /// <summary>A monotonic counter; otherwise a gauge.</summary>
    public bool IsCounter { get; init; }

    /// <summary>New series keep replacing old ones. The OTLP export would stop at the 2,000th, so it leaves these out.</summary>
    public bool HasShortLivedSeries { get; init; }

    public string PrometheusName =>
        Name.Replace('.', '_')
        + Unit switch
        {
            "s" => "_seconds",
            "1" => "_ratio",
            _ => "",
        }
        + (IsCounter ? "_total" : "");

    /// <summary>Creates the observable instrument. It has no values while <paramref name="status"/> returns null.</summary>
    public void Publish(Meter meter, string name, string? unit, Func<NodeStatus?> status, string version)
    {
        if (IsCounter)
        {
            meter.CreateObservableCounter(name, Observe, unit, Help);
        }
        else
        {
            meter.CreateObservableGauge(name, Observe, unit, Help);
        }

        IEnumerable<Measurement<double>> Observe() =>
            status() is { } now
                ? Take(now, version)
                    .Select(sample => new Measurement<double>(
                        sample.Value,
                        sample.Labels.Select(label => KeyValuePair.Create(label.Name, (object?)label.Value))
                    ))
                : [];
    }

    private static Measure One(string name, string help, Func<NodeStatus, double> take) =>
        new(name, "", help, (status, _) => [new(take(status))]);

    private static Sample Problem(NodeStatus status, ProblemView problem)
    {
        var labels = status.Nodes.IdOf(problem.Node ?? "") is { } node
            ? AlertIdentity.LabelsOf(status.Nodes, node)
            : [];
        return new(
            1,
            [("code", problem.Code), ("node", problem.Node ?? ""), ("severity", problem.Severity), .. labels]
        );
    }

    private static int Maintenance(NodeStatus status, Fabric.NodeId node)
    {
        var now = ClusterTime.UnixMs;
        return status.State.NotificationRules.IsInMaintenance(node, now) ? 1 : 0;
    }

    /// <summary>Two series for each state, in and out of maintenance, however many agents there are.</summary>
    private static IEnumerable<Sample> Agents<TState>(
        NodeStatus status,
        Func<Fabric.NodeId, TState?> stateOf,
        Func<TState, string> nameOf
    )
        where TState : struct, Enum
    {
        if (AgentSummary.Of(status) is null)
        {
            return [];
        }

        var now = ClusterTime.UnixMs;
        var counts = status
            .State.Agents.Active.Keys.Concat(status.State.Agents.Expected.Keys)
            .CountBy(node => (stateOf(node), status.State.NotificationRules.IsInMaintenance(node, now)))
            .ToDictionary();
        return from state in Enum.GetValues<TState>()
            from maintenance in (bool[])[false, true]
            select new Sample(
                counts.GetValueOrDefault((state, maintenance)),
                ("state", nameOf(state)),
                ("maintenance", maintenance ? "true" : "false")
            );
    }

    private static IEnumerable<Sample> NodesOut(NodeStatus status)
    {
        var (now, outages) = (ClusterTime.UnixMs, OutageSummary.Of(status));
        var counts = outages.All.CountBy(one => (one.WaitsFor(now), outages.Owned.Contains(one.Node))).ToDictionary();
        return from wait in Enum.GetValues<OutageWait>().Skip(1)
            from isOwned in (bool[])[false, true]
            select new Sample(
                counts.GetValueOrDefault((wait, isOwned)),
                ("waits_for", EnumNames.Word((Wire.V1.OutageWait)wait)),
                ("owned", isOwned ? "true" : "false")
            );
    }

    private static IEnumerable<Sample> Captures(NodeStatus status)
    {
        var now = ClusterTime.UnixMs;
        var counts = status
            .TopologyStatus.Topology.Nodes.Select(static server => server.Id)
            .Concat(status.State.Agents.Active.Keys)
            .Where(node => status.StateOf(node).IsRunning())
            .CountBy(node =>
                (
                    status.PanicReporting.CaptureOf(node).Method,
                    status.State.NotificationRules.IsInMaintenance(node, now)
                )
            )
            .ToDictionary();
        return from method in Enum.GetValues<CaptureMethod>()
            from maintenance in (bool[])[false, true]
            select new Sample(
                counts.GetValueOrDefault((method, maintenance)),
                ("method", EnumNames.Word(method)),
                ("maintenance", maintenance ? "true" : "false")
            );
    }

    private static IEnumerable<Sample> Channels(NodeStatus status)
    {
        var faulty = status.Problems.SelectMany(problem => problem.Channels.Split(' ')).ToHashSet();
        return status.State.NotificationRules.ActiveChannels.Select(name => new Sample(
            faulty.Contains(name) ? 0 : 1,
            ("channel", name)
        ));
    }

    private static QuorumView Quorum(NodeStatus status) => ClusterViewBuilder.Quorum(status);

    private static IEnumerable<Sample> OpenByKind(NodeStatus status)
    {
        var open = status
            .State.Open.Values.SelectMany(ids => ids)
            .Select(id => status.State.Incidents[id].Kind)
            .ToList();
        return Enum.GetValues<EventKind>()
            .Where(kind => kind is not (EventKind.None or EventKind.Condition or EventKind.Scheduler))
            .Select(kind => new Sample(open.Count(one => one == kind), ("kind", EnumNames.ConsoleValue(kind))));
    }

    private static Sample Route(NodeStatus status, LinkStatus link, double value) =>
        new(
            value,
            ("peer", status.Of(link.Link.Peer)),
            ("die", link.Link.Die.Value.ToString(CultureInfo.InvariantCulture)),
            ("transport", link.Link.Transport.ToString().ToLowerInvariant())
        );
}
