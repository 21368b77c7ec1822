using System.Diagnostics;

namespace ClusterRas.Harness.Core;

/// <summary>A supervised process. It is killed when disposed, or when this process ends.</summary>
public sealed class ChildProcess : IDisposable, IAsyncDisposable
{
    private const int TailLength = 40;

    private readonly Queue<string> tail = new();
    private readonly Launch launch;
    private readonly Process process;
    private readonly StreamWriter input;
    private readonly Lock gate = new();
    private int? exitCodeAtDisposal;

    public ChildProcess(IEnumerable<string> command, Launch? launch = null)
    {
        this.launch = launch ?? new();
        process = this.launch.Start(command);
        Id = process.Id;
        input = process.StandardInput;
        if (!this.launch.KeepsInputOpen)
        {
            input.Dispose();
        }

        Exited = process.WaitForExitAsync();
        Completion = Task.WhenAll(Exited, ReadAsync(process.StandardOutput), ReadAsync(process.StandardError));
        _ = Exited.ContinueWith(_ => ReleaseIfDisposed(), TaskScheduler.Default);
    }

    public int Id { get; }

    /// <summary>Null while it runs.</summary>
    public int? ExitCode
    {
        get
        {
            lock (gate)
            {
                return exitCodeAtDisposal ?? (process.HasExited ? process.ExitCode : null);
            }
        }
    }

    public bool HasExited => ExitCode is not null;

    /// <summary>Completes when the process has exited.</summary>
    public Task Exited { get; }

    /// <summary>Completes when all output has been delivered too. A descendant that holds the pipes delays it.</summary>
    public Task Completion { get; }

    /// <summary>The last lines of its output.</summary>
    public IReadOnlyList<string> Tail
    {
        get
        {
            lock (tail)
            {
                return File.Exists(launch.LogFile)
                    ? [.. File.ReadLines(launch.LogFile).TakeLast(TailLength)]
                    : [.. tail];
            }
        }
    }

    public string LastLine => Tail is [.., var last] ? last : "";

    /// <summary>Does not wait, and does nothing if it has exited.</summary>
    public void Signal(int signal)
    {
        if (!HasExited)
        {
            Posix.Signal(Id, signal);
        }
    }

    /// <summary>Waits for <see cref="Completion"/> and returns the exit code.</summary>
    /// <exception cref="TimeoutException">Not within a minute.</exception>
    public async Task<int> WaitAsync()
    {
        await Completion.WaitAsync(TimeSpan.FromMinutes(1));
        return ExitCode!.Value;
    }

    /// <summary>Sends SIGKILL and waits for the exit. The properties stay readable.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            if (exitCodeAtDisposal is null)
            {
                process.Kill(launch.KillsTree && !process.HasExited);
                process.WaitForExit();
                exitCodeAtDisposal = process.ExitCode;
                input.Dispose();
            }
        }

        ReleaseIfDisposed();
    }

    /// <summary>Also waits for the rest of the output.</summary>
    public async ValueTask DisposeAsync()
    {
        Dispose();
        await Completion;
    }

    // Disposing the Process before its exit event has been raised would leave Exited pending for ever.
    private void ReleaseIfDisposed()
    {
        lock (gate)
        {
            if (exitCodeAtDisposal is not null && Exited.IsCompleted)
            {
                process.Dispose();
            }
        }
    }

    private async Task ReadAsync(StreamReader reader)
    {
        using (reader)
        {
            while (await reader.ReadLineAsync() is { } line)
            {
                lock (tail)
                {
                    tail.Enqueue(line);
                    if (tail.Count > TailLength)
                    {
                        tail.Dequeue();
                    }
                }

                launch.OnLine?.Invoke(line);
            }
        }
    }
}
