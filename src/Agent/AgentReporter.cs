using System.Collections.Concurrent;
using System.Threading.Channels;
using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Spools the reports of host sources, and delivers them to the servers.</summary>
internal sealed class AgentReporter(
    LocalOptions options,
    CurrentSession session,
    ServerClient servers,
    ReportSpool spool,
    ILogger log
) : IHostReporter
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Channel<bool> wake = Channel.CreateBounded<bool>(1);
    private readonly ConcurrentDictionary<
        (UInt128, ReportOrigin, EventKind, UInt128),
        TaskCompletionSource<bool>
    > waiting = [];

    /// <summary>True also for a report without a window that the servers refuse, which must not be submitted again.</summary>
    public async Task<bool> ReportAsync(HostReport report, CancellationToken stop) =>
        await SubmitAsync(report, stop) is { Acked: true };

    /// <summary>The same with the servers' answer, which is empty if none came in time.</summary>
    /// <returns>Null: they refused a report with a window.</returns>
    public async Task<V1.AgentReportReply?> SubmitAsync(HostReport report, CancellationToken stop)
    {
        var unixMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - AgeMs(report);
        var spooled = new SpooledReport(report, options.Boot.Value, session.Value?.Boot.Counter ?? 0, unixMs);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(
            report.WindowMs is { } window ? TimeSpan.FromMilliseconds(Math.Max(0, window - AgeMs(report))) : Patience
        );
        var done = waiting.GetOrAdd(spooled.Id(), static _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
        try
        {
            spool.Add(spooled);
            if (report.WindowMs is not null)
            {
                // A shutdown does not queue behind the spool.
                return await SendAsync(spooled, isUrgent: true, limit.Token);
            }

            wake.Writer.TryWrite(true);
            return new() { Acked = await done.Task.WaitAsync(limit.Token) };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new();
        }
        finally
        {
            waiting.TryRemove(spooled.Id(), out _);
            wake.Writer.TryWrite(true);
        }
    }

    /// <summary>Empties the spool, one report at a time and reboots first, until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            spool.NoteJoin((await session.WaitAsync(stop)).Boot);
            for (var failures = 0; ; )
            {
                var next = spool
                    .Reports.Where(one => one.Report.WindowMs is null || !waiting.ContainsKey(one.Id()))
                    .OrderBy(static one => !one.Report.Kind.IsFatal())
                    .FirstOrDefault();
                if (next is null)
                {
                    await wake.Reader.ReadAsync(stop);
                }
                else if (await SendAsync(next, isUrgent: false, stop) is { Recorded: false })
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(RetryDelay.Ms(failures++, 1000, 30_000)), stop);
                }
                else
                {
                    failures = 0;
                }
            }
        }
        finally
        {
            await spool.File.FlushAsync();
        }
    }

    private static long AgeMs(HostReport report) => Math.Max(0, ServerContact.NowMs - (report.RaisedAtNs / 1_000_000));

    /// <returns>Null: it was refused.</returns>
    private async Task<V1.AgentReportReply?> SendAsync(SpooledReport spooled, bool isUrgent, CancellationToken stop)
    {
        V1.AgentReportReply? reply = null;
        try
        {
            reply = await servers.CallAsync(
                (client, call) => client.ReportAsync(RequestOf(spooled), call),
                stop,
                isUrgent,
                isHurried: true
            );
        }
        catch (RpcException refusal)
        {
            log.AgentReportDropped(spooled.Report.Kind, refusal.Status.Detail);
        }

        if (reply is not { Recorded: false })
        {
            spool.Remove(spooled);
            waiting.GetValueOrDefault(spooled.Id())?.TrySetResult(true);
        }

        return reply;
    }

    private V1.AgentReportRequest RequestOf(SpooledReport spooled)
    {
        var (report, isOfThisBoot) = (spooled.Report, spooled.Boot == options.Boot.Value);

        var ageMs = isOfThisBoot
            ? AgeMs(report)
            : Math.Max(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - spooled.UnixMs, 1);
        var request = new V1.AgentReportRequest
        {
            Kind = (V1.EventKind)report.Kind,
            Origin = (V1.ReportDoor)report.Origin,
            NonceHigh = (ulong)(report.Nonce >> 64),
            NonceLow = (ulong)report.Nonce,
            Life = AgentHistoryView.WireOf(
                isOfThisBoot ? session.Value!.Boot : new(new(spooled.Boot), spooled.Counter)
            ),
            Text = report.Text,
            AgeMs = (ulong)ageMs,
        };
        if (isOfThisBoot && report.WindowMs is { } window && ageMs < window)
        {
            request.WindowMs = (ulong)window;
        }

        return request;
    }
}
