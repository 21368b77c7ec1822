using ClusterRas.Protocol;
using Tmds.DBus.Protocol;

namespace ClusterRas.Local.Sources.Logind;

internal static class LogindRegistration
{
    /// <summary>The shutdowns that logind announces, if enabled.</summary>
    public static IServiceCollection AddLogind(this IServiceCollection services, LocalOptions options) =>
        options.Sources.Contains(HostSource.Logind) && options.HostEvents.Contains(EventKind.KernelReboot)
            ? services.AddWorker(LogindSource.Feature, RunAsync)
            : services;

    private static Task RunAsync(IServiceProvider provider, CancellationToken stop) =>
        new LogindSource(
            DBusAddress.System ?? "",
            provider.GetRequiredService<ILocalNode>(),
            provider.GetRequiredService<IHostReporter>(),
            provider.GetRequiredService<ShutdownWait>(),
            provider.GetRequiredService<FeatureSupervisor>(),
            provider.Logger("source")
        ).RunAsync(stop);
}
