using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Node.Triage;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>The calls of the Cluster service that read the record. Each server answers from its own, so they need no master.</summary>
internal sealed class RecordRpcs(StatusFeed feed, ArchiveAccess archive, SiteRuleNotes siteRules)
{
    public const int CountMax = 1000;

    private const int CountDefault = 100;
    private const int CrashPageBytes = 1 << 20;
    private const int CrashPageCount = 500;

    public async Task<V1.ListIncidentsReply> ListIncidentsAsync(V1.ListIncidentsRequest request, CancellationToken stop)
    {
        var (filter, search) = (FilterOf(request), SearchOf(request.Search));
        var count = Math.Min(CountOf(request.Count), request.Job.Length > 0 ? CountDefault : CountMax);
        var status = await feed.ReadAsync();
        var (reply, warning) =
            filter.IsOpen == true
                ? (List(null), null)
                : await archive.TryReadAsync(status, ArchiveAccess.OverlapEntries, List, stop);
        reply.Warnings.Add(warning is null ? [] : [warning]);
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;

        V1.ListIncidentsReply List(ArchiveReader? reader) =>
            ListIncidents(status, new(status, reader), filter, request.VictimNodeName, search, new(count, Stop: stop));
    }

    public async Task<V1.Incident> GetIncidentAsync(ulong id, CancellationToken stop)
    {
        var status = await feed.ReadAsync();
        var number = (long)Math.Min(id, long.MaxValue);
        var ((context, forgotten, reasons), warning) = await archive.TryReadAsync(
            status,
            LagFor(status, number),
            Find,
            stop
        );
        if (context is null)
        {
            var why = warning ?? string.Join(' ', reasons);
            throw new RpcException(
                new(StatusCode.NotFound, $"this server has no incident {id}{(why.Length > 0 ? ". " : "")}{why}")
            );
        }

        context = await siteRules.SearchAsync(context, stop);
        var names = ClusterRecord.Names(status, forgotten);
        var message = names.Of(context.Incident, status.State.KnownIssues);
        EvidenceView.WriteContext(status, context, message, names);
        return message;

        (IncidentContext?, Dictionary<NodeId, string>, IEnumerable<string>) Find(ArchiveReader? reader)
        {
            var record = new ClusterRecord(status, reader);
            if (record.ContextOf(number) is { } found)
            {
                return (found, record.ForgottenNames(), []);
            }

            var missing = record.Warnings(0, long.MaxValue);
            return (null, [], number > status.CommitIndex.Value ? missing.Gaps("incidents") : missing.OfIncidents());
        }
    }

    /// <summary>How far the archive may lag for an incident's page. A crash group must include the newest evidence.</summary>
    private static long LagFor(NodeStatus status, long id) =>
        status.State.Incidents.GetValueOrDefault(new(new(id))) switch
        {
            null => ArchiveAccess.OverlapEntries,
            { Attachments: [.., var last] } known when Diagnosis.Of(known).Signature.Length > 0 => status
                .CommitIndex
                .Value - last.Index.Value,
            _ => status.CommitIndex.Value,
        };

    public async Task<V1.ListCrashesReply> ListCrashesAsync(V1.ListCrashesRequest request, CancellationToken stop)
    {
        var status = await feed.ReadAsync();
        var since = (long)Math.Min(request.SinceUnixMs, long.MaxValue);
        var newest = new List<Incident>();
        var (reply, warning) = await archive.ReadAsync(status, List, stop);
        var (noted, isComplete) = await siteRules.SearchAsync(newest, stop);
        foreach (var (crash, incident) in reply.Crashes.Zip(noted))
        {
            crash.KnownIssue = status.State.KnownIssues.NoteOf(incident);
            crash.Issue = TriageView.Of(status.State.KnownIssues, incident);
        }

        reply.Warnings.Add(warning is null ? [] : [warning]);
        reply.Warnings.Add(isComplete ? [] : [SiteRuleNotes.Incomplete(status)]);
        return reply;

        V1.ListCrashesReply List(ArchiveReader reader)
        {
            var record = new ClusterRecord(status, reader);
            var page = new V1.ListCrashesReply();
            var (names, bytes) = (record.Names(), 0);
            var signature = reader.SignatureAfter(request.AfterSignature);
            while (signature is not null && bytes < CrashPageBytes && page.Crashes.Count < CrashPageCount)
            {
                if (
                    reader.Group(signature, since, CountMax) is { } group
                    && group.Newest.Select(id => record.Find(id.Index.Value)).OfType<Incident>().FirstOrDefault()
                        is { } last
                )
                {
                    newest.Add(last);
                    page.Crashes.Add(Crash(newest[^1], group, names));
                    bytes += page.Crashes[^1].CalculateSize();
                }

                signature = reader.SignatureAfter(signature);
            }

            page.Warnings.Add(record.Warnings(since, long.MaxValue).OfIncidents());
            page.More = signature is not null;
            return page;
        }
    }

