using ClusterRas.Evidence;
using ClusterRas.Evidence.Dumps;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Pstore;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Collectors.KernelLogs;

/// <summary>Adds this boot's time and kernel, the pstore records and a local dump to the incident that ended the previous boot.</summary>
internal sealed class PreviousBoot(
    LocalOptions options,
    ILocalEvidenceSink sink,
    KernelLogClassifier classifier,
    ILogger log
)
{
    /// <summary>A witness can report late, and a pstore driver can load late.</summary>
    private static readonly int[] RetrySeconds = [0, 2, 10, 50];

    public async Task RunAsync(CancellationToken stop)
    {
        var joined = await sink.WatchViewAsync(stop)
            .FirstOrDefaultAsync(
                status => status.State.NodeBoots.GetValueOrDefault(status.Node)?.Current.Id == options.Boot,
                stop
            );
        if (joined?.State.NodeBoots[joined.Node].Previous is not { } previous)
        {
            return;
        }

        var skipped = new HashSet<string>();
        var pstore = new PstoreCollector(sink, classifier, options.KernelLogs.PstoreDirectories, (path, reason) =>
        {
            if (skipped.Add(path))
            {
                KernelLogEvents.Unreadable(log, path, reason);
            }
        });
        var dumps = new LocalDumpCollector(
            Path.GetFullPath(options.DoctorRoot),
            sink,
            classifier,
            reason => KernelLogEvents.DumpUnreadable(log, reason),
            TimeProvider.System
        );
        foreach (var seconds in RetrySeconds)
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), stop);
            var view = await sink.ViewAsync(stop);
            var state = view.State;
            if (IncidentMatch.OfBoot(state, joined.Node, previous.Id) is not { } incident)
            {
                continue;
            }

            var host = new HostBoot();
            var bootUnixMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - host.UptimeMs;
            var summary = $"Booted Linux {host.Kernel}".TrimEnd();

            // In a container, or with a clock that is behind, the boot would seem to precede the failure.
            var boot = new Attachment(
                AttachmentTypes.Boot,
                AttachmentSources.Host,
                Math.Max(bootUnixMs, incident.OpenedUnixMs ?? 0),
                summary
            );
            await sink.AttachAsync(incident.Id, boot, null, stop);
            if (options.Sources.Contains(HostSource.Kdump))
            {
                await dumps.CollectAsync(view, stop);
            }

            if (
                !options.Sources.Contains(HostSource.Pstore)
                || await pstore.CollectAsync(state, incident, bootUnixMs, stop)
            )
            {
                return;
            }
        }
    }
}
