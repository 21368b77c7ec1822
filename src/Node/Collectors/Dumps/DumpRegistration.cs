using System.Collections.Immutable;
using System.Text.Json;
using ClusterRas.Evidence;
using ClusterRas.Evidence.DumpAnalysis;
using ClusterRas.Evidence.Dumps;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Local;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Collectors.Dumps;

internal static partial class DumpRegistration
{
    // Whether they exist is not checked, because a mount may hang.
    public static ImmutableArray<DumpStoreOptions> ReadOptions(OptionValues values)
    {
        var stall = TimeSpan.FromSeconds(values.Get(CoreOptions.DumpStallSeconds));
        var keep = values.Get(CoreOptions.DumpKeep);
        return [.. values.Get(CoreOptions.DumpDirs).Distinct().Select(path => new DumpStoreOptions(path, stall, keep))];
    }

    /// <summary>One watcher for each dump directory, so that a hung mount does not hold up the others.</summary>
    public static IServiceCollection AddDumpStores(this IServiceCollection services, NodeOptions options)
    {
        foreach (var store in options.DumpStores)
        {
            services.AddWorker("dump collector", (provider, stop) => Create(store, provider).RunAsync(stop));
        }

        return services;
    }

    private static DumpStore Create(DumpStoreOptions options, IServiceProvider provider)
    {
        var hosts = new HostAddresses();
        var log = provider.Logger("evidence");
        var counters = provider.GetRequiredService<EvidenceCounters>();
        return new DumpStore(
            options,
            provider.GetRequiredService<IEvidenceSink>(),
            provider.GetRequiredService<KernelLogClassifier>(),
            host => hosts.Of(host, MonotonicClock.Now),
            Report,
            TimeProvider.System
        )
        {
            Analyzer = provider.GetRequiredService<DumpAnalyzer>(),
        };

        void Report(DumpEvent kind, string detail)
        {
            Action<ILogger, string> write = kind switch
            {
                DumpEvent.Watching => LogWatching,
                DumpEvent.LowSpace => LogLowSpace,
                DumpEvent.Unmatched => LogUnmatched,
                DumpEvent.Deleted => LogDeleted,
                _ => LogUnavailable,
            };
            write(log, detail);
            counters.Add(AttachmentSources.Kdump, JsonNamingPolicy.SnakeCaseLower.ConvertName(kind.ToString()));
        }
    }

    /// <summary group="Crash dumps">rasd has read a dump directory and follows its changes.</summary>
    [LoggerMessage(Level = LogLevel.Information, EventName = "dump.watching", Message = "Watching {Path} for dumps")]
    private static partial void LogWatching(ILogger log, string path);

    /// <summary group="Crash dumps">A dump directory or file cannot be read or deleted, or its file system does not
    /// answer. rasd keeps trying.</summary>
    /// <remarks>Check the mount, its server, and that root is not squashed.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "dump.unavailable", Message = "Dump directory {Detail}")]
    private static partial void LogUnavailable(ILogger log, string detail);

    /// <summary group="Crash dumps">A dump directory has less free space than 1 GiB or twice its largest
    /// dump.</summary>
    /// <remarks>Remove old dumps, or set dump_keep.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "dump.low_space",
        Message = "The next dump may not fit: {Detail}"
    )]
    private static partial void LogLowSpace(ILogger log, string detail);

    /// <summary group="Crash dumps">A recent dump belongs to no known node or incident.</summary>
    /// <remarks>Let each node dump into a subdirectory with its node name, and check the file server's clock.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "dump.unmatched", Message = "Cannot attach {Detail}")]
    private static partial void LogUnmatched(ILogger log, string detail);

    /// <summary group="Crash dumps">rasd deleted an old vmcore, as dump_keep asks. Its kernel log stays.</summary>
    [LoggerMessage(Level = LogLevel.Information, EventName = "dump.deleted", Message = "Deleted the old dump {Path}")]
    private static partial void LogDeleted(ILogger log, string path);
}
