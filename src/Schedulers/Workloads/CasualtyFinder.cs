using System.Collections.Concurrent;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Lists the jobs or pods of failed nodes and tells them why. Nodes that fail together share the calls. Thread-safe.</summary>
/// <remarks>A mark waits for this only briefly, and never fails because of it.</remarks>
internal sealed class CasualtyFinder
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RememberedFor = TimeSpan.FromHours(1);

    private readonly TimeProvider time;
    private readonly SharedCall<string, ILookup<string, Tenant>> listing;
    private readonly SharedCall<IEnumerable<(Step, Tenant)>, bool> telling;

    // A job on many failed nodes is told and counted once.
    private readonly ConcurrentDictionary<string, (ulong Incident, long At)> firstLosses = [];

    // A mark is repeated if it could not be recorded, and its jobs are gone by then.
    private readonly ConcurrentDictionary<ulong, (Casualties Lost, long At)> unrecorded = [];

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
    /// <returns>Null: they are unknown. The problem is empty, or continues the sentence that says what was done.</returns>
    public async Task<(Casualties? Lost, string Problem)> FinishAsync(
        Survey survey,
        Step mark,
        bool tells,
        CancellationToken stop
    )
    {
        var lost = unrecorded.GetValueOrDefault(mark.Incident).Lost;
        var failure = "its jobs or pods are unknown";
        try
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (Patience - time.GetElapsedTime(survey.At)).Ticks));
            var byNode = await survey.Tenants.WaitAsync(left, time, stop).ConfigureAwait(false);
            var tenants = byNode[mark.Name].OrderBy(static one => one.BelongsToNode).ToList();
            var fresh = tenants.FindAll(one => !one.BelongsToNode && IsFirstLoss(one, mark.Incident));
            if (lost is null || tenants.Count >= lost.Count)
            {
                lost = Casualties.Of([.. tenants.Select(static one => one.Workload)], fresh.Count);
                unrecorded[mark.Incident] = (lost, time.GetTimestamp());
            }

            failure = "not all jobs may have been told";
            if (tells && fresh.Count > 0)
            {
                await telling
                    .JoinAsync(fresh.Select(one => (mark, one)), stop)
                    .WaitAsync(Patience, time, stop)
                    .ConfigureAwait(false);
            }

            return (lost, "");
        }
        catch (Exception error) when (!stop.IsCancellationRequested && error is not OutOfMemoryException)
        {
            var reason = error is TimeoutException ? $"no answer within {Patience.TotalSeconds} s" : error.Message;
            return (lost, $"; {failure}: {reason}");
        }
    }

    /// <summary>The incident has its list.</summary>
    public void Forget(ulong incident) => unrecorded.TryRemove(incident, out _);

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
    internal sealed record Survey(Task<ILookup<string, Tenant>> Tenants, long At);
}
