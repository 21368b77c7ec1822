using System.Diagnostics;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Verification;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.SysRq;

/// <summary>Picks the silent incidents to examine. It runs where the consoles are, whichever node is master.</summary>
/// <param name="delay">How long an incident must be free of objections first.</param>
/// <param name="crashes">False: only collect.</param>
/// <param name="log">Called with each new decision.</param>
public sealed class HangPolicy(
    IEvidenceSink sink,
    ConsolePorts ports,
    KernelLogClassifier classifier,
    TimeSpan delay,
    bool crashes,
    Action<Incident, string> log
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<IncidentId, Candidate> candidates = [];

    /// <summary>Whether to record that a node showed no sign of life, which permits its power cycle.</summary>
    public bool PreparesRecovery { get; init; }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var status = await sink.ViewAsync(stop);
            var open = HangRules.OpenIncidents(status.State).ToList();
            candidates.Keys.Except(open.Select(incident => incident.Id)).ToList().ForEach(id => candidates.Remove(id));
            var started = open.FindAll(incident => HangRules.Step(incident, HangRules.Start) is not null);
            foreach (var incident in open)
            {
                if (await ConsiderAsync(status, started, incident, stop))
                {
                    break;
                }
            }

            await Task.Delay(Interval, stop);
        }
    }

    /// <returns>Whether it acted, which outdates the status.</returns>
    private async Task<bool> ConsiderAsync(
        ClusterView status,
        List<Incident> started,
        Incident incident,
        CancellationToken stop
    )
    {
        var candidate = candidates[incident.Id] = candidates.GetValueOrDefault(incident.Id) ?? new();
        if (HangRules.Step(incident, HangRules.Start) is { } start)
        {
            if (
                start.Attachment.Collector == status.Node
                && !candidate.IsDone
                && HangRules.Step(incident, HangRules.Result) is null
            )
            {
                await FinishAsync(incident, (false, "interrupted by a restart of rasd"), stop);
            }

            return false;
        }

        if (incident.Kind != EventKind.Silent || status.Nodes.FindNode(incident.Victim) is not { } node)
        {
            return false;
        }

        if (HangRun.Objection(status, incident) is { } objection)
        {
            return Postpone(incident, objection);
        }

        if (HangRules.Blocker(started, incident) is { } blocker)
        {
            Note(incident, $"waiting for incident {blocker.Id}: one node at a time");
            return false;
        }

        if (candidate.Eligible.Elapsed < delay || !ports.TryReserve(node.Id))
        {
            return false;
        }

        try
        {
            if (await ports.FindAsync(node, "", stop) is not { } port)
            {
                return Postpone(incident, "this node does not have its console");
            }

            if (ProofRules.WrongBmc(status.State, node.Id, port) is { } wrong)
            {
                return Postpone(incident, $"{port.Location}: {wrong}");
            }

            var claim = HangRun.Step(HangRules.Start, $"examining the node through {port.Location}");
            if (!await sink.ClaimAsync(incident.Id, claim, stop))
            {
                return Postpone(incident, "another node has started, or the incident takes no attachment");
            }

            Note(incident, "started");
            var run = new HangRun(sink, classifier, ProofRules.Marked(status, node.Id, port), incident, crashes);
            var result = await run.RunAsync(stop);
            if (PreparesRecovery && run.IsHung)
            {
                await sink.ClaimAsync(incident.Id, HangRun.Step(HangRules.Hung, "found no sign of life"), stop);
            }

            await FinishAsync(incident, result, stop);
            return true;
        }
        catch (IOException error)
        {
            return Postpone(incident, error.Message);
        }
        finally
        {
            ports.Release(node.Id);
        }
    }

    private async Task FinishAsync(Incident incident, (bool IsComplete, string Summary) result, CancellationToken stop)
    {
        candidates[incident.Id].IsDone = true;
        var state = result.IsComplete ? AttachmentStates.Complete : AttachmentStates.Failed;
        var step = HangRun.Step(HangRules.Result, result.Summary) with { State = state };

        // After a restart, the earlier process's result may be committed and not yet applied here.
        if (await sink.ClaimAsync(incident.Id, step, stop) || HangRules.Step(incident, HangRules.Start) is null)
        {
            Note(incident, result.Summary);
        }
    }

    private bool Postpone(Incident incident, string reason)
    {
        candidates[incident.Id].Eligible.Restart();
        Note(incident, $"not started: {reason}");
        return false;
    }

    private void Note(Incident incident, string decision)
    {
        if (candidates[incident.Id].Decision != decision)
        {
            log(incident, candidates[incident.Id].Decision = decision);
        }
    }

    private sealed class Candidate
    {
        public Stopwatch Eligible { get; } = Stopwatch.StartNew();
        public string Decision { get; set; } = "";
        public bool IsDone { get; set; }
    }
}
