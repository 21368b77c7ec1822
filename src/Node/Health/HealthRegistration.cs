using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node;

internal static class HealthRegistration
{
    // While thousands of incidents change, several sources go through all of them, which would delay the acks and the joins.
    private const int IntervalsInStorm = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Collects the problems of every feature for the health judgement, and exchanges them with peers.</summary>
    public static IServiceCollection AddHealth(this IServiceCollection services, NodeOptions options)
    {
        var board = new ProblemBoard(isStarting: true);
        var overload = new OverloadWatch();
        return services
            .AddSingleton(board)
            .AddSingleton(new CoreObserver("overload check", overload.Note))
            .AddSingleton(new CoreObserver("health check", diagnostic => RefreshAfter(diagnostic, board)))
            .AddProblemSource(_ => overload.Problems)
            .AddProblemSource(_ => ClusterProblems.LostLedger)
            .AddProblemSource(_ => ClusterProblems.SpareVoter)
            .AddProblemSource(provider =>
                status => ClusterProblems.Keys(status, provider.GetRequiredService<PanicReportingTracker>().KeyIdsOf)
            )
            .AddEtcdProbe(options)
            .AddDiskSpaceProbe(options)
            .AddWorker("disk handover", DiskHandover.RunAsync)
            .AddWorker("health check", RunAsync);
    }

    /// <summary>A faulty source becomes a problem itself: it must neither stop the daemon nor pass for healthy.</summary>
    internal static List<HealthProblem> Run(ProblemSource source, NodeStatus status)
    {
        try
        {
            return [.. source(status)];
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            var node = status.OwnName();
            return
            [
                HealthProblem.Warning(
                    "check_failed",
                    node,
                    $"a health check on {node} failed, so this list may be incomplete: {error.Message}",
                    "report this as a bug"
                ),
            ];
        }
    }

    /// <summary>A peer's problems count only while it is reachable, and must not appear later than it does.</summary>
    private static void RefreshAfter(DiagnosticEvent diagnostic, ProblemBoard board)
    {
        if (diagnostic is DiagnosticEvent.HealthChanged { Node.IsAgent: false } or DiagnosticEvent.MasterChanged)
        {
            board.Refresh();
        }
    }

    private static async Task RunAsync(IServiceProvider provider, CancellationToken stop)
    {
        var (feed, board) = (provider.GetRequiredService<StatusFeed>(), provider.GetRequiredService<ProblemBoard>());
        var sources = provider.GetServices<ProblemSource>().ToList();
        var (evidence, ticks) = (provider.GetRequiredService<KernelEvidence>(), 0L);
        var cluster = provider.GetRequiredService<CurrentTopology>();
        using var timer = new Timer(_ => Tick(), null, Interval, Interval);
        do
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            if (board.Update(status, sources.SelectMany(source => Run(source, status))))
            {
                feed.Touch();
            }
        } while (await board.WaitForRefreshAsync(stop));

        void Tick()
        {
            var isStorm = evidence.IsAckingStorm(MonotonicClock.Now) || Views.AgentSummary.IsMassOutage(cluster.State);
            if (++ticks % IntervalsInStorm == 0 || !isStorm)
            {
                board.Refresh();
            }
        }
    }
}
