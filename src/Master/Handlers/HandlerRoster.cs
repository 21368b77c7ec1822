using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Handlers;

/// <summary>The handlers that are connected to this node, and their running calls. Safe from any thread.</summary>
/// <param name="into">Receives the list of connected handlers, and their results.</param>
/// <param name="time">Measures the deadlines of calls.</param>
public sealed class HandlerRoster(Action<Input> into, TimeProvider time)
{
    /// <summary>
    /// How long a call waits for a disconnected handler. It normally reconnects sooner, and the master tries no other node while it
    /// believes that the handler is connected here.
    /// </summary>
    private static readonly TimeSpan BackWithin = TimeSpan.FromSeconds(1);

    /// <summary>A signal to the whole service can kill a handler's program before rasd has processed the same signal.</summary>
    private static readonly TimeSpan SignalHeardWithin = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly SortedDictionary<string, List<IHandler>> present = new(StringComparer.Ordinal);
    private readonly HashSet<Task> running = [];
    private TaskCompletionSource added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Completes when this process gets a stop signal, which may be seconds before it exits. Null if there are no signals.
    /// </summary>
    public Task? Signalled { get; init; }

    /// <summary>Registers a handler until the result is disposed.</summary>
    /// <remarks>If two connections have the same name, the newest gets the calls.</remarks>
    public IDisposable Add(IHandler handler)
    {
        lock (gate)
        {
            if (!present.TryGetValue(handler.Declaration.Name, out var list))
            {
                list = [];
                present.Add(handler.Declaration.Name, list);
            }

            list.Add(handler);
            TellPresent();
            added.SetResult();
            added = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        return new Leave(this, handler);
    }

    /// <summary>Starts a call, which yields one <see cref="Input.HandlerAnswered"/> whatever the handler does.</summary>
    /// <param name="stop">Signals shutdown, after which only successful calls are answered.</param>
    public void Start(HandlerCall call, CancellationToken stop)
    {
        var task = RunAsync(call, stop);
        lock (gate)
        {
            running.Add(task);
        }

        _ = task.ContinueWith(
            done =>
            {
                lock (gate)
                {
                    running.Remove(done);
                }
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }

    /// <summary>Waits until no call is running, including calls that start meanwhile.</summary>
    public async Task DrainAsync()
    {
        while (true)
        {
            Task[] calls;
            lock (gate)
            {
                // A completed call stays in the set until its continuation has run.
                calls = [.. running.Where(call => !call.IsCompleted)];
            }

            if (calls.Length == 0)
            {
                return;
            }

            await Task.WhenAll(calls);
        }
    }

    /// <summary>Returns null if the handler has disconnected and does not return in time.</summary>
    private async Task<IHandler?> ConnectedAsync(string name, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(BackWithin, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
        while (true)
        {
            Task next;
            lock (gate)
            {
                if (present.TryGetValue(name, out var list))
                {
                    return list[^1];
                }

                next = added.Task;
            }

            await next.WaitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (over.IsCancellationRequested)
            {
                return null;
            }
        }
    }

    private async Task RunAsync(HandlerCall call, CancellationToken stop)
    {
        var started = time.GetTimestamp();
        using var timeout = new CancellationTokenSource(call.Deadline, time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        IHandler? handler = null;
        HandlerResult result;
        try
        {
            // WaitAsync abandons a handler that ignores its token at the deadline.
            handler = await ConnectedAsync(call.Handler, deadline.Token);
            result = handler is not null
                ? await handler.RunAsync(call, deadline.Token).WaitAsync(deadline.Token)
                : Result(call, HandlerOutcome.Absent, "disconnected before the call");
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            await AwaitAsync(call.Deadline, started, stop);
            result = Result(call, HandlerOutcome.TimedOut, "no answer by its deadline");
        }
#pragma warning disable CA1031 // A handler is foreign code: whatever it throws is its answer, and must not end the daemon.
        catch (Exception error)
#pragma warning restore CA1031
        {
            result = Result(call, HandlerOutcome.Failed, error.Message);
        }

        // The failure may be due to a stop signal that rasd has not seen yet. Wait for it whatever the exit status, because a program that
        // catches the signal can exit with any status.
        var sharesSignals = handler is { SharesSignals: true };
        if (result.Outcome == HandlerOutcome.Failed && sharesSignals)
        {
            await AwaitSignalAsync(call.Deadline - time.GetElapsedTime(started), stop);
        }

        // A call that was cut short by the shutdown says nothing about the handler's work. Send no result, so that the next process is
        // asked again.
        var isEnding = stop.IsCancellationRequested || (sharesSignals && Signalled is { IsCompleted: true });
        if (result.Outcome == HandlerOutcome.Done || !isEnding)
        {
            Answer(call, result);
        }
    }

    /// <summary>Waits for at most half of the remaining time, so that a real failure is still reported before the deadline.</summary>
    private async Task AwaitSignalAsync(TimeSpan left, CancellationToken stop)
    {
        if (Signalled is not null && left > TimeSpan.Zero)
        {
            var within = left / 2 < SignalHeardWithin ? left / 2 : SignalHeardWithin;
            await Signalled.WaitAsync(within, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Answer(HandlerCall call, HandlerResult result) =>
        into(new Input.HandlerAnswered(call.Incident, result) { Term = call.Term });

    /// <summary>
    /// Waits until the deadline has really passed, because .NET timers can fire a few milliseconds early. If the deadline is the instant at
    /// which the master answers, an early timeout would record the handler as failed instead of as not heard in time.
    /// </summary>
    private async Task AwaitAsync(TimeSpan deadline, long started, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && time.GetElapsedTime(started) < deadline)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1), time, CancellationToken.None);
        }
    }

    private static HandlerResult Result(HandlerCall call, HandlerOutcome outcome, string message) =>
        new(call.Handler, outcome, 0, FreeText.Clip(message));

    private void TellPresent() => into(new Input.HandlersPresent(new([.. present.Keys])));

    private void Remove(IHandler handler)
    {
        lock (gate)
        {
            if (present.TryGetValue(handler.Declaration.Name, out var list) && list.Remove(handler))
            {
                if (list.Count == 0)
                {
                    present.Remove(handler.Declaration.Name);
                }

                TellPresent();
            }
        }
    }

    private sealed class Leave(HandlerRoster roster, IHandler handler) : IDisposable
    {
        public void Dispose() => roster.Remove(handler);
    }
}
