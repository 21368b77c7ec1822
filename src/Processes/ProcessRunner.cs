using System.ComponentModel;
using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;

namespace ClusterRas.Processes;

/// <summary>Starts every external program that the product uses.</summary>
public static class ProcessRunner
{
    /// <summary>Runs a program until it exits. At the timeout or on cancellation, it and its descendants are killed.</summary>
    /// <remarks>Children that outlive their parent are left running.</remarks>
    /// <param name="time">Measures the timeout. Default: the system's clock.</param>
    /// <exception cref="OperationCanceledException"><paramref name="stop"/> was cancelled.</exception>
    public static Task<ProcessResult> RunAsync(
        ProcessCommand command,
        TimeSpan timeout,
        CancellationToken stop,
        TimeProvider? time = null
    )
    {
        try
        {
            // A start can block on a hung disk. It must block neither the caller nor the thread pool.
            return Task
                .Factory.StartNew(
                    () => SuperviseAsync(command, timeout, time ?? TimeProvider.System, stop),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
                .Unwrap();
        }
        catch (TaskSchedulerException)
        {
            return Task.FromResult(new ProcessResult { StartError = "cannot create a thread" });
        }
    }

    /// <summary>Like <see cref="RunAsync"/>, but blocks. In the daemon, do not call it on the thread pool.</summary>
    public static ProcessResult Run(ProcessCommand command, TimeSpan timeout, CancellationToken stop = default) =>
        SuperviseAsync(command, timeout, TimeProvider.System, stop).GetAwaiter().GetResult();

    /// <summary>Starts a long-lived program. The caller reads and writes its streams, limits its time, and disposes it.</summary>
    /// <exception cref="IOException">It cannot be started.</exception>
    public static Process Start(ProcessCommand command)
    {
        var start = new ProcessStartInfo(command.Program, command.Arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = command.Output is not null,
            RedirectStandardError = command.Error is not null,
            WorkingDirectory = command.WorkingDirectory,
        };
        if (!command.InheritsEnvironment)
        {
            start.Environment.Clear();
        }

        foreach (var (name, value) in command.Environment)
        {
            start.Environment[name] = value;
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error)
        {
            var errno = error.NativeErrorCode;
            throw new IOException($"{Marshal.GetPInvokeErrorMessage(errno)} ({errno})", error);
        }
    }

    /// <summary>Kills a program and its descendants. Returns false if it had already exited.</summary>
    public static bool Kill(Process process)
    {
        if (process.HasExited)
        {
            return false;
        }

        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (Exception error) when (error is InvalidOperationException or AggregateException or Win32Exception)
        {
            // It, or a descendant, has just exited or belongs to another user.
        }

        return true;
    }

    private static async Task<ProcessResult> SuperviseAsync(
        ProcessCommand command,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken stop
    )
    {
        // This also rejects Timeout.InfiniteTimeSpan.
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        using var timer = new CancellationTokenSource(timeout, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timer.Token);
        stop.ThrowIfCancellationRequested();
        Process process;
        try
        {
            process = Start(command);
        }
        catch (IOException error)
        {
            return new() { StartError = error.Message };
        }

        using (process)
        {
            using var streams = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
            var input = WriteAsync(process.StandardInput.BaseStream, command.Input, streams.Token);
            var output = ReadAsync(command.Output, () => process.StandardOutput, streams.Token);
            var errors = ReadAsync(command.Error, () => process.StandardError, streams.Token);
            var hasExited = await WaitOrKillAsync(process, command.WaitsAfterKill, limit.Token);

            streams.CancelAfter(command.OutputWait);
            var texts = await Task.WhenAll(output, errors);
            await streams.CancelAsync();
            await input;
            stop.ThrowIfCancellationRequested();
            return new()
            {
                ExitCode = hasExited ? process.ExitCode : null,
                IsTimedOut = !hasExited,
                Output = texts[0].Text,
                Error = texts[1].Text,
                IsOutputOpen = texts[0].IsOpen || texts[1].IsOpen,
            };
        }
    }

    /// <summary>Returns false if it was killed.</summary>
    private static async Task<bool> WaitOrKillAsync(Process process, bool waitsAfterKill, CancellationToken limit)
    {
        var wasKilled = false;
        using var killed = new CancellationTokenSource();

        // The kill is complete when Cancel returns: a daemon that is stopping does not wait for a continuation.
        using (
            limit.Register(() =>
            {
                wasKilled = Kill(process);
                killed.Cancel();
            })
        )
        {
            await process
                .WaitForExitAsync(waitsAfterKill ? CancellationToken.None : killed.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return !wasKilled;
    }

    private static Task<(string Text, bool IsOpen)> ReadAsync(
        OutputLimit? limit,
        Func<StreamReader> stream,
        CancellationToken stop
    ) =>
        limit is { } kept
            ? new OutputReader((PipeStream)stream().BaseStream, kept).ReadAsync(stop)
            : Task.FromResult(("", false));

    private static async Task WriteAsync(Stream pipe, string text, CancellationToken stop)
    {
        try
        {
            using (pipe)
            {
                await pipe.WriteAsync(Encoding.UTF8.GetBytes(text), stop);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // A program need not read its input.
        }
    }
}
