using System.Threading.Channels;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Sends the result of each power-off request to the BMC, without delaying the ack.</summary>
internal sealed class BmcReporter(SentryOptions options, ILogger log)
{
    private const int WaitingMax = 16;

    private readonly Channel<(Effect.Release Release, bool Delivered)> results = Channel.CreateBounded<(
        Effect.Release,
        bool
    )>(WaitingMax);

    /// <summary>Never blocks.</summary>
    public void Note(Effect.Release release, ReleaseOutcome outcome)
    {
        if (
            release.Report.Kind == EventKind.PowerOff
            && !results.Writer.TryWrite((release, outcome == ReleaseOutcome.Acked))
        )
        {
            SentryLog.BmcFailed(log, $"{WaitingMax} results are already waiting for ipmitool");
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        (ReportId Report, bool Delivered) last = default;
        await foreach (var (release, delivered) in results.Reader.ReadAllAsync(stop))
        {
            // A repeated ack is news only if it is the first to get through.
            if (
                (release.Report == last.Report && (last.Delivered || !delivered))
                || BmcResult.Arguments(release.Result, delivered) is not { } arguments
            )
            {
                continue;
            }

            last = (release.Report, delivered);
            if (
                await OwnThread.RunAsync(() => HostProgram.Run(options.Under("usr/bin/ipmitool"), arguments), stop) is
                { } error
            )
            {
                SentryLog.BmcFailed(log, error);
            }
        }
    }
}
