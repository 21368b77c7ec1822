using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L3 for people: when the faults are long over, whichever node they ask tells the story of the committed log, and how things are.</summary>
internal sealed class StatusAtTheEnd(ProtocolOptions options) : IOracle
{
    private readonly TimeSpan lately = Settling.Lately(options);
    private readonly StateChecker checker = new(options);
    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];
    private readonly Dictionary<NodeId, NodeStatus> reported = [];

    public string Name => "L3";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.StatusRead asked:
                reported[asked.Node] = asked.Status;
                return checker.Difference(asked.Status.CommitIndex, asked.Status.State, chronicle.Log) is { } difference
                    ? $"{asked.Node} tells another story than the log up to {asked.Status.CommitIndex}: {difference}"
                    : null;
            case Sighting.Settled settled
                when chronicle.Groups.CanLead(settled.Running, chronicle) && AreSettled(settled, chronicle):
                return Judge(settled, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle) =>
        reported
            .Where(pair => settled.Running.Contains(pair.Key))
            .Select(pair =>
                WhatIsWrong(pair.Value, settled, chronicle) is { } wrong ? $"{pair.Key} says {wrong}" : null
            )
            .FirstOrDefault(reason => reason is not null);

    private bool AreSettled(Sighting.Settled settled, Chronicle chronicle) =>
        settled.Running.Nodes().All(node => IsSettled(node, settled, chronicle));

    private bool IsSettled(NodeId node, Sighting.Settled settled, Chronicle chronicle) =>
        reported.ContainsKey(node) && startedAt[node] < settled.At - lately && chronicle.Topologies.IsUpToDate(node);

    private string? WhatIsWrong(NodeStatus status, Sighting.Settled settled, Chronicle chronicle)
    {
        var master = reported.Values.Where(one => one.Role == RaftRole.Leader).MaxBy(one => one.Term);
        if (master is null || master.Term.CompareTo(status.Term) < 0 || !chronicle.Log.HasTerm(master.Term))
        {
            // One hands over to another just now, or has done so a moment ago.
            return null;
        }

        if ((status.Master != master.Node || status.Term != master.Term) && !IsNews(master.Term, settled, chronicle))
        {
            return $"that {status.Master?.ToString() ?? "nobody"} is master in term {status.Term}, and {master.Node} is in term {master.Term}";
        }

        if (status.IsReady != (status.Node == master.Node))
        {
            return $"that it is {(status.IsReady ? "" : "not ")}ready as master";
        }

        if (status.StorageStalled is { } stalled)
        {
            return $"that its disk takes nothing: {stalled}";
        }

        foreach (var (node, health) in status.TopologyStatus.Topology.Nodes.Zip(status.Health))
        {
            if (health == NodeHealth.Up != settled.Running.Contains(node.Id))
            {
                return $"that {node.Id} is {health}";
            }

            var registered = status.State.NodeBoots.GetValueOrDefault(node.Id)?.Current;
            if (health == NodeHealth.Up && chronicle.Running(node.Id) is { Boot: var boot } && registered != boot)
            {
                return $"that {node.Id} is in the life {registered?.ToString() ?? "that nobody knows"}, and it has long been in {boot}";
            }
        }

        return status.Links.FirstOrDefault(link => link.State == LinkState.Up && link.LossPermille > LossMax)
                is { } lossy
                ? $"that {lossy.Link} loses {lossy.LossPermille} of a thousand beats"
            : status.Links.FirstOrDefault(link => link.State == LinkState.Up && link.Refusal.Length > 0) is { } refused
                ? $"that {refused.Link} is up and refused: {refused.Refusal}"
            : null;
    }

    // Who has no seat is beaten by the rhythm of heartbeats, and learns of a new master with the next one.
    private bool IsNews(Term term, Sighting.Settled settled, Chronicle chronicle) =>
        chronicle.Log.Find(chronicle.Log.LastAt(settled.At - (options.HeartbeatEvery * 2)))?.Term != term;

    private const int LossMax = 300;
}
