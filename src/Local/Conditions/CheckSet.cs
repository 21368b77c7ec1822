using System.Collections.Concurrent;
using System.Collections.Immutable;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Options;

namespace ClusterRas.Local.Conditions;

/// <summary>Keeps one runner for each check in force. A check that a reload leaves as it is keeps its schedule and its failures.</summary>
public sealed class CheckSet(LiveOptions live, IFaultSink faults, FeatureSupervisor supervisor)
{
    public const string Feature = "check runner";

    private readonly ConcurrentDictionary<string, Entry> entries = [];

    internal event Action? Progressed;

    public async Task RunAsync(CancellationToken stop)
    {
        using (live.Follow(options => Use(options.Conditions.Checks, stop)))
        {
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var running = entries.Values.Select(entry => entry.Running).ToList();
        Use([], stop);
        await Task.WhenAll(running);
    }

    /// <summary>Null: it has not run with these settings.</summary>
    internal CheckRun? LastRunOf(CheckSetting check) =>
        entries.GetValueOrDefault(check.Name)?.Runner.LastRun is { } run && run.Check.IsSameAs(check) ? run : null;

    private void Use(ImmutableArray<CheckSetting> checks, CancellationToken stop)
    {
        foreach (var name in entries.Keys.Except(checks.Select(check => check.Name)))
        {
            entries.Remove(name, out var removed);
            using var limit = removed!.Limit;
            limit.Cancel();
        }

        foreach (var check in checks)
        {
            entries.GetOrAdd(check.Name, _ => Start(check, stop)).Runner.Use(check);
        }
    }

    private Entry Start(CheckSetting check, CancellationToken stop)
    {
        var runner = new CheckRunner(check, faults) { Progressed = () => Progressed?.Invoke() };
        var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var token = limit.Token;
        return new(
            runner,
            limit,
            Task.Run(() => supervisor.RunAsync(Feature, runner.RunAsync, token), CancellationToken.None)
        );
    }

    private sealed record Entry(CheckRunner Runner, CancellationTokenSource Limit, Task Running);
}
