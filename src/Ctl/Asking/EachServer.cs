using System.Collections.Immutable;

namespace ClusterRas.Ctl.Asking;

/// <summary>Reaches the servers of a topology one by one, by name.</summary>
internal sealed class EachServer(AskPlan plan, CancellationToken stop)
{
    public ImmutableArray<string> Names { get; } =
    [.. plan.Endpoints.Select(endpoint => endpoint.NodeName!).Distinct().Order(StringComparer.Ordinal)];

    public CancellationToken Stop => stop;

    /// <returns>The connection, or null and what was found instead.</returns>
    public async Task<(ReachedNode? Reached, string Found)> TryAsync(string name)
    {
        var failed = new List<Attempt>();

        // No other server will do, and one that refuses the token must not pass for lost.
        var own = plan with
        {
            IsStatusEnough = true,
            Endpoints = [.. plan.Endpoints.Where(endpoint => endpoint.NodeName == name)],
            IsOneNode = true,
        };
        var reached = await Reach.TryAsync(own, failed, stop);
        if (reached is not null && reached.Status.NodeName != name)
        {
            var found =
                $"{reached.Endpoint} calls itself {reached.Name}: the topology file and the address do not agree";
            reached.Dispose();
            return (null, found);
        }

        return (reached, string.Join("; ", failed.Select(attempt => $"{attempt.Endpoint}: {attempt.Found}")));
    }

    /// <exception cref="RefusedException">It does not answer.</exception>
    public async Task<ReachedNode> ConnectAsync(string name, string advice)
    {
        var (reached, found) = await TryAsync(name);
        stop.ThrowIfCancellationRequested();
        return reached ?? throw RefusedException.No($"{found}\n  {advice}");
    }
}
