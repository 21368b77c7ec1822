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
    private readonly SharedCall<bool, IReadOnlySet<string>> listingRuns;

    // A job on many failed nodes is notified and counted once.
    private readonly ConcurrentDictionary<string, (ulong Incident, long At)> firstLosses = [];

    // A mark is repeated if it could not be recorded, and its jobs are gone by then.
    private readonly ConcurrentDictionary<ulong, (Finding Found, long At)> unrecorded = [];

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
        listingRuns = new((_, stop) => workloads.ListRunsAsync(stop));
        telling = new(
            async (lists, stop) =>
            {
                await workloads.TellAsync([.. lists.SelectMany(static list => list)], stop);
                return true;
            }
        );
    }

    /// <summary>Starts the list at once, before a mark of this or another node ends any job.</summary>
    public Survey Begin(Step mark, CancellationToken stop) =>
        new(listing.JoinAsync(mark.Name, stop), time.GetTimestamp());

    /// <summary>Just before a mark that is still due: keeps the list, and tells the jobs.</summary>
    /// <param name="isMarked">The scheduler has the mark already, which may have ended jobs.</param>
    /// <returns>Empty, or a note that continues the sentence that says what was done.</returns>
    public async Task<string> PrepareAsync(Survey survey, Step mark, bool tells, bool isMarked, CancellationToken stop)
    {
        var earlier = unrecorded.GetValueOrDefault(mark.Incident).Found;
        var failure = Unknown;
        try
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (Patience - time.GetElapsedTime(survey.At)).Ticks));
            var byNode = await survey.Tenants.WaitAsync(left, time, stop);
            var tenants = byNode[mark.Name]
                .Where(static one => !one.IsEnding)
                .OrderBy(static one => one.BelongsToNode)
                .ToList();
            var isLate = isMarked && earlier is null;
            if (isLate && tenants.Count == 0)
            {
                return $"; {Unknown}: {MarkedEarlier}";
            }

            if (earlier is null || tenants.Count > earlier.Tenants.Count)
            {
                var found = new Finding(tenants, [.. byNode[mark.Name].Where(static one => one.IsEnding)], isLate);
                unrecorded[mark.Incident] = (found, time.GetTimestamp());
            }

            failure = "not all jobs may have been told";
            var fresh = tenants.FindAll(one => IsFirstLoss(one, mark.Incident));
            var due = tells ? fresh : [];
            if (due.FindAll(static one => one.CommentObstacle is null) is [_, ..] reported)
            {
                await telling.JoinAsync(reported.Select(one => (mark, one)), stop).WaitAsync(Patience, time, stop);
            }

            var unreported = due.Where(static one => one.CommentObstacle is not null)
                .GroupBy(static one => one.CommentObstacle)
                .Select(static same => NoteOnUnreported([.. same]));
            return (isLate ? $"; some of {Unknown}: {MarkedEarlier}" : "") + string.Concat(unreported);
        }
        catch (Exception error) when (!stop.IsCancellationRequested && error is not OutOfMemoryException)
        {
            return $"; {failure}: {ReasonOf(error)}";
        }
    }

    /// <summary>After the mark: what it has ended. A job that was submitted with --no-kill runs on with its other nodes.</summary>
    /// <returns>Null: they are unknown. The note is like that of <see cref="PrepareAsync"/>.</returns>
    public async Task<(Casualties? Lost, string Note)> CountAsync(ulong incident, CancellationToken stop)
    {
        if (unrecorded.GetValueOrDefault(incident).Found is not { } found)
        {
            return (null, "");
        }

        var (survivors, note) = await FindSurvivorsAsync(found.Tenants, stop);
        foreach (var survivor in survivors)
        {
            // It may still be lost with another node.
            firstLosses.TryRemove(survivor.SharedRun!, out _);
        }

        var ended = found.Tenants.Except(survivors).ToList();
        var lost = Casualties.Of(
            [.. ended.Select(static one => one.Workload)],
            ended.Count(one => IsFirstLoss(one, incident))
        );
        Tenant[] others = [.. ended.Skip(lost.Listed.Count), .. survivors, .. found.Ending];
        if (others.Length > 0 || (!found.IsPartial && lost.OnlyJobWithoutSluid() is not null))
        {
            unlisted[incident] = ([.. others.Select(static one => one.Workload)], time.GetTimestamp());
        }

        return (lost, note);
    }

    /// <summary>The incident has its list.</summary>
    public void Forget(ulong incident) => unrecorded.TryRemove(incident, out _);

    /// <summary>Offers each incident the workloads that its list leaves out, until it knows which one was running.</summary>
    public async Task NameRunningAsync(IClusterAccess cluster, CancellationToken stop)
    {
        Expire(unlisted);
        await Task.WhenAll(unlisted.Select(OfferAsync));

        async Task OfferAsync(KeyValuePair<ulong, (Workload[] Workloads, long At)> entry)
        {
            if (await cluster.NameRunningAsync(entry.Key, entry.Value.Workloads, stop))
            {
                unlisted.TryRemove(entry);
            }
        }
    }

    private static string NoteOnUnreported(List<Tenant> unreported) =>
        unreported is [var only]
            ? $"; the AdminComment of {only.Workload.Clipped().Text} is {only.CommentObstacle}, and was left as it is"
            : $"; the AdminComments of {unreported.Count} jobs are {unreported[0].CommentObstacle}, and were left as they are";

    private static string ReasonOf(Exception error) =>
        error is TimeoutException ? $"no answer within {Patience.TotalSeconds} s" : error.Message;

    private async Task<(List<Tenant> Survivors, string Note)> FindSurvivorsAsync(
        List<Tenant> tenants,
        CancellationToken stop
    )
    {
        if (tenants.TrueForAll(static one => one.SharedRun is null))
        {
            return ([], "");
        }

        try
        {
            var runs = await listingRuns.JoinAsync(true, stop).WaitAsync(Patience, time, stop);
            var survivors = tenants.FindAll(one => one.SharedRun is { } run && runs.Contains(run));
            var note = survivors switch
            {
                [] => "",
                [var only] => $"; {only.Workload.Clipped().Text} runs on without it",
                _ => $"; {survivors.Count} jobs run on without it",
            };
            return (survivors, note);
        }
        catch (Exception error) when (!stop.IsCancellationRequested && error is not OutOfMemoryException)
        {
            return ([], $"; a job with --no-kill may be counted as lost although it runs on: {ReasonOf(error)}");
        }
    }

    private bool IsFirstLoss(Tenant tenant, ulong incident) =>
        tenant.SharedRun is { } run
            ? firstLosses.GetOrAdd(run, (incident, time.GetTimestamp())).Incident == incident
            : !tenant.BelongsToNode;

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

    /// <summary>What was on a node before its mark.</summary>
    /// <param name="IsPartial">An earlier master's mark may have ended more.</param>
    private sealed record Finding(List<Tenant> Tenants, List<Tenant> Ending, bool IsPartial);
}
