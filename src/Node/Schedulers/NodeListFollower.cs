using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using Grpc.Core;

namespace ClusterRas.Node.Schedulers;

/// <summary>Removes the agents of deleted Kubernetes Nodes from the inventory, as <see cref="Departures"/> decides.</summary>
/// <remarks>A label records which agents have been Nodes, so that a new master knows it too.</remarks>
internal sealed class NodeListFollower(StatusFeed feed, Commands.UntrackedCommands orders, SchedulerBoard board)
{
    // The rest follow in the next pass.
    private const int NodesPerOrder = 1024;

    private static readonly NodeLabel Tracked = new("kubernetes", "node");
    private static readonly TimeSpan OrdersWithin = TimeSpan.FromSeconds(10);

    private readonly Departures departures = new(TimeProvider.System);

    internal static List<InventoryAgent> AgentsOf(NodeStatus status, long nowUnixMs)
    {
        var (site, state) = (status.Nodes, status.State);
        return [.. site.Agents.Active.Keys.Concat(site.Agents.Expected.Keys).Select(Describe)];

        InventoryAgent Describe(NodeId node)
        {
            var labels = site.LabelsOf(node);
            return new(site.NameOf(node), labels.Contains(Tracked), IsRunning(node))
            {
                // Another value is the operator's, and keeps the agent in the inventory.
                CanBeTracked = labels.Count < NodeLabel.CountMax && !labels.Any(static one => one.Key == Tracked.Key),
                KeptBecause = KeptBecause(node),
            };
        }

        bool? IsRunning(NodeId node) =>
            status.HealthOf(node) switch
            {
                _ when site.Agents.Expected.ContainsKey(node) => false,
                NodeHealth.AgentDown or NodeHealth.Unheard => false,
                NodeHealth.Unknown => null,
                _ => true,
            };

        string? KeptBecause(NodeId node)
        {
            if (state.Conditions.IsQuarantined(node))
            {
                return "it is quarantined";
            }

            return state.NotificationRules.IsInMaintenance(node, nowUnixMs) ? "it is in maintenance" : null;
        }
    }

    /// <summary>For a pass that has no list of Nodes.</summary>
    public void Forget()
    {
        departures.Forget();
        board.Departing = [];
    }

    public async Task FollowAsync(Plan plan, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (!status.IsReady)
        {
            Forget();
            return;
        }

        var changes = departures.Review(plan, AgentsOf(status, ClusterTime.UnixMs));
        board.Departing = changes.Waiting;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(OrdersWithin);

        var remove = new Order.Remove(IsForced: false, Audit("its Kubernetes Node was deleted"));
        foreach (var name in await SendAsync(remove, changes.Remove))
        {
            board.NoteRemoved(name);
        }

        var track = new Order.Label([Tracked], [], Audit("it is a Kubernetes Node"));
        await SendAsync(track, changes.Track);

        var untrack = new Order.Label([], [Tracked.Key], Audit("it runs without a Kubernetes Node"));
        await SendAsync(untrack, changes.Untrack);

        // Returns the nodes that have changed. The next pass repeats an order that has failed.
        async Task<List<string>> SendAsync(Order order, IReadOnlyList<string> names)
        {
            if (names.Count == 0)
            {
                return [];
            }

            try
            {
                EquatableArray<NodeId> nodes =
                [
                    .. names.Take(NodesPerOrder).Select(name => status.Nodes.IdOf(name)!.Value),
                ];
                var changed = await orders.OrderAsync(status, order with { Nodes = nodes }, limit.Token);
                return [.. changed.Select(status.Nodes.NameOf)];
            }
            catch (Exception error)
                when (!stop.IsCancellationRequested
                    && error is RpcException or OperationCanceledException or CoreRestartedException
                )
            {
                var reason = error is RpcException refused
                    ? refused.Status.Detail
                    : "the order was not committed in time";
                board.NoteInventoryError(reason);
                return [];
            }
        }
    }

    private static AuditDetails Audit(string why) => new("scheduler controller", why, ClusterTime.UnixMs);
}
