using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Services;
using ClusterRas.Storage.Archive;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>Answers from this server's own archive, so it needs no master.</summary>
internal sealed class StatsService(
    StatusFeed feed,
    ArchiveWorker worker,
    ArchiveAccess archive,
    Triage.SiteRuleNotes siteRules
) : V1.Statistics.StatisticsBase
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
        var status = await feed.ReadAsync().WaitAsync(stop);
        var index = request.Term == 0 ? status.CommitIndex.Value : request.LogIndex;
        var hasIndex = await worker.SyncAsync(index, stop);
        var followsMaster = status.Master is not null && (ulong)status.Term.Value == request.Term;
        if (request.Term != 0 && !(followsMaster && hasIndex && !worker.IsAheadOfLog))
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, "this server's archive is not current"));
        }

        using var reader = await ReadAsync(() => archive.Open(status));
        using var parts = await ReadAsync(() =>
            (
                request.Rows.Count > 0
                    ? reader.Export(request.Rows)
                    : reader.Export(request.AfterIndex, request.LogIndex)
            ).GetEnumerator()
        );
        while (await ReadAsync(parts.MoveNext))
        {
            worker.NoteDamaged(reader.Damaged);
            parts.Current.Summary?.Problem = worker.Problem ?? "";
            await responseStream.WriteAsync(parts.Current, stop);
            if (request.SummaryOnly)
            {
                return;
            }
        }

        async Task<T> ReadAsync<T>(Func<T> read)
        {
            try
            {
                return await BlockingCall.StartAsync(read);
            }
            catch (Exception error) when (ArchiveWorker.IsFileError(error))
            {
                throw archive.Unavailable(status, error);
            }
        }
    }

    /// <exception cref="RpcException">The request is invalid, or names an unknown node.</exception>
    private async Task<V1.StatsReport> GetAsync(V1.GetStatsRequest request, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var (site, now) = (status.Nodes, ClusterTime.UnixMs);
        var until = request.HasUntilUnixMs ? Math.Min(request.UntilUnixMs, now) : now;
        var since = request.HasSinceUnixMs ? request.SinceUnixMs : until - (30 * Tally.DayMs);
        var invalid =
            until < 0 ? "until must not be before 1970"
            : since >= until ? "since must be in the past, and before until"
            : request.Top is < 0 or > Views.StatsTables.TopMax ? $"top must be 1 to {Views.StatsTables.TopMax}"
            : null;
        if (invalid is not null)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, invalid));
        }

        var includes = request.Hosts.Length > 0 ? site.Matcher(request.Hosts) : static _ => true;
        var by = request.By.Length > 0 ? request.By : OutageReport.ByCause;
        var keys = site
            .LabelCounts.Keys.Select(static label => label.Key)
            .Union([OutageReport.ByCause, OutageReport.ByNode])
            .ToList();
        if (!keys.Contains(by))
        {
            var problem = $"by takes cause, node or the key of a label, and no node has the label {Spelling.Shown(by)}";
            throw new RpcException(new(StatusCode.InvalidArgument, problem + Services.NodeResolver.Guess(by, keys)));
        }

        var top = request.Top > 0 ? request.Top : TopDefault;
        var newest = new List<(V1.SignatureStats Row, Protocol.Incident Incident)>();
        var (report, warning) = await archive.ReadAsync(status, Build, stop);
        var (noted, isComplete) = await siteRules.SearchAsync(newest.Select(static one => one.Incident), stop);
        foreach (var ((row, _), incident) in newest.Zip(noted))
        {
            row.KnownIssue = Protocol.Diagnosis.Of(incident).Note;
            row.KnownIssueState = Views.TriageView.StateOf(null, row.KnownIssue);
        }

        report.Server = site.NameOf(status.Node);
        string?[] warnings =
        [
            warning,
            isComplete ? null : Triage.SiteRuleNotes.Incomplete(status),
            status.Master is null ? $"{report.Server} knows no master, so the latest failures may be missing." : null,
            status.IsCatchingUp && warning is null
                ? $"{report.Server} is still catching up, so failures may be missing. Ask another server."
                : null,
        ];
        report.Warnings.Add(warnings.OfType<string>());
        return report;

        V1.StatsReport Build(ArchiveReader reader)
        {
            var record = new ClusterRecord(status, reader);
            var built = StatsBuilder.Build(
                reader.History,
                since,
                until,
                top,
                includes,
                site.NameOf,
                new(status, reader, by)
            );
            foreach (var row in built.Signatures)
            {
                var last = record.Find(row.LastIncident);
                if (status.State.KnownIssues.BySignature.TryGetValue(row.Signature, out var issue))
                {
                    var state = Views.TriageView.Of(issue, issue.HasRegressed(new(new(row.LastIncident)))).State;
                    (row.KnownIssue, row.KnownIssueLink) = (issue.Details.Note, issue.Details.Link);
                    row.KnownIssueState = Views.EnumNames.Word(state);
                }
                else if (last is not null)
                {
                    newest.Add((row, last));
                }

                row.LastIncident = last is null ? 0 : row.LastIncident;
            }

            built.Warnings.Add(record.Warnings(built.FromUnixMs, until).OfFailures());
            return built;
        }
    }
}
