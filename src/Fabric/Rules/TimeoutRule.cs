using ClusterRas.Fabric.Drafts;
using static ClusterRas.Fabric.Rules.TopologyRules;

namespace ClusterRas.Fabric.Rules;

/// <summary>Windows are 0 to 3,600,000 ms, and long enough for a stock kernel to send and be acked.</summary>
internal static class TimeoutRule
{
    private const int NeverSentBelowMs = 1000;
    public const int NeverAckedBelowMs = 2000;

    public static void Check(TopologyDraft draft, ProblemList problems)
    {
        Check("file", draft.Timeouts, problems);
        foreach (var node in draft.Nodes)
        {
            Check(node.Owner, node.Timeouts, problems);
        }
    }

    private static void Check(string owner, DraftTimeouts timeouts, ProblemList problems)
    {
        CheckOne(owner, "panic_ms", timeouts.PanicMs, problems);
        CheckOne(owner, "kernel_reboot_ms", timeouts.KernelRebootMs, problems);
    }

    private static void CheckOne(string owner, string name, Located<int>? located, ProblemList problems)
    {
        const string expected = "whole seconds, 2000 to 3600000 ms";
        if (located is null)
        {
            return;
        }

        var found = Invariant($"{owner}: {name} is {located.Value}");
        switch (located.Value)
        {
            case < 0 or > Limits.WindowMsMax:
                problems.Add(
                    located.At,
                    TopologyProblemCode.Timeout,
                    found,
                    "a whole number, 0 to 3600000 ms",
                    "write 35000"
                );
                break;
            case < NeverSentBelowMs:
                problems.Add(
                    located.At,
                    TopologyProblemCode.WindowNeverSent,
                    $"{found}: a stock kernel never sends with a window under 1000 ms",
                    expected,
                    "write 35000"
                );
                break;
            case < NeverAckedBelowMs:
                problems.Add(
                    located.At,
                    TopologyProblemCode.WindowTooShort,
                    $"{found}: a stock kernel needs at least 2000 ms to see an ack",
                    expected,
                    "write 35000"
                );
                break;
            default:
                if (located.Value % 1000 != 0)
                {
                    problems.Add(
                        located.At,
                        TopologyProblemCode.WindowFraction,
                        found,
                        expected,
                        Invariant($"write {located.Value / 1000 * 1000}, the effective value")
                    );
                }

                break;
        }
    }
}
