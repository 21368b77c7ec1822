using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Options;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <param name="Failure">Null: it passed.</param>
/// <param name="HasProvenNode">This run, or an earlier one with the same settings, had a result that was not critical.</param>
internal sealed record CheckRun(CheckSetting Check, long EndedAtMs, string? Failure, bool HasProvenNode);

/// <summary>Runs one check at its interval, never twice at a time.</summary>
internal sealed class CheckRunner(CheckSetting check, IFaultSink faults)
{
    private const int Terminated = 128 + 15;

    private readonly Channel<bool> changed = Channel.CreateBounded<bool>(1);
    private volatile CheckSetting? reloaded;
    private volatile CheckRun? lastRun;
    private ProgramSession? session;
    private long failures;

    public CheckRun? LastRun => lastRun;

    /// <summary>Called after the first run with each set of settings, and after the first that proves the node.</summary>
    public Action? Progressed { get; init; }

    /// <summary>If the settings differ, the check runs with them at once, or as soon as its current run has ended.</summary>
    public void Use(CheckSetting next)
    {
        if (!next.IsSameAs(reloaded ?? check))
        {
            reloaded = next;
            changed.Writer.TryWrite(true);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            if (changed.Reader.TryRead(out _))
            {
                (check, failures) = (reloaded!, 0);
            }

            try
            {
                await RunOnceAsync(stop).WaitAsync(stop);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                // The machine may be out of descriptors, threads or memory.
                Report(Failure($"could not be run: {error.Message}"));
            }

            using var interval = CancellationTokenSource.CreateLinkedTokenSource(stop);
            interval.CancelAfter(TimeSpan.FromSeconds(check.IntervalSeconds));
            Task change = changed.Reader.WaitToReadAsync(interval.Token).AsTask();
            await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
        }
    }

    public async Task RunOnceAsync(CancellationToken stop)
    {
        if (session is not null && await BlockingCall.StartAsync(session.Kill) is { } stuck)
        {
            Report(Failure($"not run: process {stuck} of an earlier run cannot be killed"));
            return;
        }

        var command = ProgramSession.Launch("echo $$", check.Command) with { WorkingDirectory = "/" };
        var result = await ProcessRunner.RunAsync(command, TimeSpan.FromSeconds(check.TimeoutSeconds), stop);
        if (result.ExitCode == Terminated)
        {
            // systemd signals the whole unit, so rasd may be about to stop too.
            await Task.Delay(TimeSpan.FromSeconds(5), stop);
        }

        var parts = result.Output.Split('\n', 2);
        Report(Judge(result with { Output = parts.ElementAtOrDefault(1) ?? "" }));
        session = int.TryParse(parts[0], out var pid)
            ? await BlockingCall.StartAsync(() => ProgramSession.Find(pid))
            : null;
    }

    private static string? FirstLine(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();

    private void Report(Fault? fault)
    {
        failures = fault is null ? 0 : failures + 1;
        if (fault is null)
        {
            faults.Pass(check.Name);
        }
        else if (failures >= check.Attempts)
        {
            faults.Report(fault);
        }

        var before = lastRun is { } run && ReferenceEquals(run.Check, check) ? run : null;
        var isProven = before?.HasProvenNode == true || fault is null or { Severity: < ConditionSeverity.Critical };
        lastRun = new(check, ConditionTracker.Now, fault?.Reason, isProven);
        if (before?.HasProvenNode != isProven)
        {
            Progressed?.Invoke();
        }
    }

    private Fault? Judge(ProcessResult result)
    {
        if (result.ExitCode == 0)
        {
            return null;
        }

        // NHC exits with 1, with the number of failed tests, or with 142 when its watchdog ends a test that hangs.
        ConditionSeverity? severity = (check.ExitCodes, result.ExitCode) switch
        {
            ("nagios", 1) => ConditionSeverity.Warning,
            ("nagios", 2) or ("npd", 1) or ("nhc", < 126 or 142) => ConditionSeverity.Critical,
            _ => null,
        };

        // A Nagios plugin's performance data follows a bar.
        var line = FirstLine(check.ExitCodes == "nagios" ? result.Output.Split('|')[0] : result.Output)
            ?? FirstLine(result.Error);
        var outcome = result.IsTimedOut ? $"timed out after {check.TimeoutSeconds} s" : result.Summary;
        return severity is { } known
            ? Failure(line ?? outcome) with
            {
                Severity = ConditionPolicies.Capped(known, check),
            }
            : Failure(line is null ? outcome : $"{outcome}: {line}");
    }

    private Fault Failure(string reason) => new(Fault.Check, check.Name, reason);
}
