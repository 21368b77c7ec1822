using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Tasks and workloads as generated messages and back.</summary>
public static class WorkloadEntries
{
    /// <summary>The message that both the log and the API carry.</summary>
    public static V1.RunningTask Write(RunningTask task) =>
        new()
        {
            Pid = task.Pid,
            Uid = task.Uid,
            Command = task.Command,
            Cgroup = task.Cgroup,
        };

    /// <summary>The message that both the log and the API carry.</summary>
    public static V1.Workload Write(Workload workload) =>
        new()
        {
            Kind = workload.Kind,
            Id = workload.Id,
            Name = workload.Name,
            Owner = workload.Owner,
            Title = workload.Title,
            CgroupId = workload.CgroupId,
            SubmittedUnixMs = (ulong)workload.SubmittedUnixMs,
            Restarts = (uint)workload.Restarts,
        };

    /// <summary>The message that both the log and the API carry.</summary>
    public static V1.Casualties Write(Casualties casualties) =>
        new()
        {
            Count = (uint)casualties.Count,
            NewCount = (uint)casualties.NewCount,
            Listed = { casualties.Listed.Select(Write) },
            Running = casualties.Running is { } running ? Write(running) : null,
        };

    internal static RunningTask? Read(V1.RunningTask? task, ref FieldCheck check) =>
        task is null
            ? null
            : new(task.Pid, task.Uid, check.Text(task.Command, "command"), check.Text(task.Cgroup, "cgroup"));

    internal static Casualties? Read(V1.Casualties? casualties, ref FieldCheck check)
    {
        if (casualties is null)
        {
            return null;
        }

        if (casualties.Listed.Count > Casualties.ListedMax)
        {
            check.Refuse($"{casualties.Listed.Count} workloads are listed");
        }

        var listed = new List<Workload>();
        foreach (var one in casualties.Listed.Take(Casualties.ListedMax))
        {
            listed.Add(Read(one, ref check));
        }

        return new(check.Count(casualties.Count, "count"), check.Count(casualties.NewCount, "new_count"), [.. listed])
        {
            Running = casualties.Running is { } running ? Read(running, ref check) : null,
        };
    }

    private static Workload Read(V1.Workload one, ref FieldCheck check) =>
        new(check.Text(one.Kind, "kind"), check.Text(one.Id, "id"))
        {
            Name = check.Text(one.Name, "name"),
            Owner = check.Text(one.Owner, "owner"),
            Title = check.Text(one.Title, "title"),
            CgroupId = check.Text(one.CgroupId, "cgroup_id"),
            SubmittedUnixMs = (long)Math.Min(one.SubmittedUnixMs, CodecLimits.UnixMsMax),
            Restarts = check.Count(one.Restarts, "restarts"),
        };
}
