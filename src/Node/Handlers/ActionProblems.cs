using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Automatic actions that wait: for an operator, or for a handler's running calls.</summary>
internal sealed class ActionProblems
{
    private const int NamesShown = 8;

    private readonly OpenIncidentScan heldIncidents = new(static incident => incident.IsHeld);

    public IEnumerable<HealthProblem> Of(NodeStatus status)
    {
        var held = heldIncidents.Of(status.State).ConvertAll(one => status.Nodes.NameOf(one.Victim));
        if (held.Count > 0)
        {
            var more = held.Count > NamesShown ? $" and {held.Count - NamesShown} more" : "";
            yield return HealthProblem.Warning(
                "actions_held",
                null,
                $"many nodes became unresponsive together, so handlers and the hang policy are held for {string.Join(", ", held.Take(NamesShown))}{more}",
                "check the network; if the nodes are really down: rasctl events release --all"
            );
        }

        if (status.QueuedCalls.Count > 0)
        {
            yield return HealthProblem.Warning(
                "handler_queue_full",
                status.OwnName(),
                $"calls wait for a free slot: {string.Join(", ", status.QueuedCalls.Select(one => $"{one.Calls} of handler {one.Handler}"))}",
                "look for a flood of events (rasctl events list) or a slow handler, or raise limits.handler_calls_max"
            );
        }
    }
}
