using System.Text.Json;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Options;
using ClusterRas.Processes;

namespace ClusterRas.Local.Conditions;

/// <summary>Follows systemd-coredump's journal entries, which also cover crashes whose core was not stored.</summary>
internal sealed class CoreDumpSource(IReadOnlyList<WatchedProcess> processes, IFaultSink faults, ILogger log)
{
    private const int FirstUserId = 1000;
    private const string CorePattern = "/proc/sys/kernel/core_pattern";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    public async Task RunAsync(CancellationToken stop)
    {
        for (string? lastFailure = null; ; )
        {
            string failure;
            try
            {
                failure = await FollowAsync(isFirst: lastFailure is null, stop);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                failure = error.Message;
            }

            // systemd may stop journalctl just before it stops rasd.
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
            if (failure != lastFailure)
            {
                FaultLog.NoCoreDumps(log, lastFailure = failure);
            }

            await Task.Delay(RetryInterval, stop);
        }
    }

    /// <summary>Takes one line of <c>journalctl --output=json</c>.</summary>
    public void Add(string line)
    {
        try
        {
            using var entry = JsonDocument.Parse(line);
            if (entry.RootElement.ValueKind == JsonValueKind.Object)
            {
                Add(entry.RootElement);
            }
        }
        catch (JsonException)
        {
            // Old versions also print notices here.
        }
    }

    private void Add(JsonElement entry)
    {
        // Anyone can name a process or write an entry, but only journald sets _UID.
        var process = processes.FirstOrDefault(one =>
            one.Comm == Field("COREDUMP_COMM") && IsTrusted("COREDUMP_UID", one) && IsTrusted("_UID", one)
        );
        if (process is null || !long.TryParse(Field("__MONOTONIC_TIMESTAMP"), out var microseconds))
        {
            return;
        }

        var core = Field("COREDUMP_FILENAME");
        var signal = Field("COREDUMP_SIGNAL_NAME") ?? $"signal {Field("COREDUMP_SIGNAL")}";
        var reason =
            $"{process.Name} (pid {Field("COREDUMP_PID")}) crashed with {signal}{(core is null ? "; no core file" : "")}";
        faults.Report(
            new(Fault.ProcessCrash, process.Name, reason, Location: core ?? ""),
            microseconds,
            microseconds / 1000
        );

        string? Field(string name) =>
            entry.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
                ? value.GetString()
                : null;

        bool IsTrusted(string field, WatchedProcess one) =>
            uint.TryParse(Field(field), out var uid) && (uid < FirstUserId || uid == one.Uid);
    }

    /// <returns>Why it ended.</returns>
    private async Task<string> FollowAsync(bool isFirst, CancellationToken stop)
    {
        if (isFirst && !(await File.ReadAllTextAsync(CorePattern, stop)).Contains("systemd", StringComparison.Ordinal))
        {
            FaultLog.NoCoreDumps(log, "kernel.core_pattern does not name systemd-coredump; install that package");
        }

        var command = ProcessCommand.ViaShell([
            "journalctl",
            "--boot",
            "--follow",
            "--no-tail",
            "--output=json",
            "--output-fields=_UID,COREDUMP_UID,COREDUMP_COMM,COREDUMP_PID,COREDUMP_SIGNAL,COREDUMP_SIGNAL_NAME,COREDUMP_FILENAME",
            "MESSAGE_ID=fc2e22bc6ee647b6b90729ab34a250b1",
            .. processes.Select(one => $"COREDUMP_COMM={one.Comm}"),
        ]) with
        {
            Error = null,
        };
        using var journal = await BlockingCall.StartAsync(() => ProcessRunner.Start(command)).WaitAsync(stop);
        using var output = journal.StandardOutput;
        try
        {
            journal.StandardInput.Close();
            while (await output.ReadLineAsync(stop) is { } line)
            {
                Add(line);
            }

            await journal.WaitForExitAsync(stop);
            return $"journalctl ended with {new ProcessResult { ExitCode = journal.ExitCode }.Summary}; retrying";
        }
        finally
        {
            ProcessRunner.Kill(journal);
        }
    }
}
