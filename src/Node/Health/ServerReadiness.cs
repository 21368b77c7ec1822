using ClusterRas.Console.View;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Decides <c>/readyz</c>. A rollout stops the next server as soon as this one is ready.</summary>
internal sealed class ServerReadiness
{
    private const int VotersWithSpare = 3;

    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(5);

    private volatile bool hasBeenReady;

    /// <returns>Null: it is ready.</returns>
    public string? WhyNot(NodeStatus status)
    {
        // Only until it is first ready. Otherwise one failure would make all servers unready, and a DaemonSet replaces those at once.
        var reason = WhyNotServing(status) ?? (hasBeenReady ? null : WhyNoSpare(status));
        hasBeenReady |= reason is null;
        return reason;
    }

    private static string? WhyNotServing(NodeStatus status) =>
        status switch
        {
            { Out: not null } => "it has been removed from the cluster",
            { StorageStalled: not null } => "its disk takes no writes",
            { Master: null } => "it knows of no master",
            { IsCatchingUp: true } or { IsBootRegistered: false } => "it is catching up with the master",
            _ when status.CopyAge > LagMax => "it is catching up with the master",
            _ => null,
        };

    // On etcd one server is enough. Fewer than three voters never have a spare, so there is nothing to wait for.
    private static string? WhyNoSpare(NodeStatus status) =>
        status.Store is null
        && status.TopologyStatus.Topology.ControlGroup.Length >= VotersWithSpare
        && ClusterViewBuilder.Quorum(status).CanLose < 1
            ? "the cluster would lose its quorum if another server were stopped; see rasctl status"
            : null;
}
