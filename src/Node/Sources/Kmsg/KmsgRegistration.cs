namespace ClusterRas.Node.Sources.Kmsg;

internal static class KmsgRegistration
{
    /// <summary>The OOM kills and memory errors in the kernel log, if enabled.</summary>
    public static IServiceCollection AddKmsg(this IServiceCollection services, NodeOptions options) =>
        options.Sources.Contains(HostSource.Kmsg) ? services.AddWorker(RunAsync) : services;

    private static Task RunAsync(IServiceProvider provider, CancellationToken stop)
    {
        var options = provider.GetRequiredService<NodeOptions>();
        var reporter = provider.GetRequiredService<IHostReporter>();
        var log = provider.Logger("source");
        var cursor = new KmsgCursor(Path.Combine(options.DataFolder, "kmsg-cursor.json"), options.Boot, log);
        return new KmsgSource(
            () => new KmsgDevice(options.KmsgPath),
            options.HostEvents,
            cursor,
            reporter,
            log
        ).RunAsync(stop);
    }
}
