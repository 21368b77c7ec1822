using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The process that was on the crashing CPU, or that the OOM killer chose. That does not make it the cause.</summary>
/// <param name="Command">Untrusted, like <paramref name="Cgroup"/>.</param>
/// <param name="Cgroup">Empty: the root, or unknown.</param>
public sealed partial record RunningTask(uint Pid, uint Uid, string Command, string Cgroup)
{
    /// <summary>The kernel logs an OOM kill and its cgroup in separate lines. The report joins them with this label.</summary>
    public const string CgroupLabel = " task_memcg=";

    /// <summary>Older kernels do not log the user of an OOM kill.</summary>
    public const uint UnknownUid = uint.MaxValue;

    /// <summary>Null: the incident names none.</summary>
    public static RunningTask? Of(Incident incident)
    {
        if (incident.Kind == EventKind.OutOfMemory)
        {
            return Parse(OomKill().Match(incident.Message), UnescapeKmsg);
        }

        return incident
            .Attachments.Select(static record => record.Attachment.Task)
            .LastOrDefault(static one => one is not null);
    }

    /// <summary>
    /// Separates the kernel log from the line about the running task, which the kernel module appends (native/kmod/task.c).
    /// </summary>
    /// <remarks>Only the last line is trusted, because a process can forge such a line elsewhere in the kernel log.</remarks>
    /// <param name="log">UTF-8.</param>
    public static (int LogLength, RunningTask? Task) Split(ReadOnlySpan<byte> log)
    {
        var start = log.TrimEnd((byte)'\n').LastIndexOf((byte)'\n') + 1;
        var task = Parse(ModuleLine().Match(Encoding.UTF8.GetString(log[start..])), Uri.UnescapeDataString);
        var isOurs = task is not null || log[start..].StartsWith("** no running task "u8);
        return (isOurs ? start : log.Length, task);
    }

    /// <summary>
    /// The workload that owns the task's cgroup, with the scheduler's name and user for it if known; null if there is none.
    /// </summary>
    public Workload? WorkloadIn(Casualties? casualties) =>
        Workload.OfCgroup(Cgroup) is { } found
            ? casualties?.Running ?? FindIn(casualties?.Listed ?? []) ?? found
            : null;

    /// <summary>The value for <see cref="Casualties.Running"/>; null: the list has its workload, or the scheduler had none.</summary>
    /// <param name="unlisted">Everything else that was on the node, such as jobs that were ending.</param>
    public Workload? FindBeyond(Casualties lost, IReadOnlyList<Workload> unlisted)
    {
        if (FindIn(lost.Listed) is not null)
        {
            return null;
        }

        // Slurm may name a job's cgroup by its SLUID, a unique id that begins with 's'. An squeue that is older than the node's slurmd
        // prints no SLUID to match the cgroup with. If the node had only one job, the task must belong to it.
        var isSluid = Workload.OfCgroup(Cgroup) is { Kind: Workload.Job, Id: ['s', ..] };
        return isSluid && unlisted.Count == 0 ? lost.OnlyJobWithoutSluid() : FindIn(unlisted);
    }

    /// <summary>The workload among these that owns the task's cgroup, preferring a match of its <c>Id</c>; null if none does.</summary>
    public Workload? FindIn(IEnumerable<Workload> workloads) =>
        Workload.OfCgroup(Cgroup) is { } found
            ? workloads
                .Where(one => one.Kind == found.Kind && (one.Id == found.Id || one.CgroupId == found.Id))
                .MinBy(one => one.Id != found.Id)
            : null;

    /// <summary><c>job 7 of alice: a.out (pid 312, uid 1000)</c>.</summary>
    public string Text(Casualties? casualties)
    {
        var user = Uid == UnknownUid ? "" : FormattableString.Invariant($", uid {Uid}");
        var process = FormattableString.Invariant($"{Command} (pid {Pid}{user})");
        if (WorkloadIn(casualties) is { } workload)
        {
            return $"{workload.Text}: {process}";
        }

        return Cgroup is "" or "/" ? process : $"{process} in cgroup {Cgroup}";
    }

    private static RunningTask? Parse(Match match, Func<string, string> decode) =>
        uint.TryParse(match.Groups["pid"].Value, CultureInfo.InvariantCulture, out var pid)
            ? new(
                pid,
                uint.TryParse(match.Groups["uid"].Value, CultureInfo.InvariantCulture, out var uid) ? uid : UnknownUid,
                FreeText.Clip(decode(match.Groups["comm"].Value)),
                FreeText.Clip(decode(match.Groups["cgroup"].Value))
            )
            : null;

    // /dev/kmsg writes a backslash, and each byte that is not printable ASCII, as \xNN.
    private static string UnescapeKmsg(string text) =>
        KmsgEscapes()
            .Replace(text, static run =>
                Encoding.UTF8.GetString(Convert.FromHexString(run.Value.Replace(@"\x", "", StringComparison.Ordinal)))
            );

    [GeneratedRegex(@"(?:\\x[0-9a-f]{2})+")]
    private static partial Regex KmsgEscapes();

    [GeneratedRegex(
        @"\A\*\* running task: pid=(?<pid>[0-9]+) uid=(?<uid>[0-9]+) comm=(?<comm>[!-~]{0,45}) cgroup=(?<cgroup>[!-~]{0,512}) \*\*\n\z"
    )]
    private static partial Regex ModuleLine();

    [GeneratedRegex(
        @"Kill(?:ed)? process (?<pid>[0-9]+) \((?<comm>.{0,64})\) (?:total-vm:|score )(?: UID:(?<uid>[0-9]+)|.)*? task_memcg=(?<cgroup>\S*)"
    )]
    private static partial Regex OomKill();
}
