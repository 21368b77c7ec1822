using System.Collections.Immutable;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Options;
using ClusterRas.Protocol;
using Key = (string Type, string Subject);

namespace ClusterRas.Evidence.Conditions;

/// <param name="Event">set, update, clear or active.</param>
/// <param name="Line">The line that caused it, or the first after a quiet time.</param>
/// <param name="Rule">The rule that gave the reason; null: unknown.</param>
/// <param name="EndedBy">For a clear: recovery, quiet or reboot.</param>
public sealed record ConditionEvent(string Event, long Line, Condition Condition, string? Rule, string? EndedBy = null);

/// <summary>Runs a node's own rules and table on a saved log, by the log's clock and without a cluster.</summary>
public sealed class ConditionReplay : IFaultSink
{
    private readonly ImmutableArray<SiteRule> siteRules;
    private readonly Action<ConditionEvent> report;
    private readonly ConditionPolicies policies;
    private readonly OrderedDictionary<Key, ConditionEvent> active = [];
    private readonly HashSet<Key> recovered = [];
    private ConditionTable table;
    private KernelFaultWatch watch;
    private BootId boot = new(1);
    private long now;
    private long dueAt;
    private long line;
    private (Fault Fault, long Line)? latest;
    private bool isBooting;

    public ConditionReplay(ImmutableArray<SiteRule> siteRules, Action<ConditionEvent> report)
    {
        (this.siteRules, this.report, policies) = (siteRules, report, new(siteRules, []));
        (table, watch) = (new(policies), new(siteRules, this, isOwnLog: false));
    }

    /// <param name="record">Its sequence is its line number. Time never runs backwards within a boot.</param>
    public void Add(KmsgRecord record)
    {
        line = record.Sequence;
        var at = Math.Max(now, record.Microseconds / 1000);
        watch.OnIdle(at);
        RunUntil(at);
        watch.Add(record, isLive: true, now);
    }

    public void Reboot(long atLine)
    {
        watch.OnIdle(long.MaxValue);
        var saved = table.Save(boot);
        (boot, now, line) = (new(boot.Value + 1), 0, atLine);
        (table, watch) = (new(policies), new(siteRules, this, isOwnLog: false));
        table.Restore(saved, boot, now);
        isBooting = true;
        RunDue();
        isBooting = false;
    }

    /// <summary>Reports what is active at the end of the log.</summary>
    public void Finish()
    {
        watch.OnIdle(long.MaxValue);
        foreach (var one in table.Save(boot).Conditions)
        {
            var key = (one.Fault.Type, one.Fault.Subject);
            if (!active.TryGetValue(key, out var last))
            {
                continue;
            }

            // A flapping condition waits some seconds after its recovery, which may be past the last line.
            var condition = last.Condition with { Count = one.Count };
            report(
                one.Open is { Count: 0 }
                    ? new("clear", line, condition, last.Rule, "recovery")
                    : last with
                    {
                        Event = "active",
                        Condition = condition,
                    }
            );
        }
    }

    public void Report(Fault fault, long? position = null, long? atMs = null)
    {
        latest = (fault, position ?? line);
        recovered.Remove((fault.Type, fault.Subject));
        recovered.Remove((fault.Type, ConditionTable.OtherSubjects));
        if (table.Add(fault, position, now, now))
        {
            RunDue();
        }
    }

    public void Recover(Recovery recovery, long position)
    {
        if (table.Recover(recovery, position, now))
        {
            var key = (recovery.Type, recovery.Subject);
            recovered.Add(active.ContainsKey(key) ? key : (key.Type, ConditionTable.OtherSubjects));
            RunDue();
        }
    }

    public void Pass(string check) => table.Pass(check);

    private void RunUntil(long at)
    {
        while (dueAt <= at)
        {
            now = Math.Max(now, dueAt);
            RunDue();
        }

        now = at;
    }

    private void RunDue()
    {
        while (true)
        {
            switch (table.Next(now))
            {
                case ConditionStep.Wait(var until):
                    dueAt = until;
                    return;
                case ConditionStep.Read:
                    table.OnRead(
                        new(boot, [.. active.Values.Select(one => (one.Condition, (ConditionIncident?)null))]),
                        now
                    );
                    break;
                case ConditionStep.Write(var condition, _):
                    Write(condition with { Boot = boot });
                    table.OnWritten(condition, null, now);
                    break;
                case ConditionStep.Clear(var type, var subject):
                    Clear((type, subject));
                    break;
            }
        }
    }

    private void Write(Condition condition)
    {
        var before = active.GetValueOrDefault(condition.Key);
        if (before?.Condition.Reason == condition.Reason)
        {
            active[condition.Key] = before with { Condition = condition };
            return;
        }

        // A condition that had to wait for room is not from the latest fault.
        var cause = latest?.Fault.Reason == condition.Reason ? latest : null;
        var change = new ConditionEvent(
            before is null ? "set" : "update",
            cause?.Line ?? line,
            condition,
            cause?.Fault.Rule
        );
        active[condition.Key] = change;
        report(change);
    }

    private void Clear(Key key)
    {
        var endedBy = recovered.Remove(key) ? "recovery" : "quiet";
        if (active.Remove(key, out var last))
        {
            report(new("clear", line, last.Condition, last.Rule, isBooting ? "reboot" : endedBy));
        }
    }
}
