using System.Text.RegularExpressions;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>Finds the cgroup of an OOM kill, which the kernel logs in an earlier line.</summary>
internal sealed partial class OomCgroups
{
    private const long Second = 1_000_000;

    // The kernel's rate limit for the lines that start an OOM. Kills have none.
    private const int SummariesMax = 10;
    private const long SummaryPeriod = 5 * Second;

    private readonly Queue<long> summaries = new();
    private (string Pid, string Cgroup) chosen = ("", "");
    private (string Cgroup, long At) group = ("", 0);

    // Older kernels give the cgroup without a pid.
    private string next = "";

    /// <summary>Call it for every record of the kernel, in order.</summary>
    /// <param name="pid">The process whose kill the record reports; empty: it is not a kill.</param>
    /// <returns>Empty: unknown.</returns>
    public string Follow(KmsgRecord record, string pid)
    {
        if (pid.Length > 0)
        {
            return OfKill(pid, record.Microseconds);
        }

        if (record.Text.StartsWith("oom-kill:", StringComparison.Ordinal))
        {
            var summary = KernelLogClassifier.BuiltIn.ClassifyMessage(record.Text);
            (chosen, group, next) = ((summary["pid"], summary["cgroup"]), ("", 0), "");
            summaries.Enqueue(record.Microseconds);
            if (summaries.Count > SummariesMax)
            {
                summaries.Dequeue();
            }
        }
        else if (record.Text.Contains(" invoked oom-killer: ", StringComparison.Ordinal))
        {
            (group, next) = (("", 0), "");
        }
        else if (Announcement().Match(record.Text) is { Success: true } line)
        {
            (group, next) = ((line.Groups["group"].Value, record.Microseconds), line.Groups["next"].Value);
        }

        return "";
    }

    [GeneratedRegex(
        @"\A(?:Tasks in (?<group>/.*) are going to be killed due to memory\.oom\.group set\z|Task in (?<next>/.*?) killed as a result of limit of )"
    )]
    private static partial Regex Announcement();

    private string OfKill(string pid, long at)
    {
        // In a storm, the kill may belong to another OOM whose first lines were suppressed.
        var isStorm = summaries.Count == SummariesMax && at - summaries.Peek() <= SummaryPeriod;
        group = isStorm || at - group.At > Second ? ("", 0) : (group.Cgroup, at);
        var cgroup = next.Length > 0 ? next : group.Cgroup;
        next = "";
        return pid == chosen.Pid ? chosen.Cgroup : cgroup;
    }
}
