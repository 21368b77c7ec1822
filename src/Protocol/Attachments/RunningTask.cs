using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The process that was on the crashing CPU, or that the OOM killer chose. That does not make it the cause.</summary>
/// <param name="Command">Untrusted, like <paramref name="Cgroup"/>.</param>
/// <param name="Cgroup">Empty: the root, or unknown.</param>
public sealed partial record RunningTask(uint Pid, uint Uid, string Command, string Cgroup)
{
    /// <summary>In the text of an OOM kill, this precedes the cgroup, which the kernel logs in another line.</summary>
    public const string CgroupLabel = " task_memcg=";

    /// <summary>Null: the incident names none.</summary>
    public static RunningTask? Of(Incident incident)
    {
        if (incident.Kind == EventKind.OutOfMemory)
        {
            return Parse(OomKill().Match(incident.Message), static text => text);
        }

        return incident
            .Attachments.Select(static record => record.Attachment.Task)
            .LastOrDefault(static one => one is not null);
    }

    /// <summary>Takes off the line that the kernel module adds to its log (native/kmod/task.c).</summary>
    /// <remarks>Only the last line counts: a process can get text of its own into the others.</remarks>
    public static (string Log, RunningTask? Task) Split(string log)
    {
        var start = log.AsSpan().TrimEnd('\n').LastIndexOf('\n') + 1;
        var task = Parse(ModuleLine().Match(log[start..]), Uri.UnescapeDataString);
        var isOurs = task is not null || log.AsSpan(start).StartsWith("** no running task ", StringComparison.Ordinal);
        return (isOurs ? log[..start] : log, task);
    }

    /// <summary>The owner of its cgroup, with the name and user that the scheduler gave for it; null: there is none.</summary>
    public Workload? WorkloadIn(Casualties? casualties)
    {
        if (Workload.OfCgroup(Cgroup) is not { } found)
        {
            return null;
        }

        // A SLUID is not in the list, but a node's only job can be no other.
        if (
            found is { Kind: Workload.Job, Id: ['s', ..] }
            && casualties is { Count: 1, Listed: [{ Kind: Workload.Job } only] }
        )
        {
            return only;
        }

        return casualties?.Listed.FirstOrDefault(one => (one.Kind, one.Id) == (found.Kind, found.Id)) ?? found;
    }

    /// <summary><c>job 7 of alice: a.out (pid 312, uid 1000)</c>.</summary>
    public string Text(Casualties? casualties)
    {
        var process = FormattableString.Invariant($"{Command} (pid {Pid}, uid {Uid})");
        return WorkloadIn(casualties) is { } workload ? $"{workload.Text}: {process}"
            : Cgroup is "" or "/" ? process
            : $"{process} in cgroup {Cgroup}";
    }

    private static RunningTask? Parse(Match match, Func<string, string> decode) =>
        uint.TryParse(match.Groups["pid"].Value, CultureInfo.InvariantCulture, out var pid)
        && uint.TryParse(match.Groups["uid"].Value, CultureInfo.InvariantCulture, out var uid)
            ? new(
                pid,
                uid,
                FreeText.Clip(decode(match.Groups["comm"].Value)),
                FreeText.Clip(decode(match.Groups["cgroup"].Value))
            )
            : null;

    [GeneratedRegex(
        @"\A\*\* running task: pid=(?<pid>[0-9]+) uid=(?<uid>[0-9]+) comm=(?<comm>[!-~]{0,45}) cgroup=(?<cgroup>[!-~]{0,512}) \*\*\n\z"
    )]
    private static partial Regex ModuleLine();

    [GeneratedRegex(
        @"Killed process (?<pid>[0-9]+) \((?<comm>.{0,64})\) total-vm:.*? UID:(?<uid>[0-9]+) .*?task_memcg=(?<cgroup>\S*)"
    )]
    private static partial Regex OomKill();
}
