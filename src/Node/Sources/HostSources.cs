using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Node.Sources.Kmsg;
using ClusterRas.Node.Sources.Logind;
using ClusterRas.Protocol;
using Tmds.DBus.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>Runs the enabled logind and kernel log sources and passes their reports to the core.</summary>
internal sealed class HostSources(NodeOptions options, CurrentMap map, StatusFeed feed, WordDesk reports, ILogger log)
    : IHostReporter
{
    /// <summary>Runs until cancelled. Each source logs its own failures and retries.</summary>
    public Task RunAsync(CancellationToken stop)
    {
        List<Task> running = [];
        if (options.Sources.Contains(HostSource.Logind) && options.HostEvents.Contains(EventKind.KernelReboot))
        {
            var source = new LogindSource(DBusAddress.System ?? "", RebootWindowMs, this, log);
            running.Add(Task.Run(() => source.RunAsync(stop), CancellationToken.None));
        }

        if (options.Sources.Contains(HostSource.Kmsg))
        {
            var cursor = new KmsgCursor(Path.Combine(options.DataFolder, "kmsg-cursor.json"), options.Boot, log);
            var source = new KmsgSource(() => new KmsgDevice(options.KmsgPath), options.HostEvents, cursor, this, log);
            running.Add(source.RunAsync(stop));
        }

        return Task.WhenAll(running);
    }

    /// <inheritdoc />
    public async Task<ReportDoor> OriginAsync(ReportDoor source, CancellationToken stop) =>
        source.AtLevel((await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false)).Book.FeatureLevel);

    /// <inheritdoc />
    public async Task<bool> ReportAsync(HostReport report, CancellationToken stop)
    {
        var ending = await reports
            .SayAsync(
                report.Kind,
                report.Origin,
                options.Node.Id,
                eid: null,
                cna: null,
                report.WindowMs,
                report.Nonce,
                DetailView.Text(report.Text),
                stop,
                new Instant(report.RaisedAtNs)
            )
            .ConfigureAwait(false);
        return ending.Answer is { IsLate: false };
    }

    private int RebootWindowMs()
    {
        var topology = map.Topology;
        return topology.TimeoutsOf(topology.FindNode(options.Node.Name) ?? options.Node).KernelRebootMs
            ?? BlockingTimeouts.MsDefault;
    }
}
