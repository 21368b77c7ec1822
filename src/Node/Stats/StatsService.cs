using System.Globalization;
using ClusterRas.Node.Services;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>Answers from this server's own history, so it needs no master.</summary>
internal sealed class StatsService(StatusFeed feed, HistoryKeeper keeper) : V1.Statistics.StatisticsBase
{
    private const int TopDefault = 10;

    public override Task<V1.StatsReport> GetStats(V1.GetStatsRequest request, ServerCallContext context) =>
        GetAsync(request, context.CancellationToken);

    public override async Task GetHistory(
        V1.GetHistoryRequest request,
        IServerStreamWriter<V1.HistoryPart> responseStream,
        ServerCallContext context
    )
    {
        var stop = context.CancellationToken;
        var status = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        var (summary, rows) = await keeper.UseAsync(Read, stop).ConfigureAwait(false);
        summary.Problem = keeper.Problem ?? "";
        await responseStream.WriteAsync(new() { Summary = summary }, stop).ConfigureAwait(false);
        foreach (var part in rows is null ? [] : HistoryWire.Parts(rows))
        {
            await responseStream.WriteAsync(part, stop).ConfigureAwait(false);
        }

        (V1.HistorySummary, Storage.History.HistoryRows?) Read(SiteHistory all)
        {
            var followsMaster = status.Master is not null && (ulong)status.Term.Value == request.Term;
            var isCurrent = followsMaster && all.Extent.Index >= request.LogIndex && !keeper.IsAheadOfLog;
            return request.Term == 0 || isCurrent
                ? (HistoryWire.Summary(all, request.LogIndex), request.SummaryOnly ? null : all.ToRows())
                : throw new RpcException(new(StatusCode.FailedPrecondition, "this server's history is not current"));
        }
    }

    /// <exception cref="RpcException">The request is invalid, or names an unknown node.</exception>
    public async Task<V1.StatsReport> GetAsync(V1.GetStatsRequest request, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        var (site, now) = (status.Nodes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        var until = request.HasUntilUnixMs ? Math.Min(request.UntilUnixMs, now) : now;
        var since = request.HasSinceUnixMs ? request.SinceUnixMs : until - (30 * Tally.DayMs);
        var invalid =
            until < 0 ? "until must not be before 1970"
            : since >= until ? "since must be in the past, and before until"
            : request.Top is < 0 or > Wire.StatsTables.TopMax ? $"top must be 1 to {Wire.StatsTables.TopMax}"
            : null;
        if (invalid is not null)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, invalid));
        }

        var includes = request.Hosts.Length > 0 ? site.Matcher(request.Hosts) : static _ => true;
        var top = request.Top > 0 ? request.Top : TopDefault;
        var (report, extent, recoveries) = await keeper
            .UseAsync(
                all =>
                    (
                        StatsBuilder.Build(all, since, until, top, includes, site.NameOf),
                        all.Extent,
                        keeper.Recoveries.ToList()
                    ),
                stop
            )
            .ConfigureAwait(false);
        report.Server = site.NameOf(status.Node);
        foreach (
            var row in report.Signatures.Where(row => !status.Book.Incidents.ContainsKey(new(new(row.LastIncident))))
        )
        {
            row.LastIncident = 0;
        }

        string?[] warnings =
        [
            keeper.Problem,
            status.Master is null ? $"{report.Server} knows no master, so the latest failures may be missing." : null,
            status.IsCatchingUp || keeper.AwaitsCopy
                ? $"{report.Server} is still catching up, so failures may be missing. Ask another server."
                : null,
            extent.GapUntil > report.FromUnixMs && extent.GapFrom < until
                ? $"{report.Server} missed part of the log, so failures from {Time(extent.GapFrom)} to {Time(extent.GapUntil)} may be missing. Ask another server."
                : null,
            .. recoveries
                .Where(lost => lost.Until > report.FromUnixMs && lost.From < until)
                .Select(lost =>
                    $"The cluster was recovered from a backup or a surviving server, so failures from {Time(Math.Max(lost.From, report.FromUnixMs))} to {Time(lost.Until)} may be missing."
                ),
        ];
        report.Warnings.Add(warnings.OfType<string>());
        return report;
    }

    private static string Time(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("u", CultureInfo.InvariantCulture);
}
