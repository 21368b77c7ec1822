using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>The calls of the Cluster service that read the record. Each server answers from its own, so they need no master.</summary>
internal sealed class RecordRpcs(StatusFeed feed, ArchiveAccess archive)
{
    public const int CountMax = 1000;

    private const int CountDefault = 100;
    private const int CrashPageBytes = 1 << 20;
    private const int CrashPageCount = 500;

    public async Task<V1.ListIncidentsReply> ListIncidentsAsync(V1.ListIncidentsRequest request, CancellationToken stop)
    {
        var filter = FilterOf(request);
        var count = Math.Min(CountOf(request.Count), request.Job.Length > 0 ? CountDefault : CountMax);
        var status = await feed.ReadAsync().ConfigureAwait(false);
        var (reply, warning) =
            filter.IsOpen == true
                ? (List(null), null)
                : await archive.TryReadAsync(status, ArchiveAccess.OverlapEntries, List, stop).ConfigureAwait(false);
        reply.Warnings.Add(warning is null ? [] : [warning]);
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;

        V1.ListIncidentsReply List(ArchiveReader? reader) =>
            ListIncidents(status, new(status, reader), filter, request.VictimNodeName, count);
    }

    public async Task<V1.Incident> GetIncidentAsync(ulong id, CancellationToken stop)
    {
        var status = await feed.ReadAsync().ConfigureAwait(false);
        var number = (long)Math.Min(id, long.MaxValue);
        var ((reply, reasons), warning) = await archive
            .TryReadAsync(status, LagFor(status, number), Find, stop)
            .ConfigureAwait(false);
        var why = warning ?? string.Join(' ', reasons);
        var problem = $"no incident {id} on this node{(why.Length > 0 ? ". " : "")}{why}";
        return reply ?? throw new RpcException(new(StatusCode.NotFound, problem));

        (V1.Incident?, IEnumerable<string>) Find(ArchiveReader? reader)
        {
            var record = new ClusterRecord(status, reader);
            if (record.ContextOf(number) is not { } context)
            {
                var missing = record.Warnings(0, long.MaxValue);
                return (null, number > status.CommitIndex.Value ? missing.Gaps("incidents") : missing.OfIncidents());
            }

            var names = Names(status, record.ForgottenNames());
            var message = names.Of(context.Incident);
            EvidenceView.WriteContext(status.Book, context, message, names);
            return (message, []);
        }
    }

    /// <summary>How far the archive may lag for an incident's page. A crash group must include the newest evidence.</summary>
    public static long LagFor(NodeStatus status, long id) =>
        status.Book.Incidents.GetValueOrDefault(new(new(id))) switch
        {
            null => ArchiveAccess.OverlapEntries,
            { Attachments: [.., var last] } known when Diagnosis.Of(known).Signature.Length > 0 => status
                .CommitIndex
                .Value - last.Index.Value,
            _ => status.CommitIndex.Value,
        };

    public async Task<V1.ListCrashesReply> ListCrashesAsync(V1.ListCrashesRequest request, CancellationToken stop)
    {
        var status = await feed.ReadAsync().ConfigureAwait(false);
        var since = (long)Math.Min(request.SinceUnixMs, long.MaxValue);
        var (reply, warning) = await archive.ReadAsync(status, List, stop).ConfigureAwait(false);
        reply.Warnings.Add(warning is null ? [] : [warning]);
        return reply;

        V1.ListCrashesReply List(ArchiveReader reader)
        {
            var record = new ClusterRecord(status, reader);
            var page = new V1.ListCrashesReply { Warnings = { record.Warnings(since, long.MaxValue).OfIncidents() } };
            var (names, bytes) = (Names(status, record.ForgottenNames()), 0);
            var signature = reader.SignatureAfter(request.AfterSignature);
            while (signature is not null && bytes < CrashPageBytes && page.Crashes.Count < CrashPageCount)
            {
                if (reader.Group(signature, since, CountMax) is { } group)
                {
                    page.Crashes.Add(Crash(reader.Find(group.Newest[0].Index.Value)!.Incident, group, names));
                    bytes += page.Crashes[^1].CalculateSize();
                }

                signature = reader.SignatureAfter(signature);
            }

            page.More = signature is not null;
            return page;
        }
    }

    public async Task<V1.ListActsReply> ListActsAsync(V1.ListActsRequest request, CancellationToken stop)
    {
        var status = await feed.ReadAsync().ConfigureAwait(false);
        var (before, count) = (BeforeOf(request.Before), CountOf(request.Count));
        var (reply, warning) = await archive
            .TryReadAsync(status, ArchiveAccess.OverlapEntries, List, stop)
            .ConfigureAwait(false);
        reply.Warnings.Add(warning is null ? [] : [warning]);
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;

        V1.ListActsReply List(ArchiveReader? reader)
        {
            var record = new ClusterRecord(status, reader);
            var (page, names) = (record.Audit(before, count), Names(status, record.ForgottenNames()));
            return new()
            {
                Acts = { page.Items.Select(act => ActView.Of(act, names)) },
                More = page.HasMore,
                Warnings = { page.Warnings },
            };
        }
    }

    private static int CountOf(uint wanted) => wanted == 0 ? CountDefault : (int)Math.Min(wanted, CountMax);

    private static long BeforeOf(ulong given) => given is 0 or > long.MaxValue ? long.MaxValue : (long)given;

    private static StatusView Names(NodeStatus status, Dictionary<NodeId, string> forgotten)
    {
        var site = status.Nodes;
        return new(node => forgotten.GetValueOrDefault(node) ?? site.NameOf(node), "");
    }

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
                Kinds = [.. request.Kinds.Select(EventsService.AnyKind).Distinct()],
                Signature = request.Signature,
                Job = request.Job,
                Period = (
                    request.HasSinceUnixMs ? (long)Math.Min(request.SinceUnixMs, long.MaxValue) : null,
                    request.HasUntilUnixMs ? (long)Math.Min(request.UntilUnixMs, long.MaxValue) : null
                ),
            };
    }

    private static V1.ListIncidentsReply ListIncidents(
        NodeStatus status,
        ClusterRecord record,
        IncidentFilter filter,
        string hosts,
        int count
    )
    {
        var forgotten = record.ForgottenNames();
        if (hosts.Length > 0)
        {
            var all = Enumerable.Range(0, status.Book.Agents.NextId.Value).Select(static id => new NodeId(id));
            filter = filter with { Nodes = all.Where(status.Nodes.Matcher(hosts, forgotten)).ToHashSet() };
        }

        var (page, names) = (record.Incidents(filter, count), Names(status, forgotten));
        var reply = new V1.ListIncidentsReply { More = page.HasMore, Warnings = { page.Warnings } };
        if (filter.Period is not (null, null))
        {
            reply.UndatedCount = (uint)record.Select(filter with { Period = default, IsUndated = true }).Count();
        }

        reply.Incidents.Add(page.Items.Select(names.Of));
        if (filter.Job.Length > 0)
        {
            reply.PartlyListedCount = (uint)record.Select(filter with { IsJobOmitted = true }).Count();
            var (current, listed) = (new RepeatSuspects(status.Book), ClusterRecord.SuspectsAmong(page.Items));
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
            KnownIssue = diagnosis.Note,
            Group = EvidenceView.Of(group, names),
        };
        if (newest.OpenedUnixMs is { } opened)
        {
            crash.LastUnixMs = (ulong)opened;
        }

        return crash;
    }
}
