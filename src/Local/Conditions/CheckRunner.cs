using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Options;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <summary>Runs one check at its interval, never twice at a time.</summary>
internal sealed class CheckRunner(CheckSetting check, IFaultSink faults)
{
    /// <summary>
    /// Prints its pid and becomes the check; see <see cref="ProcessCommand.ViaShell"/>. A session of its own identifies what the check
    /// leaves behind, and keeps its <c>kill 0</c> from rasd. It does not share rasd's protection from the OOM killer.
    /// </summary>
    private const string Launcher = """
        echo $$
        unset NOTIFY_SOCKET WATCHDOG_PID WATCHDOG_USEC
        echo 0 2>/dev/null >/proc/self/oom_score_adj
        exec $(command -v setsid) "$0" "$@"
        """;

    private const int Terminated = 128 + 15;

    private CheckSession? session;
    private long failures;

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await RunOnceAsync(stop).WaitAsync(stop).ConfigureAwait(false);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                // The machine may be out of descriptors, threads or memory.
                Report(Failure($"could not be run: {error.Message}"));
            }

            await Task.Delay(TimeSpan.FromSeconds(check.IntervalSeconds), stop).ConfigureAwait(false);
        }
    }

    public async Task RunOnceAsync(CancellationToken stop)
    {
        if (session is not null && await BlockingCall.StartAsync(session.Kill).ConfigureAwait(false) is { } stuck)
        {
            Report(Failure($"not run: process {stuck} of an earlier run cannot be killed"));
            return;
        }

        var command = new ProcessCommand("/bin/sh", ["-c", Launcher, .. check.Command]) { WorkingDirectory = "/" };
        var result = await ProcessRunner
            .RunAsync(command, TimeSpan.FromSeconds(check.TimeoutSeconds), stop)
            .ConfigureAwait(false);
        if (result.ExitCode == Terminated)
        {
            // systemd signals the whole unit, so rasd may be about to stop too.
            await Task.Delay(TimeSpan.FromSeconds(5), stop).ConfigureAwait(false);
        }

        var parts = result.Output.Split('\n', 2);
        Report(Judge(result with { Output = parts.ElementAtOrDefault(1) ?? "" }));
        session = int.TryParse(parts[0], out var pid)
            ? await BlockingCall.StartAsync(() => CheckSession.Find(pid)).ConfigureAwait(false)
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
        var line =
            FirstLine(check.ExitCodes == "nagios" ? result.Output.Split('|')[0] : result.Output)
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
