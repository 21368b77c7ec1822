using System.Text;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Options;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <param name="Outcome">Such as "exit status 0; 1 file".</param>
/// <param name="Archive">See <see cref="CollectedFiles.Archive"/>.</param>
internal sealed record CollectorResult(bool IsSuccess, string Outcome, string Output, byte[] Archive);

/// <summary>Runs the collector of one type of condition within its limits. The caller never runs it twice at a time.</summary>
/// <param name="owner">Names its directories.</param>
internal sealed class CollectorRunner(string owner)
{
    private static readonly TimeSpan MeasureEvery = TimeSpan.FromMilliseconds(100);

    private ProgramSession? leftOver;

    public async Task<CollectorResult> RunAsync(CollectorSetting collector, NewCondition cause, CancellationToken stop)
    {
        try
        {
            if (await KillLeftOverAsync() is { } stuck)
            {
                return new(false, $"not run: process {stuck} of an earlier run cannot be killed", "", []);
            }

            var directory = new CollectorDirectory(owner);
            try
            {
                return await RunInAsync(directory, collector, cause, stop);
            }
            finally
            {
                await BlockingCall.StartAsync(directory.Remove);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new(false, $"could not be run: {error.Message}", "", []);
        }
    }

    private static ProcessCommand CommandOf(CollectorSetting collector, NewCondition cause, string directory) =>
        ProgramSession.Launch($"{CollectorDirectory.Prologue}; exec 2>&1", collector.Command) with
        {
            WorkingDirectory = directory,
            Output = new OutputLimit(Attachment.MaxTextBytes, KeepsTail: true),
            Environment =
            [
                ("CLUSTERRAS_INCIDENT", $"{cause.Incident}"),
                ("CLUSTERRAS_CONDITION", cause.Condition.Type),
                ("CLUSTERRAS_SUBJECT", cause.Condition.Subject),
                ("CLUSTERRAS_SEVERITY", cause.Condition.SeverityName),
            ],
        };

    /// <returns>Why it was killed for what it had written; null: it was not.</returns>
    private static async Task<string?> LimitSizeAsync(CollectorDirectory directory, Task running)
    {
        string? reason = null;
        while (true)
        {
            await running.WaitAsync(MeasureEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsCompleted)
            {
                return reason;
            }

            var found = await BlockingCall.StartAsync<string?>(KillOnViolation);
            reason ??= found;
        }

        string? KillOnViolation()
        {
            try
            {
                if (directory.Violation() is not { } violation || directory.FindSession() is not { } session)
                {
                    return null;
                }

                _ = session.Kill();
                return violation;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The machine may be out of descriptors. The timeout still applies.
                return null;
            }
        }
    }

    private static CollectorResult ResultOf(ProcessResult result, string? limit, CollectedFiles files)
    {
        var isOutputCut = Encoding.UTF8.GetByteCount(result.Output) >= Attachment.MaxTextBytes;
        string[] parts =
        [
            limit ?? result.Summary,
            isOutputCut ? $"only the last {Attachment.MaxTextBytes >> 10} KiB of its output are kept" : "",
            files.Archive.Length > 0 ? $"the export has {files.Count} {(files.Count == 1 ? "file" : "files")}" : "",
            files.CutCount > 0 ? $"{files.CutCount} cut to fit {CollectorParts.BytesMax >> 20} MiB" : "",
            files.Omission,
        ];
        var outcome = string.Join("; ", parts.Where(static part => part.Length > 0));
        var isSuccess = limit is null && result.ExitCode == 0 && files.Omission.Length == 0;
        return new(isSuccess, outcome, result.Output, files.Archive);
    }

    private async Task<CollectorResult> RunInAsync(
        CollectorDirectory directory,
        CollectorSetting collector,
        NewCondition cause,
        CancellationToken stop
    )
    {
        var timeout = TimeSpan.FromSeconds(collector.TimeoutSeconds);
        var running = ProcessRunner.RunAsync(CommandOf(collector, cause, directory.Work), timeout, stop);
        var violation = await LimitSizeAsync(directory, running);
        leftOver = await BlockingCall.StartAsync(directory.FindSession);
        await KillLeftOverAsync();

        var result = await running;
        var limit = violation ?? (result.IsTimedOut ? $"killed after {collector.TimeoutSeconds} s" : null);
        try
        {
            var files = await BlockingCall.StartAsync(() => directory.Pack(CollectorParts.BytesMax));
            return ResultOf(result, limit, files);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ResultOf(result, $"{limit ?? result.Summary}; its files are lost: {error.Message}", new([], 0, 0));
        }
    }

    /// <returns>The pid of a process that does not die, such as one that waits for a dead GPU.</returns>
    private async Task<int?> KillLeftOverAsync() =>
        leftOver is null ? null : await BlockingCall.StartAsync(leftOver.Kill);
}
