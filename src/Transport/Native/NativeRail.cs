using System.Diagnostics.CodeAnalysis;

namespace ClusterRas.Transport;

/// <summary>One local address of a native transport. Opens its port, runs its links on it, and reopens the port when it is lost.</summary>
/// <param name="lifetime">A port that is lost sooner counts as a failed attempt.</param>
/// <param name="lookAgainAfter">The pause after a failed attempt.</param>
[SuppressMessage(
    "Reliability",
    "CA1001",
    Justification = "Whoever ends it may come after its end; the sources hold no handle."
)]
public abstract class NativeRail<TLink, TPort>(TimeSpan lifetime, TimeSpan lookAgainAfter) : INativeRail<TLink>
    where TLink : class, INativeLink<INativeAddress>
    where TPort : class, IDisposable
{
    private readonly Lock gate = new();
    private readonly Dictionary<TLink, CancellationTokenSource> runs = [];
    private readonly CancellationTokenSource leaving = new();
    private readonly TaskCompletionSource looked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TLink[] links = [];
    private PortUse? present;
    private CancellationTokenSource? lost;
    private string? lastReason;
    private bool isOutgrown;
    private long strangers;

    /// <inheritdoc />
    public Task Looked => looked.Task;

    /// <summary>The links of the current topology. Thread-safe.</summary>
    protected ReadOnlySpan<TLink> Links => links;

    /// <inheritdoc />
    public void Follow(TLink[] next)
    {
        lock (gate)
        {
            var before = links;
            links = next;
            Index(next);
            foreach (var gone in before.Except(next))
            {
                if (runs.TryGetValue(gone, out var run))
                {
                    _ = run.CancelAsync();
                }
                else
                {
                    gone.NoteGone();
                }
            }

            if (present is { } use)
            {
                Begin(next.Except(before), use);
            }
        }
    }

    /// <inheritdoc />
    public void Leave()
    {
        Follow([]);
        _ = leaving.CancelAsync();
    }

    /// <inheritdoc />
    public async Task RunAsync(CancellationToken ending)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(ending, leaving.Token);
        var stop = stopping.Token;
        while (!stop.IsCancellationRequested)
        {
            using var gone = CancellationTokenSource.CreateLinkedTokenSource(stop);
            lost = gone;
            string? reason = null;
            var port = await DriverCall.RunAsync(
                () => TryOpen(out reason),
                () => NoteNoPort(DriverCall.NoAnswer),
                stop
            );
            var openedAt = MonotonicClock.Now;
            looked.TrySetResult();
            if (port is not null)
            {
                lastReason = null;
                using (port)
                {
                    await UseAsync(port, gone.Token);
                }

                reason = "the device was lost";
            }

            if (stop.IsCancellationRequested || Interlocked.Exchange(ref isOutgrown, false))
            {
                continue;
            }

            NoteNoPort(reason ?? "no reason was given");

            // Reopen a port that had been working without a pause, because nothing is received while it is closed.
            if (port is null || MonotonicClock.Now - openedAt < lifetime)
            {
                await Task.WhenAny(Task.Delay(lookAgainAfter, stop));
            }
        }
    }

    /// <summary>Indexes the links by peer address. Called before any of them starts.</summary>
    protected abstract void Index(TLink[] next);

    /// <summary>Opens the port, on a separate thread because the driver may hang. Returns null with a reason on failure.</summary>
    protected abstract TPort? TryOpen(out string? reason);

    /// <summary>Calls <see cref="RunLinksAsync"/>; the port is disposed when this is done.</summary>
    protected abstract Task UseAsync(TPort port, CancellationToken stop);

    /// <summary>Logs why there is no port. Called only when the reason changes.</summary>
    protected abstract void TellNoPort(string reason);

    /// <summary>Runs the current links and those added later. Completes once it is stopped and all have ended.</summary>
    /// <param name="run">Starts a link on another thread, without blocking.</param>
    /// <param name="linksMax">The port is reopened if it gets more links than this.</param>
    protected async Task RunLinksAsync(Func<TLink, CancellationToken, Task> run, int linksMax, CancellationToken stop)
    {
        var use = new PortUse(run, linksMax, new RunningTasks(), stop);
        lock (gate)
        {
            present = use;
            Begin(links, use);
        }

        await Task.WhenAny(Task.Delay(Timeout.Infinite, stop));
        lock (gate)
        {
            present = null;
        }

        await use.Running.WhenEndedAsync();
    }

    /// <summary>Requests that the port be reopened. Thread-safe.</summary>
    /// <returns>False if it is already closing.</returns>
    protected bool GiveUpPort()
    {
        if (lost is not { IsCancellationRequested: false } inUse)
        {
            return false;
        }

        _ = inUse.CancelAsync();
        return true;
    }

    /// <summary>Counts a rejected message.</summary>
    /// <returns>True for the 1st, 2nd, 4th, 8th..., so that a flood of messages does not flood the log.</returns>
    protected bool IsStrangerToTell(out long count) => long.IsPow2(count = Interlocked.Increment(ref strangers));

    private void NoteNoPort(string reason)
    {
        if (reason != lastReason)
        {
            TellNoPort(reason);
            lastReason = reason;
        }

        foreach (var link in links)
        {
            link.NoteNoPort(reason);
        }

        looked.TrySetResult();
    }

    private void Begin(IEnumerable<TLink> added, PortUse use)
    {
        if (links.Length > use.LinksMax)
        {
            isOutgrown = true;
            GiveUpPort();
            return;
        }

        foreach (var link in added)
        {
            var stop = CancellationTokenSource.CreateLinkedTokenSource(use.Stop);
            runs.Add(link, stop);
            use.Running.Add(ForgetAfterAsync(link, use.Run(link, stop.Token)));
        }
    }

    private async Task ForgetAfterAsync(TLink link, Task run)
    {
        try
        {
            await run;
        }
        finally
        {
            lock (gate)
            {
                runs.Remove(link);
                if (!links.Contains(link))
                {
                    link.NoteGone();
                }
            }
        }
    }

    /// <summary>The state of an open port.</summary>
    private sealed record PortUse(
        Func<TLink, CancellationToken, Task> Run,
        int LinksMax,
        RunningTasks Running,
        CancellationToken Stop
    );
}
