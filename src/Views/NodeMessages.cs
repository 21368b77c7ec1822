using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Nodes and the summary of the agents in the API.</summary>
public static class NodeMessages
{
    // Half of what a gRPC client accepts by default. Only nodes with many conditions reach it.
    private const int PageBytesMax = 2 * 1024 * 1024;

    /// <summary>One page of the node list.</summary>
    /// <exception cref="FormatException">The search or a fact is invalid.</exception>
    public static V1.ListNodesReply List(
        NodeStatus status,
        V1.ListNodesRequest request,
        HostList? hosts,
        string ownVersion
    )
    {
        var page = Query(request, hosts).Run(status);
        var (bytes, mutes, facts) = (0, new MuteMessages(status), new NodeFacts(status));
        var nodes = page
            .Nodes.Select(node => Of(status, node, ownVersion, mutes, facts))
            .TakeWhile(node => (bytes += node.CalculateSize()) <= PageBytesMax)
            .ToList();
        var reply = new V1.ListNodesReply
        {
            Nodes = { nodes },
            More = page.More || nodes.Count < page.Nodes.Count,
            States =
            {
                page.Counts.Select(static group => Of(new AgentGroup<NodeState>(group.State, group.Count, ""))),
            },
        };
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;
    }

    public static V1.NodeView Of(
        NodeStatus status,
        TopologyNode node,
        string ownVersion,
        MuteMessages? mutes = null,
        NodeFacts? facts = null
    )
    {
        facts ??= new(status);
        var view = new V1.NodeView
        {
            Name = node.Name,
            Id = (uint)node.Id.Value,
            Role = node.Id.IsAgent ? V1.NodeRole.Agent : V1.NodeRole.Server,
            State = (V1.NodeState)status.StateOf(node.Id),
            Addresses = { node.Dies.Select(static die => die.Grpc.ToString()) },
            Kernel = NodeQuery.KernelOf(status, node.Id),
            Version = node.Id == status.Node ? ownVersion : VersionOf(status, node.Id),
            Problems = { AgentFaultViewBuilder.CodesOf(AgentFaultViewBuilder.Of(status, node.Id)) },
            PanicReporting = (V1.PanicReportingState)status.PanicReporting.Of(node.Id),
            Capture = (V1.CaptureMethod)status.PanicReporting.CaptureOf(node.Id).Method,
            CaptureImpaired = status.PanicReporting.CaptureOf(node.Id).IsImpaired,
            Facts = { facts.Of(node.Id).Select(NodeFacts.WordOf) },
            Planned = facts.IsPlanned(node.Id),
            Labels =
            {
                status
                    .Nodes.LabelsOf(node.Id)
                    .Select(static label => new V1.NodeLabel { Key = label.Key, Value = label.Value }),
            },
            Conditions = { status.State.Conditions.ActiveOf(node.Id).Select(ConditionMessages.Of) },
            Mutes = { (mutes ?? new(status)).Covering(node.Id) },
            Quarantined = status.State.Conditions.IsQuarantined(node.Id),
            Outage = new OutageFinder(status).Of(node.Id) is { } outage ? OutageMessages.Of(status, outage) : null,
            Life = status.State.NodeBoots.TryGetValue(node.Id, out var boots) ? StatusView.Of(boots.Current) : null,
        };
        if (status.State.OpenFatal(node.Id) is { } open)
        {
            view.OpenIncident = (ulong)open.Id.Index.Value;
            view.UnauthenticatedPanic = open.IsUnauthenticatedPanic();
        }

        return view;
    }

    public static V1.NodeGroup Of(AgentGroup<NodeState> group) =>
        new()
        {
            State = (V1.NodeState)group.State,
            Count = (uint)group.Count,
            Hosts = group.Hosts,
        };

    /// <summary>Null: the cluster has no agents and takes none.</summary>
    public static V1.AgentsView? Agents(NodeStatus status) =>
        AgentSummary.Of(status) is { } agents
            ? new()
            {
                Count = (uint)agents.Count,
                States = { agents.States.Select(Of) },
                PanicReporting = { agents.PanicReporting.Select(Of) },
            }
            : null;

    private static string VersionOf(NodeStatus status, NodeId node)
    {
        if (!node.IsAgent)
        {
            return status.Programs.FirstOrDefault(program => program.Node == node).Version ?? "";
        }

        var state = status.State;
        var boot = state.NodeBoots.TryGetValue(node, out var boots) ? state.Boots.Of(node, boots.Current.Id) : null;
        return boot?.Details.AgentVersion ?? "";
    }

    private static NodeQuery Query(V1.ListNodesRequest request, HostList? hosts) =>
        new()
        {
            Hosts = hosts,
            States = [.. request.States.Distinct().Select(static state => (NodeState)state)],
            PanicReporting = [.. request.PanicReporting.Distinct().Select(static state => (PanicReportingState)state)],
            Capture = [.. request.Capture.Distinct().Select(static method => (CaptureMethod)method)],
            IsAgent = request.Role == V1.NodeRole.Unspecified ? null : request.Role == V1.NodeRole.Agent,
            Labels = [.. request.Labels.Select(static label => new NodeLabel(label.Key, label.Value))],
            Severity = (ConditionSeverity)request.Severity,
            ConditionType = request.ConditionType,
            Problem = request.Problem,
            Facts = [.. request.Facts.Distinct().Select(NodeFacts.Parse)],
            Search = Search.Parse(request.Search),
            After = request.After,
            Count = request.Count == 0 ? new NodeQuery().Count : (int)Math.Min(request.Count, NodeQuery.CountMax),
        };

    private static V1.PanicReportingGroup Of(AgentGroup<NodeCapture> group)
    {
        var view = PanicReportingViewBuilder.OfAgents(group.State);
        return new()
        {
            PanicReporting = new()
            {
                State = (V1.PanicReportingState)group.State.Module,
                Capture = (V1.CaptureMethod)group.State.Method,
                Reason = view.Reason,
                Fix = view.Fix,
            },
            Count = (uint)group.Count,
            Hosts = group.Hosts,
        };
    }
}
