using ClusterRas.Evidence.Conditions;

namespace ClusterRas.Local.Conditions;

internal static class FaultSourceRegistration
{
    /// <summary>Checks, process crashes and the tracker. That runs even without a source, to clear what a removed one has left.</summary>
    public static IServiceCollection AddFaultSources(this IServiceCollection services, LocalOptions options)
    {
        var (checks, processes) = options.Conditions;
        services
            .AddSingleton(provider => new ConditionTracker(
                new ConditionPolicies(options.KernelLogs.Rules, checks),
                Path.Combine(options.DataFolder, "conditions.json"),
                options.Boot,
                provider.Logger("source")
            ))
            .AddWorker(
                "condition tracker",
                (provider, stop) => Tracker(provider).RunAsync(provider.GetRequiredService<IConditionSink>(), stop)
            );
        foreach (var check in checks)
        {
            services.AddWorker(
                "check runner",
                (provider, stop) => new CheckRunner(check, Tracker(provider)).RunAsync(stop)
            );
        }

        return processes.IsEmpty
            ? services
            : services.AddWorker(
                "core dump source",
                (provider, stop) =>
                    new CoreDumpSource(processes, Tracker(provider), provider.Logger("source")).RunAsync(stop)
            );
    }

    private static ConditionTracker Tracker(IServiceProvider provider) =>
        provider.GetRequiredService<ConditionTracker>();
}