    public async Task<V1.ListActsReply> ListAuditEntriesAsync(V1.ListActsRequest request, CancellationToken stop)
    {
        var status = await feed.ReadAsync();
        var (before, count, search) = (BeforeOf(request.Before), CountOf(request.Count), SearchOf(request.Search));
        var since = (long)Math.Min(request.SinceUnixMs, long.MaxValue);
        var (reply, warning) = await archive.TryReadAsync(status, ArchiveAccess.OverlapEntries, List, stop);
        reply.Warnings.Add(warning is null ? [] : [warning]);
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;

        V1.ListActsReply List(ArchiveReader? reader)
        {
            var record = new ClusterRecord(status, reader);
            var names = record.Names();
            var (rows, matcher) = (
                new AuditRows(names, record.FindAuditEntry, record.Find),
                new RecordSearch(search, status, names)
            );
            var page = record.Audit(before, new(count, search.IsEmpty && since == 0 ? null : Matches, stop), since);
            return new()
            {
                Acts = { page.Items.Select(rows.Of) },
                More = page.NextBefore > 0,
                NextBefore = (ulong)page.NextBefore,
                Warnings = { page.Warnings },
            };

            // An older entry does not end the scan, because a master's clock may have been wrong for a while.
            bool Matches(Entry entry) =>
                (since == 0 || TimeOf(entry) >= since) && (search.IsEmpty || matcher.Matches(entry, rows));

            long? TimeOf(Entry entry) =>
                AuditView.Of(entry, names) is { HasSaidUnixMs: true } shown ? (long)shown.SaidUnixMs : entry.UnixMs;
        }
    }

    private static Search SearchOf(string text)
    {
        try
        {
            return Search.Parse(text);
        }
        catch (FormatException error)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, error.Message));
        }
    }

    private static int CountOf(uint wanted) => wanted == 0 ? CountDefault : (int)Math.Min(wanted, CountMax);

    private static long BeforeOf(ulong given) => given is 0 or > long.MaxValue ? long.MaxValue : (long)given;

    private static IncidentFilter FilterOf(V1.ListIncidentsRequest request)
    {
        var refusal =
            request.HasUntilUnixMs && request.SinceUnixMs > request.UntilUnixMs
                ? "since_unix_ms is later than until_unix_ms"
                : SignatureFilter.Refusal(request.Signature);
        return refusal is not null
            ? throw new RpcException(new(StatusCode.InvalidArgument, refusal))
            : new()
            {
                Before = BeforeOf(request.Before),
                IsOpen = request.HasState ? request.State == V1.IncidentState.Open : null,
                IsOngoing = request.HasOngoing ? request.Ongoing : null,
                Kinds =
                [
                    .. request
                        .Kinds.Select(static kind =>
                            kind == V1.EventKind.Scheduler ? EventKind.Scheduler : EventsService.AnyKind(kind)
                        )
                        .Distinct(),
                ],
                Signature = request.Signature,
                Job = request.Job,
                Period = (
                    request.HasSinceUnixMs ? (long)Math.Min(request.SinceUnixMs, long.MaxValue) : null,
                    request.HasUntilUnixMs ? (long)Math.Min(request.UntilUnixMs, long.MaxValue) : null
                ),
            };
    }

    private V1.ListIncidentsReply ListIncidents(
        NodeStatus status,
        ClusterRecord record,
        IncidentFilter filter,
        string hosts,
        Search search,
        RecordScan<Incident> scan
    )
    {
        var forgotten = record.ForgottenNames();
        if (hosts.Length > 0)
        {
            var all = Enumerable.Range(0, status.State.Agents.NextId.Value).Select(static id => new NodeId(id));
            filter = filter with { Nodes = all.Where(status.Nodes.Matcher(hosts, forgotten)).ToHashSet() };
        }

        var names = ClusterRecord.Names(status, forgotten);
        if (!search.IsEmpty)
        {
            var matcher = new RecordSearch(search, status, names);
            scan = scan with { Matches = one => matcher.Matches(siteRules.BySignature(one)) };
        }

        var page = record.Incidents(filter, scan);
        var reply = new V1.ListIncidentsReply
        {
            More = page.NextBefore > 0,
            NextBefore = (ulong)page.NextBefore,
            Warnings = { page.Warnings },
        };
        if (filter.Period is not (null, null))
        {
            reply.UndatedCount = (uint)record.Select(filter with { Period = default, IsUndated = true }).Count();
        }

        reply.Incidents.Add(page.Items.Select(one => names.Of(siteRules.BySignature(one), status.State.KnownIssues)));
        if (filter.Job.Length > 0)
        {
            reply.PartlyListedCount = (uint)record.Select(filter with { IsJobOmitted = true }).Count();
            var (current, listed) = (new RepeatSuspects(status.State), ClusterRecord.SuspectsAmong(page.Items));
            foreach (var (message, incident) in reply.Incidents.Zip(page.Items))
            {
                message.Workloads = WorkloadView.Of(incident, current.Of(incident) ?? listed.Of(incident));
            }
        }

        return reply;
    }

    private static V1.Crash Crash(Incident newest, CrashGroup group, StatusView names)
    {
        var diagnosis = Diagnosis.Of(newest);
        var crash = new V1.Crash
        {
            Signature = diagnosis.Signature,
            Cause = diagnosis.Cause,
            Group = EvidenceView.Of(group, names),
        };
        if (newest.OpenedUnixMs is { } opened)
        {
            crash.LastUnixMs = (ulong)opened;
        }

        return crash;
    }
}
