using System.Collections.Concurrent;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Lists the jobs or pods of failed nodes and tells them why. Nodes that fail together share the calls. Thread-safe.</summary>
/// <remarks>A mark waits for this only briefly, and never fails because of it.</remarks>
public sealed class CasualtyFinder
{
    public const string Unknown = "its jobs or pods are unknown";

    private const string MarkedEarlier = "it was marked before they were recorded, as when the master fails";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RememberedFor = TimeSpan.FromHours(1);

    private readonly TimeProvider time;
    private readonly SharedCall<string, ILookup<string, Tenant>> listing;
    private readonly SharedCall<IEnumerable<(Step, Tenant)>, bool> telling;

    // A job on many failed nodes is told and counted once.
    private readonly ConcurrentDictionary<string, (ulong Incident, long At)> firstLosses = [];

    // A mark is repeated if it could not be recorded, and its jobs are gone by then.
    private readonly ConcurrentDictionary<ulong, (Casualties Lost, long At)> unrecorded = [];

    // Which workload was running is usually known only after the mark, when the scheduler no longer has it.
    private readonly ConcurrentDictionary<ulong, (Workload[] Workloads, long At)> unlisted = [];

    public CasualtyFinder(IWorkloads workloads, TimeProvider time)
    {
        this.time = time;
        listing = new(
            (nodes, stop) =>
            {
                Expire(firstLosses);
                Expire(unrecorded);
                return workloads.ListAsync(nodes.ToHashSet(), stop);
            }
        );
        telling = new(
            async (lists, stop) =>
            {
                await workloads.TellAsync([.. lists.SelectMany(static list => list)], stop).ConfigureAwait(false);
                return true;
            }
        );
    }

    /// <summary>Starts the list at once, before a mark of this or another node ends any job.</summary>
    public Survey Begin(Step mark, CancellationToken stop) =>
        new(listing.JoinAsync(mark.Name, stop), time.GetTimestamp());

    /// <summary>For a mark that is still due.</summary>
    /// <param name="isMarked">The scheduler has the mark already, which may have ended jobs.</param>
    /// <returns>Null: they are unknown. The problem is empty, or continues the sentence that says what was done.</returns>
    public async Task<(Casualties? Lost, string Problem)> FinishAsync(
        Survey survey,
        Step mark,
        bool tells,
        bool isMarked,
        CancellationToken stop
    )
    {
        var lost = unrecorded.GetValueOrDefault(mark.Incident).Lost;
        var failure = Unknown;
        try
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (Patience - time.GetElapsedTime(survey.At)).Ticks));
            var byNode = await survey.Tenants.WaitAsync(left, time, stop).ConfigureAwait(false);
            var tenants = byNode[mark.Name]
                .Where(static one => !one.IsEnding)
                .OrderBy(static one => one.BelongsToNode)
                .ToList();
            var fresh = tenants.FindAll(one => !one.BelongsToNode && IsFirstLoss(one, mark.Incident));
            var isLate = isMarked && lost is null;
            if (isLate && tenants.Count == 0)
            {
                return (null, $"; {Unknown}: {MarkedEarlier}");
            }

            if (lost is null || tenants.Count > lost.Count)
            {
                lost = Casualties.Of([.. tenants.Select(static one => one.Workload)], fresh.Count);
                unrecorded[mark.Incident] = (lost, time.GetTimestamp());
                var others = tenants
                    .Skip(lost.Listed.Count)
                    .Concat(byNode[mark.Name].Where(static one => one.IsEnding));
                if (others.Select(static one => one.Workload).ToArray() is [_, ..] workloads)
                {
                    unlisted[mark.Incident] = (workloads, time.GetTimestamp());
                }
            }

            failure = "not all jobs may have been told";
            var due = tells ? fresh : [];
            if (due.FindAll(static one => !one.HasUnreadableComment) is [_, ..] told)
            {
                await telling
                    .JoinAsync(told.Select(one => (mark, one)), stop)
                    .WaitAsync(Patience, time, stop)
                    .ConfigureAwait(false);
            }

            var gaps = isLate ? $"; some of {Unknown}: {MarkedEarlier}" : "";
            return (lost, gaps + NoteOn(due.FindAll(static one => one.HasUnreadableComment)));
        }
        catch (Exception error) when (!stop.IsCancellationRequested && error is not OutOfMemoryException)
        {
            var reason = error is TimeoutException ? $"no answer within {Patience.TotalSeconds} s" : error.Message;
            return (lost, $"; {failure}: {reason}");
        }
    }

    /// <summary>The incident has its list.</summary>
    public void Forget(ulong incident) => unrecorded.TryRemove(incident, out _);

    /// <summary>Offers each incident the workloads that its list leaves out, until it knows which one was running.</summary>
    public async Task NameRunningAsync(IClusterState cluster, CancellationToken stop)
    {
        Expire(unlisted);
        await Task.WhenAll(unlisted.Select(OfferAsync)).ConfigureAwait(false);

        async Task OfferAsync(KeyValuePair<ulong, (Workload[] Workloads, long At)> entry)
        {
            if (await cluster.NameRunningAsync(entry.Key, entry.Value.Workloads, stop).ConfigureAwait(false))
            {
                unlisted.TryRemove(entry);
            }
        }
    }

    private static string NoteOn(List<Tenant> untold) =>
        untold switch
        {
            [] => "",
            [var only] => $"; the AdminComment of {only.Workload.Clipped().Text} is not UTF-8, and was left as it is",
            _ => $"; the AdminComments of {untold.Count} jobs are not UTF-8, and were left as they are",
        };

    private bool IsFirstLoss(Tenant tenant, ulong incident) =>
        tenant.SharedRun is not { } run
        || firstLosses.GetOrAdd(run, (incident, time.GetTimestamp())).Incident == incident;

    private void Expire<TKey, TValue>(ConcurrentDictionary<TKey, (TValue, long At)> entries)
        where TKey : notnull
    {
        foreach (var old in entries.Where(entry => time.GetElapsedTime(entry.Value.At) > RememberedFor))
        {
            entries.TryRemove(old);
        }
    }

    /// <summary>A list that has been asked for, and when.</summary>
    public sealed record Survey(Task<ILookup<string, Tenant>> Tenants, long At);
}
