using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>A Slurm job, pod or systemd unit. See docs/guides/jobs.md.</summary>
public sealed record WorkloadJson(string? Kind, string? Id, string? Name, string? Title, string? Owner)
{
    public static WorkloadJson Of(Workload one) =>
        new(one.Kind.OrNull(), one.Id.OrNull(), one.Name.OrNull(), one.Title.OrNull(), one.Owner.OrNull());
}

/// <summary>The process that was running, with its job, pod or unit.</summary>
public sealed record RunningTaskJson(
    string Command,
    ulong Pid,
    ulong? Uid,
    string? Cgroup,
    string? Kind,
    string? Id,
    string? Name,
    string? Title,
    string? Owner
)
{
    public static RunningTaskJson Of(RunningTask task, Workload workload) =>
        new(
            Command: task.Command,
            Pid: task.Pid,
            Uid: task.Uid == Protocol.RunningTask.UnknownUid ? null : task.Uid,
            Cgroup: task.Cgroup.OrNull(),
            Kind: workload.Kind.OrNull(),
            Id: workload.Id.OrNull(),
            Name: workload.Name.OrNull(),
            Title: workload.Title.OrNull(),
            Owner: workload.Owner.OrNull()
        );
}

/// <summary>A workload that was running in failures of several nodes.</summary>
public sealed record RepeatSuspectJson(string Kind, string Id, ulong NodeCount);

/// <summary>The jobs or pods of an incident, for people.</summary>
/// <param name="Label">running, killed, repeat, lost or on node.</param>
/// <param name="Text">Untrusted text.</param>
public sealed record WorkloadLineJson(string Label, string Text)
{
    public static IEnumerable<WorkloadLineJson> AllOf(Incident incident) =>
        WorkloadView
            .Lines(incident.Workloads, incident.Kind == EventKind.OutOfMemory)
            .Select(line => new WorkloadLineJson(line.Label, line.Text));
}
