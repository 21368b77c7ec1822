using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Options;
using ClusterRas.Schedulers;
using Grpc.Core;

namespace ClusterRas.Node.Schedulers;

internal static class SchedulerRegistration
{
    private static readonly TimeSpan CompareEvery = TimeSpan.FromSeconds(10);

    /// <summary>The API on every server; the controller where it is configured.</summary>
    public static IServiceCollection AddScheduler(this IServiceCollection services, NodeOptions options)
    {
        services.AddSingleton<SchedulerService>().AddSingleton<SchedulerRecorder>();
        if (options.Scheduler is not { } scheduler)
        {
            return services.AddWorker("clean-up of the scheduler's states", (provider, stop) =>
                provider.GetRequiredService<SchedulerRecorder>().EndLeftoversAsync(stop)
            );
        }

        services
            .AddSingleton(scheduler)
            .AddSingleton(provider => new SchedulerBoard(options.Node.Name, scheduler, provider.Logger("scheduler")))
            .AddSingleton(_ => new SchedulerAdapters(scheduler.Name))
            .AddSingleton<MasterClusterAccess>()
            .AddSingleton<NodeListFollower>()
            .AddSingleton<SchedulerController>()
            .AddProblemSource(provider => _ => provider.GetRequiredService<SchedulerBoard>().Problems())
            .AddWorker("scheduler controller", (provider, stop) =>
                provider.GetRequiredService<SchedulerController>().ReconcileAsync(stop)
            )
            .AddWorker("recording of the scheduler's states", (provider, stop) =>
                provider
                    .GetRequiredService<SchedulerController>()
                    .RecordStatesAsync(provider.GetRequiredService<SchedulerRecorder>(), stop)
            )
            .AddWorker("comparison of the scheduler options", CompareWithMasterAsync);
        return scheduler.IsDryRun
            ? services
            : services
                .AddWorker("marking of failed nodes", (provider, stop) =>
                    provider.GetRequiredService<SchedulerController>().MarkFailuresAsync(stop)
                )
                .AddWorker("listing of jobs", RecordJobsAsync);
    }

    private static Task RecordJobsAsync(IServiceProvider provider, CancellationToken stop)
    {
        var workloads = provider.GetRequiredService<SchedulerAdapters>().Workloads;
        var recorder = new JobRecorder(workloads, provider.GetRequiredService<IEvidenceSink>());
        return provider.GetRequiredService<SchedulerController>().RecordJobsAsync(recorder, stop);
    }

    // A master without the option does nothing, and cannot know that it should.
    private static async Task CompareWithMasterAsync(IServiceProvider provider, CancellationToken stop)
    {
        var service = provider.GetRequiredService<SchedulerService>();
        var board = provider.GetRequiredService<SchedulerBoard>();
        using var timer = new PeriodicTimer(CompareEvery);
        while (await timer.WaitForNextTickAsync(stop))
        {
            try
            {
                board.NoteMaster(await service.AskMasterAsync(isForwarded: false, stop));
            }
            catch (RpcException)
            {
                // A missing master is a problem of its own.
                board.NoteMaster(null);
            }
        }
    }
}
