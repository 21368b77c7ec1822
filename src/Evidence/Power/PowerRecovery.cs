using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static ClusterRas.Evidence.Power.RecoveryRules;

namespace ClusterRas.Evidence.Power;

/// <summary>The settings of power recovery.</summary>
/// <param name="Delay">How long an incident must be without objections and progress.</param>
/// <param name="CyclesPerHour">The limit for the whole cluster.</param>
public sealed record RecoverySettings(TimeSpan Delay, int CyclesPerHour, bool IsDryRun);

/// <summary>Picks the nodes to power cycle. It runs where the BMCs are, whichever node is master.</summary>
/// <param name="log">Called with each new decision.</param>
public sealed class PowerRecovery(
    IEvidenceSink sink,
    BmcMonitor monitor,
    PowerCycler cycler,
    RecoverySettings settings,
    Action<Incident, string> log
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ResumePause = TimeSpan.FromSeconds(10);

    private readonly Dictionary<IncidentId, Candidate> candidates = [];

    // Nodes whose rasd ended before they fell silent, as in a halt that nothing reported.
    private readonly HashSet<NodeId> stopped = [];
    private volatile string? problem;

    /// <summary>Why a node that is due is not recovered; null: there is none.</summary>
    public string? Problem => problem;

    private static long Now => ClusterTime.UnixMs;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        // One action at a time, beside the loop, so that signs of life are noticed meanwhile.
        var action = Task.CompletedTask;
        while (true)
        {
            var isIdle = action.IsCompleted;
            var view = await sink.ViewAsync(stop);
            Observe(view);
            if (isIdle)
            {
                await action;
                var queued = new Lazy<List<Incident>>(() => QueuedIn(view.State));
                action = candidates
                    .Values.OrderBy(one => one.QuietSince)
                    .Select(one => Consider(view, one, queued, stop))
                    .FirstOrDefault(task => task is not null)
                    ?? action;
            }

            problem = candidates
                .Values.Where(one => one.Obstacle is not null)
                .Select(one => $"{one.Node.Name} (incident {one.Incident.Id}): {one.Obstacle}")
                .FirstOrDefault();
            await Task.Delay(Interval, stop);
        }
    }

    private void Observe(ClusterView view)
    {
        stopped.RemoveWhere(node => view.IsHeard(node) || !monitor.Has(node));
        stopped.UnionWith(monitor.Nodes.Where(node => view.HealthOf(node) == NodeHealth.AgentDown));
        var gone = candidates.Keys.ToHashSet();
        foreach (var incident in HangRules.OpenIncidents(view.State))
        {
            if (
                !incident.Kind.IsFatal()
                || !monitor.Has(incident.Victim)
                || view.Nodes.FindNode(incident.Victim) is not { } node
            )
            {
                continue;
            }

            var one = gone.Remove(incident.Id)
                ? candidates[incident.Id]
                : candidates[incident.Id] = new(node) { Incident = incident, QuietSince = view.At };
            one.Objection = ObjectionToCycle(view, incident, Now);
            if (one.Objection is not null || LastProgress(incident) != LastProgress(one.Incident))
            {
                one.QuietSince = view.At;
            }

            one.Incident = incident;
        }

        gone.ToList().ForEach(id => candidates.Remove(id));
    }

    /// <returns>The action that it started; null: none.</returns>
    private Task? Consider(ClusterView view, Candidate one, Lazy<List<Incident>> queued, CancellationToken stop)
    {
        var incident = one.Incident;
        if (HangRules.Step(incident, Cycle) is { } cycle)
        {
            one.Obstacle = HangRules.Step(incident, Cycled)?.Attachment is { State: AttachmentStates.Failed } failed
                ? failed.Summary
                : null;
            if (!one.IsDone && !IsCycling(incident))
            {
                Note(one, PowerCycler.AlreadyCycled);
            }

            var mayResume = IsCycling(incident) && !one.IsDone && !settings.IsDryRun;
            return mayResume ? Resume(view, one, cycle.Attachment.Collector, stop) : null;
        }

        if (
            one.IsDone
            || HangRules.Step(incident, Spared) is not null
            || (settings.IsDryRun && HangRules.Step(incident, DryRun) is not null)
        )
        {
            one.Obstacle = null;
            return null;
        }

        if (one.Objection is { } objection)
        {
            one.Obstacle = null;
            Note(one, $"not started: {objection}");

            // A node with an objection must not keep its place in the queue. A temporary doubt, such as an election, does not cost it that
            // place.
            return HangRules.Step(incident, Queued) is not null && DoubtOfSilence(view, incident) is null
                ? FollowAsync(one, cycler.SpareAsync(incident, objection, stop))
                : null;
        }

        if (stopped.Contains(incident.Victim) && !HasCrashed(incident))
        {
            return FollowAsync(
                one,
                cycler.SpareAsync(incident, "the node ran without rasd, so it may have been halted on purpose", stop)
            );
        }

        if (view.At - one.QuietSince < settings.Delay)
        {
            return null;
        }

        one.Obstacle = BudgetObjection(queued.Value, incident, settings.CyclesPerHour, Now) is { } budget
            ? Note(one, $"waiting: {budget}")
            : null;
        if (one.Obstacle is not null)
        {
            return null;
        }

        one.QuietSince = view.At;
        return FollowAsync(one, cycler.TryAsync(one.Node, incident, stop));
    }

    /// <summary>Takes over a cycle that has not ended with the power on, unless another server is still at it.</summary>
    private Task? Resume(ClusterView view, Candidate one, NodeId owner, CancellationToken stop)
    {
        if (owner != view.Node && view.IsHeard(owner) && !MayBeLeftOff(one.Incident, Now))
        {
            one.ResumeAt = null;
            return null;
        }

        // The first pause lets a fence agent finish that has outlived its rasd.
        if (view.At < (one.ResumeAt ??= view.At + (ResumePause * Math.Pow(2, Math.Min(one.Resumes, 6)))))
        {
            return null;
        }

        // Only failures lengthen the pause, so that a late "off" is noticed soon.
        (one.ResumeAt, one.Resumes) = (null, one.Resumes + (HangRules.Step(one.Incident, LeftOff) is null ? 0 : 1));
        var failure = HangRules.Step(one.Incident, Unconfirmed) is null
            ? "the power cycle was interrupted, and the power is on"
            : "the power cycle failed, and the power is on";
        return FollowAsync(one, cycler.EnsureOnAsync(one.Node, one.Incident, failure, stop));
    }

    private async Task FollowAsync(Candidate one, Task<(bool IsFinal, string Summary)> action)
    {
        try
        {
            (one.IsDone, var summary) = await action;
            Note(one, summary);
        }
        catch (IOException error)
        {
            one.Obstacle = Note(one, $"not started: {error.Message}");
        }
    }

    private string Note(Candidate one, string decision)
    {
        if (one.Decision != decision)
        {
            log(one.Incident, one.Decision = decision);
        }

        return decision;
    }

    private sealed class Candidate(TopologyNode node)
    {
        public TopologyNode Node => node;
        public required Incident Incident { get; set; }
        public required Instant QuietSince { get; set; }
        public string? Objection { get; set; }
        public string? Obstacle { get; set; }
        public string Decision { get; set; } = "";
        public bool IsDone { get; set; }
        public Instant? ResumeAt { get; set; }
        public int Resumes { get; set; }
    }
}
