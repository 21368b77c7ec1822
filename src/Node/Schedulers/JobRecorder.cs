using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Schedulers;

/// <summary>Records the jobs or pods on a node that has a critical condition, or has failed and is not to be marked.</summary>
/// <remarks>It only reads from the scheduler.</remarks>
internal sealed class JobRecorder(IWorkloads workloads, IEvidenceSink sink)
{
    // A later list would be of other jobs than those that the fault met.
    private const long ListWithinMs = 2 * TimeSpan.MillisecondsPerMinute;

    // A partition can silence thousands of nodes, and the log must keep room for panics.
    private const int WritesAtOnce = 16;

    /// <summary>The incidents that need a list now.</summary>
    /// <param name="marked">The failures whose jobs are listed with their mark.</param>
    /// <param name="names">The scheduler's names of the nodes; null: they are not known yet.</param>
    public static List<Incident> Due(
        NodeStatus status,
        IReadOnlyCollection<FailureKind> marked,
        IReadOnlyDictionary<string, string>? names,
        long nowUnixMs
    )
    {
        var (state, oldest) = (status.State, nowUnixMs - ListWithinMs);
        if (!status.IsReady)
        {
            return [];
        }

        var faults =
            from record in state.Conditions.Active
            where record.SinceUnixMs > oldest
            where record.Condition is { Severity: ConditionSeverity.Critical, Type: not Condition.Quarantine }
            select state.Incidents[record.Incident];
        var failures =
            from incident in state.Open.Keys.Select(state.OpenFatal).OfType<Incident>()
            where incident.OpenedUnixMs > oldest && !incident.IsDrill && Casualties.Of(incident) is null
            where
                SchedulerView.KindOf(incident) is { } kind
                && (!marked.Contains(kind) || incident.Hold.State != HoldState.None)
            select incident;
        return
        [
            .. faults
                .Concat(failures)
                .Where(incident => Casualties.OnNodeOf(incident) is null)
                .Where(incident => names?.ContainsKey(status.Nodes.NameOf(incident.Victim)) != false),
        ];
    }

    /// <summary>Attaches each incident's list, or why there is none. All share one call to the scheduler.</summary>
    /// <returns>False: some are still due.</returns>
    public async Task<bool> RecordAsync(
        NodeStatus status,
        IReadOnlyList<Incident> due,
        IReadOnlyDictionary<string, string>? names,
        CancellationToken stop
    )
    {
        var now = ClusterTime.UnixMs;
        var (byNode, problem) = await ListAsync();
        var isComplete = byNode is not null;
        foreach (var batch in due.Where(one => byNode is not null || !HasNote(one)).Chunk(WritesAtOnce))
        {
            var writes = batch.Select(incident => sink.AttachAsync(incident.Id, AttachmentOf(incident), null, stop));
            isComplete &= (await Task.WhenAll(writes)).All(static refusal => refusal is null);
        }

        return isComplete;

        async Task<(ILookup<string, Tenant>?, string)> ListAsync()
        {
            try
            {
                return names is null
                    ? (null, "the scheduler has not listed its nodes")
                    : (await workloads.ListAsync(due.Select(NameOf).ToHashSet(), stop), "");
            }
            catch (SchedulerException error)
            {
                return (null, error.Message);
            }
        }

        string NameOf(Incident incident) => names![status.Nodes.NameOf(incident.Victim)];

        Attachment AttachmentOf(Incident incident) =>
            byNode is null
                ? Note($"{CasualtyFinder.Unknown}: {problem}", now) with
                {
                    State = AttachmentStates.Failed,
                }
                : ListOf(byNode[NameOf(incident)], now);
    }

    private static bool HasNote(Incident incident) =>
        incident.Attachments.Any(static record => record.Attachment.Type == AttachmentTypes.Jobs);

    // Jobs that are ending count too: the fault may just have ended them.
    private static Attachment ListOf(IEnumerable<Tenant> tenants, long unixMs)
    {
        var jobs = Casualties.Of(
            [.. tenants.OrderBy(static one => one.BelongsToNode).Select(static one => one.Workload)],
            newCount: 0
        );
        var summary = jobs.Count switch
        {
            0 => "no job or pod was on the node",
            1 => $"1 {jobs.Listed[0].Kind} was on the node",
            _ => $"{jobs.Count} {jobs.Listed[0].Kind}s were on the node",
        };
        return Note(summary, unixMs) with { OnNode = jobs };
    }

    private static Attachment Note(string summary, long unixMs) =>
        new(AttachmentTypes.Jobs, AttachmentSources.Scheduler, unixMs, summary);
}
