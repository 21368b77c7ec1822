using ClusterRas.Evidence.Bmc;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Power;

/// <summary>Answers whether a node is powered off now. It never uses an earlier reading.</summary>
public sealed class PowerQuery(IEvidenceSink sink, BmcMonitor monitor, PowerAgent agent) : IDisposable
{
    private const int CallsMax = 8;

    private static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim slots = new(CallsMax);

    public async Task<(string Bmc, bool? IsOn, string? Doubt, bool IsUnverified)> ReadAsync(
        TopologyNode node,
        CancellationToken stop
    )
    {
        if (!await slots.WaitAsync(QueueTimeout, stop))
        {
            return ("", null, "too many power queries are waiting for BMCs; try again", false);
        }

        BmcTarget? bmc = null;
        try
        {
            (bmc, _) = await monitor.FindAsync(node, stop);
            var unverified = await monitor.ConfirmAsync(node.Id, bmc, stop);
            var before = await sink.ViewAsync(stop);
            var isOn = await agent.IsOnAsync(bmc, stop);
            var after = await sink.ViewAsync(stop);
            var doubt = isOn ? "the power is on" : Doubt(before, node.Id) ?? Doubt(after, node.Id) ?? unverified;
            return ($"{bmc.Address}", isOn, doubt, unverified is not null);
        }
        catch (IOException error)
        {
            return ($"{bmc?.Address}", null, error.Message, false);
        }
        finally
        {
            slots.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => slots.Dispose();

    private static string? Doubt(ClusterView view, NodeId node) =>
        view.IsHeard(node) ? "the node is sending heartbeats"
        : view.HealthOf(node) == NodeHealth.AgentDown ? "a kernel answers at the node's address"
        : IncidentMatch.Open(view.State, node) is not { } incident ? "the node has no open failure"
        : RecoveryRules.IsCycling(incident) ? "the node is being power cycled"
        : RecoveryRules.DoubtOfSilence(view, incident);
}
