using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>Decides which records become events. It goes by the kernel's timestamps, so a backlog is treated like live records.</summary>
internal sealed class KmsgFilter(IReadOnlySet<EventKind> kinds, ILogger log)
{
    private const long Second = 1_000_000;
    private const int RecentKillsMax = 64;

    // Leaves room for the count of suppressed events.
    private const int TextLengthMax = Fabric.FreeText.LengthMax - 48;

    /// <summary>A token bucket per rule, kept as the time at which it is full again.</summary>
    private readonly Dictionary<string, (long FullAt, long Suppressed)> buckets = [];
    private readonly Queue<(string Pid, long At)> recentKills = new();
    private readonly OomCgroups cgroups = new();

    /// <summary>The event for a record; null: none. Call it for every record in order.</summary>
    /// <param name="replay">The record was handled before a restart and only restores the limits.</param>
    public (EventKind Kind, string Text)? Accept(KmsgRecord record, bool replay)
    {
        if (!record.FromKernel)
        {
            return null;
        }

        var rule = KernelLogRule.Find(record.Text);
        var cgroup = cgroups.Follow(record, rule?.Pid ?? "");
        if (rule is null || !kinds.Contains(rule.Kind) || IsRepeat(rule, record))
        {
            return null;
        }

        var (fullAt, suppressed) = buckets.GetValueOrDefault(rule.Name);
        var refill = rule.RefillSeconds * Second;
        if (fullAt - record.Microseconds > (rule.Burst - 1) * refill)
        {
            if (suppressed == 0 && !replay)
            {
                KmsgLog.Limited(log, rule.Name, rule.RefillSeconds);
            }

            buckets[rule.Name] = (fullAt, suppressed + 1);
            return null;
        }

        buckets[rule.Name] = (Math.Max(fullAt, record.Microseconds) + refill, 0);
        var text = cgroup.Length > 0 ? WithCgroup(record.Text, cgroup) : record.Text;
        return (rule.Kind, suppressed == 0 ? text : $"{text} ({suppressed} similar events suppressed)");
    }

    // A path that is too long loses whole names, because a cut one could be another job's.
    private static string WithCgroup(string kill, string cgroup)
    {
        var text = kill + RunningTask.CgroupLabel + cgroup;
        return text.Length <= TextLengthMax
            ? text
            : text[..Math.Max(kill.Length, text.LastIndexOf('/', TextLengthMax))];
    }

    // With memory.oom.group the kernel can log its first victim again as a member of the group.
    private bool IsRepeat(KernelLogRule rule, KmsgRecord record)
    {
        if (rule.Pid is not { Length: > 0 } pid)
        {
            return false;
        }

        if (recentKills.Any(kill => kill.Pid == pid && record.Microseconds - kill.At < 5 * Second))
        {
            return true;
        }

        recentKills.Enqueue((pid, record.Microseconds));
        if (recentKills.Count > RecentKillsMax)
        {
            recentKills.Dequeue();
        }

        return false;
    }
}
