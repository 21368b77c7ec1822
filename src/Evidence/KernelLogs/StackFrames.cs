using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Collects the top functions of the first stack trace in a run of messages.</summary>
/// <param name="startsInHandler">The trace was printed by an interrupt or trap handler, and the interrupted code is what counts.</param>
internal sealed partial class StackFrames(bool startsInHandler)
{
    private const int Depth = 3;

    private readonly List<string> top = [];
    private bool isInHandler = startsInHandler;
    private bool isInTrace;
    private bool isDone;

    public IReadOnlyList<string> Top => top;

    // Does not match x86's "? name", which is a stale address on the stack. Drops suffixes such as ".isra.0" and ".cold".
    [GeneratedRegex(
        @"^(?:(?<pc>RIP: (?:0010|e030):|pc : |PC is at )| *(?:</?[A-Z]+> +)?)(?:\[<[0-9a-f]+>\] +)*(?<name>[A-Za-z_]\w*)(?:\.[\w.]+)?\+0x[0-9a-f]+/0x"
    )]
    private static partial Regex Frame { get; }

    // Reporting, sleeping and lock waiting look the same whatever the bug is.
    [GeneratedRegex(
        @"^_*(?:dump_(?:stack|backtrace)\w*|show_(?:stack|regs)|(?:nmi_|v)?panic|check_panic_on_warn|warn|warn_slowpath\w+|report_bug|stack_chk_fail|fortify_(?:panic|report)"
            + @"|(?:k|hw)?asan_\w+|ubsan_\w+|sanitizer_\w+|end_report|switch_to|(?:io_)?schedule(?:_timeout\w*|_preempt_disabled)?|wait_for_(?:common|completion)\w*"
            + @"|mutex_lock\w*|rwsem_down_\w+|down_(?:read|write)\w*|\w*queued_spin_lock_slowpath|(?:do_)?raw_spin_\w+|delay(?:_tsc|_halt\w*|_loop)?|(?:const_)?udelay"
            + @"|raw_(?:read|write)_\w+|lock_(?:acquire|release)|down|context_switch|preempt_schedule\w*|cond_resched|sched_show_task"
            + @"|bit_wait\w*|(?:out_of_line_)?wait_on_bit\w*|flush_work|cancel_(?:delayed_)?work_(?:sync|timer)|check_memory_region"
            + @"|list_(?:add|del_entry)_valid\w*|refcount_warn_saturate)$"
    )]
    private static partial Regex Generic { get; }

    public void Add(string message)
    {
        // An RCU stall can show the grace-period thread before the CPU that is stuck.
        if (isInHandler && message.StartsWith("NMI backtrace for cpu", StringComparison.Ordinal))
        {
            top.Clear();
            (isInTrace, isDone) = (false, false);
        }

        if (message.AsSpan().Trim() is "Call Trace:" or "Call trace:")
        {
            isDone |= isInTrace;
            isInTrace = true;
        }

        isDone |=
            isInTrace
            && (
                message.StartsWith("CPU: ", StringComparison.Ordinal)
                || message.StartsWith("---[ end", StringComparison.Ordinal)
            );
        if (isDone || Frame.Match(message) is not { Success: true } frame)
        {
            return;
        }

        var name = frame.Groups["name"].Value;
        var isPc = frame.Groups["pc"].Success;
        var isArm64Entry = name is "el1h_64_irq" or "el1h_64_sync" or "el1_irq" or "el1_sync";
        if (isInHandler && (isPc || isArm64Entry))
        {
            top.Clear();
            isInHandler = false;
        }

        if ((isPc || isInTrace) && !isArm64Entry && top.Count < Depth && !top.Contains(name) && !Generic.IsMatch(name))
        {
            top.Add(name);
        }
    }
}
