using System.Collections.Immutable;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Asking;

/// <summary>The connections to all surviving nodes, and the state that they have reported.</summary>
internal sealed class AskedSurvivors(ImmutableArray<ReachedNode> nodes, ImmutableArray<string> lost) : IDisposable
{
    private const string Advice = "check each node with: rasctl --node NAME status";

    /// <summary>The survivors' replies and the names of the lost nodes.</summary>
    public PlanRecoveryRequest Request { get; } = new();

    public ReachedNode this[string name] => nodes.First(node => node.Name == name);

    /// <summary>Asks each survivor where its log ends, and then one of them for a recovery plan.</summary>
    /// <exception cref="RefusedException">Recovery is impossible. The message lists every reason.</exception>
    public async Task<PlanRecoveryReply> PlanAsync(CancellationToken stop)
    {
        var request = new GetSurvivorRequest();
        var said = await Task.WhenAll(
            nodes.Select(node => node.ReadAsync(node.Cluster.GetSurvivorAsync, request, Advice, stop))
        );
        Request.Survivors.AddRange(said);
        Request.LostNodeNames.AddRange(lost);
        var plan = await nodes[0].ReadAsync(nodes[0].Cluster.PlanRecoveryAsync, Request, Advice, stop);
        return plan.Problems.Count == 0
            ? plan
            : throw RefusedException.No(
                $"cannot recover; nothing was changed:\n  {string.Join("\n  ", plan.Problems.Select(Text.Printable.Of))}"
            );
    }

    public void Dispose()
    {
        foreach (var node in nodes)
        {
            node.Dispose();
        }
    }
}
