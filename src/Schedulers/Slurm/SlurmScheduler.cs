using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>Drives <c>scontrol</c>. Slurm has no conditional update, so a reason set between a read and its write is lost.</summary>
internal sealed class SlurmScheduler : IScheduler
{
    private readonly Client scontrol;
    private readonly SlurmNodeReader reader;
    private readonly SlurmNodeWriter writer;

    public SlurmScheduler(Client scontrol, TimeProvider time)
    {
        (this.scontrol, reader) = (scontrol, new(scontrol));
        writer = new(scontrol, reader, time);
    }

    public async Task<IReadOnlyList<SchedulerNode>> ListAsync(CancellationToken stop) => await reader.ListAsync(stop);

    public async Task<SchedulerNode?> ReadAsync(string name, CancellationToken stop) =>
        await reader.ReadAsync(name, stop);

    public async Task<string?> ApplyAsync(
        Step step,
        SchedulerNode target,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        var node = (SlurmNode)target;
        switch (step.Kind)
        {
            case StepKind.Mark when step.EndsReboot:
                await writer.ReplaceRebootAsync(node.Name, step.KeepsLostMark ? node.Reason : Reason(step, node), stop);
                return $"set {node.Name} down for incident {step.Incident}, so that its reboot does not resume it before its checks";
            case StepKind.Mark when node.IsDown && step.IsMarkedIn(node):
                return null;
            case StepKind.Mark when node.HeldFor is not null || step.KeepsLostMark:
                await writer.UpdateAloneAsync(node.Name, "DOWN", node.Reason, stop);
                return $"set {node.Name} down for incident {step.Incident}, and kept its reason";
            case StepKind.Mark:
                await writer.UpdateAsync(node.Name, "DOWN", Reason(step, node), stop);
                return $"set {node.Name} down for incident {step.Incident}";
            case StepKind.Drain:
                await writer.UpdateAsync(node.Name, "DRAIN", Reason(step, node), stop);
                return $"drained {node.Name} for {step.Text}";
            case StepKind.Release:
                // Unlike RESUME, UNDRAIN does not cancel a reboot that was ordered a moment ago.
                await writer.UpdateAsync(node.Name, node.IsDown ? "RESUME" : "UNDRAIN", null, stop);
                return $"resumed {node.Name} after {node.Mark}";
            case StepKind.Reboot:
                // Without ASAP or nextstate, the node stays drained after the boot, until it has passed its check.
                await RunAsync(["reboot", node.Name], stop);
                return $"ordered a reboot of {node.Name} for {step.Text}";
            default:
                throw new ArgumentException($"Slurm has no step {step.Kind}.", nameof(step));
        }
    }

    public async Task<bool> HidesCloudNodesAsync(IReadOnlyList<string> nodes, CancellationToken stop)
    {
        if (!SlurmConfiguration.HidesCloudNodes(await RunAsync(["show", "config"], stop)))
        {
            return false;
        }

        // A hidden node still appears in its partitions.
        var listed = await ListAsync(stop);
        var partitions = await RunAsync(["--all", "show", "partitions"], stop);
        var ours = nodes.ToHashSet(StringComparer.OrdinalIgnoreCase);
        return listed.Any(node => node is SlurmNode { IsCloud: true } && ours.Contains(node.Name))
            || SlurmConfiguration
                .NodesOf(partitions)
                .Except(listed.Select(static node => node.Name), StringComparer.OrdinalIgnoreCase)
                .Any(ours.Contains);
    }

    private static string Reason(Step step, SlurmNode node)
    {
        var ofReboot = node is { Mark: null, HasDefaultReason: false } ? $" (was: {PlainText.Of(node.Reason)})" : "";
        var mark = new Mark(step.Kind == StepKind.Mark, step.Incident, step.Text + ofReboot) { History = step.History };
        return SlurmReason.Of(mark);
    }

    private Task<string> RunAsync(string[] arguments, CancellationToken stop) => scontrol(arguments, "", stop);
}
