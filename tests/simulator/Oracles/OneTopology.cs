using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S10: a map counts where it is committed and nowhere else, each follows on the one before it, and in the end all run with one.</summary>
internal sealed class OneTopology : IOracle
{
    private readonly Dictionary<(string Text, AuditDetails Audit), string> madeFor = [];

    // The newest map in a snapshot that a node has just taken.
    private readonly NodeTable<EntryPayload.TopologyChanged> restored = new();

    public string Name => "S10";

    public Topic Sees => Topic.Step | Topic.InputTaken | Topic.Commit | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started started:
                return Started(started, chronicle);
            case Sighting.Stopped:
                restored.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Restored { Snapshot.Entries: var entries } }
                when entries.Select(entry => entry.Payload).OfType<EntryPayload.TopologyChanged>().LastOrDefault()
                    is { } change:
                restored[sighting.Node] = change;
                return null;
            // The next commit would make up for it, and mostly comes soon.
            case Sighting.Took
                when restored.Remove(sighting.Node, out var owed)
                    && chronicle.Topologies.VersionAt(sighting.Node) < owed.Version:
                return $"{sighting.Node} has a snapshot with map version {owed.Version}, and runs on with {chronicle.Topologies.VersionAt(sighting.Node)}";
            case Sighting.Took
            {
                Input: Input.Asked { Proposal: EntryPayload.TopologyChanged { Ancestors: [.., var parent] } proposal }
            }:
                madeFor[(proposal.Text, proposal.Audit)] = parent;
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                return Committed(sighting.Node, committed, chronicle);
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                return Taken(sighting.Node, taken, chronicle);
            case Sighting.Settled settled when chronicle.Groups.CanLead(settled.Running, chronicle):
                return AtTheEnd(settled, chronicle);
            default:
                return null;
        }
    }

    // Who has a seat may become master, also after the map has let it go.
    private static string? Started(Sighting.Started started, Chronicle chronicle) =>
        started.Topology is { } runs
        && TopologyHistory.Of(started.State) is { } known
        && chronicle.Groups.Of(started.Node).Any(voter => voter.Node == started.Node)
        && DigestOf(known.Text) != runs.Digest.ToString()
            ? $"{started.Node} has a seat, and starts with another map than version {known.Version} of its ledger"
            : null;

    private string? Committed(NodeId node, Effect.Committed committed, Chronicle chronicle) =>
        committed
            .Entries.Select(entry => entry.Payload)
            .OfType<EntryPayload.TopologyChanged>()
            .Select(change => Committed(node, change, chronicle))
            .FirstOrDefault(reason => reason is not null);

    private string? Committed(NodeId node, EntryPayload.TopologyChanged change, Chronicle chronicle)
    {
        if (chronicle.Topologies.Find(change.Version) != change)
        {
            return $"{node} commits another map as version {change.Version} than was committed before";
        }

        var before =
            change.Version == 1
                ? chronicle.Shape.Topology.Digest.ToString()
                : DigestOf(chronicle.Topologies.Find(change.Version - 1)?.Text);
        // What its operator saw, and not only what the master wrote beside it.
        var seen = madeFor.GetValueOrDefault((change.Text, change.Audit), change.Ancestors[^1]);
        return before == change.Ancestors[^1] && before == seen
            ? WhatIsForgotten(node, change, chronicle)
            : $"{node} commits map version {change.Version}, which was not made for the one before";
    }

    /// <summary>A map says which there were before it, so that whoever was away is known again, and who left, so that he is told by his name.</summary>
    private static string? WhatIsForgotten(NodeId node, EntryPayload.TopologyChanged change, Chronicle chronicle)
    {
        var earlier = chronicle.Topologies.Find(change.Version - 1)?.Ancestors ?? [];
        if (
            earlier.Except(change.Ancestors).FirstOrDefault() is { } lost
            && earlier.Count < TopologyRecord.AncestorsMax
        )
        {
            return $"{node} commits map version {change.Version}, which does not know the earlier map {lost}";
        }

        if (TopologyHistory.Read(change.Text) is not { } topology)
        {
            return $"{node} commits map version {change.Version}, which is no map";
        }

        var first = chronicle.Shape.Topology;
        if ((topology.Cluster, topology.DieCount) != (first.Cluster, first.DieCount))
        {
            return $"{node} commits map version {change.Version}, which is of cluster {topology.Cluster} with {topology.DieCount} DIEs a node";
        }

        if (topology.Digest.ToString() == change.Ancestors[^1])
        {
            return $"{node} commits map version {change.Version}, which changes nothing";
        }

        if (topology.Nodes.FirstOrDefault(one => first.FindNode(one.Name)?.Id != one.Id) is { } renamed)
        {
            // A seat, a vote and an alarm go by the id: another name for it is another machine (M2).
            return $"{node} commits map version {change.Version}, in which {renamed.Name} has the id of {first.FindNode(renamed.Id)?.Name ?? "nobody"}";
        }

        var unnamed = first.Nodes.FirstOrDefault(one =>
            topology.FindNode(one.Id) is null && !change.Former.Any(former => former.Node == one.Id)
        );
        return unnamed is null
            ? null
            : $"{node} commits map version {change.Version}, which neither has {unnamed.Name} nor says that it left";
    }

    private static string? Taken(NodeId node, Effect.TopologyTaken taken, Chronicle chronicle) =>
        taken.Version == 0
        // Whom that map does not have goes on by its file.
        || (
            chronicle.Topologies.Find(taken.Version) is { } change
            && (
                DigestOf(change.Text) == taken.Topology.Digest.ToString()
                || change.Former.Any(former => former.Node == node)
            )
        )
            ? null
            : $"{node} runs with map version {taken.Version}, which is not committed";

    private static string? AtTheEnd(Sighting.Settled settled, Chronicle chronicle)
    {
        var newest = chronicle.Topologies.Newest?.Version ?? 0;
        foreach (var node in settled.Running.Nodes())
        {
            if (chronicle.Topologies.IsOut(node))
            {
                return $"{node} was not added again, though there is a majority";
            }

            if (chronicle.Topologies.VersionAt(node) != newest)
            {
                return $"{node} runs with map version {chronicle.Topologies.VersionAt(node)} at the end, and {newest} is committed";
            }
        }

        return null;
    }

    private static string? DigestOf(string? text) => TopologyHistory.Read(text)?.Digest.ToString();
}
