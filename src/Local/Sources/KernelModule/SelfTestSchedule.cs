using ClusterRas.Evidence.Doctor;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>Decides when the module tests which targets. Not thread-safe.</summary>
/// <param name="interval">How long a result holds if nothing changes.</param>
internal sealed class SelfTestSchedule(TimeSpan interval)
{
    // A NIC that flaps outdates the results each time.
    private static readonly TimeSpan RepeatGap = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);

    // The module counts whole seconds.
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(2);

    private Instant? firstAskedAt;
    private Instant? startedAt;
    private TimeSpan retry = FirstRetry;

    /// <summary>About hourly, so that nodes that booted together do not test together.</summary>
    public static SelfTestSchedule WithRandomInterval() =>
        new(TimeSpan.FromMinutes(45 + (30 * Random.Shared.NextDouble())));

    /// <summary>The bitmap of the targets to test now; 0: none. The caller must start that test.</summary>
    /// <param name="tests">The targets that would answer, by their index.</param>
    public uint Next(IReadOnlyList<(int Index, SelfTest Last)> tests, Instant now)
    {
        var idle = now - startedAt ?? TimeSpan.MaxValue;

        // Results of an earlier process do not count, so that a restart of rasd is a way to test again.
        var running = now - (firstAskedAt ??= now) + Rounding;
        var ageMax = running < interval ? running : interval;
        var due = tests.Where(test => IsDue(test.Last, idle, ageMax)).ToList();
        if (!tests.Any(test => test.Last.HasFailed))
        {
            retry = FirstRetry;
        }
        else if (due.Exists(test => test.Last.HasFailed))
        {
            retry = 2 * retry < RetryMax ? 2 * retry : RetryMax;
        }

        startedAt = due.Count > 0 ? now : startedAt;
        return due.Aggregate(0u, (bitmap, test) => bitmap | (1u << test.Index));
    }

    private bool IsDue(SelfTest test, TimeSpan idle, TimeSpan ageMax) =>
        test.Outcome == SelfTestOutcome.None
        || (test.Age >= ageMax && idle >= RepeatGap)
        || (test.HasFailed && idle >= retry);
}
