using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Handlers;

/// <summary>The handlers that are connected to this node, and their running calls. Safe from any thread.</summary>
/// <param name="into">Receives who is here, and what they answer.</param>
/// <param name="time">Measures the deadlines of calls.</param>
public sealed class HandlerRoster(Action<Input> into, TimeProvider time)
{
    /// <summary>A program that has lost its connection is back in less, and its master asks nobody else while it takes it for connected here.</summary>
    private static readonly TimeSpan BackWithin = TimeSpan.FromSeconds(1);

    /// <summary>A signal to all of a service may end a program before this process has heard it.</summary>
    private static readonly TimeSpan SignalHeardWithin = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly SortedDictionary<string, List<IHandler>> present = new(StringComparer.Ordinal);
    private readonly HashSet<Task> running = [];
    private TaskCompletionSource added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Ends when this process is told to end, which may be seconds before it does. Null: no signal comes.</summary>
    public Task? Signalled { get; init; }

    /// <summary>A handler is here now. Disposing the result takes it away.</summary>
    /// <remarks>Two connections of one name are one handler: the newest gets the calls.</remarks>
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

    /// <summary>Starts a call; its one result comes as <see cref="Input.HandlerAnswered"/>, whatever the handler does.</summary>
    /// <param name="stop">This process ends: only what is done by then is still answered.</param>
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

    /// <summary>Ends when no call runs, also none that has begun meanwhile.</summary>
    public async Task DrainAsync()
    {
        while (true)
        {
            Task[] calls;
            lock (gate)
            {
                // One that has ended may still be listed, until those who wait for it have been told.
                calls = [.. running.Where(call => !call.IsCompleted)];
            }

            if (calls.Length == 0)
            {
                return;
            }

            await Task.WhenAll(calls);
        }
    }

    /// <summary>Null: it has left, and is not back in time.</summary>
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
            // A handler that ignores its token is left to itself at its deadline.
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

        // Whatever its status: one that catches the signal to tidy up ends as it likes.
        var sharesSignals = handler is { SharesSignals: true };
        if (result.Outcome == HandlerOutcome.Failed && sharesSignals)
        {
            await AwaitSignalAsync(call.Deadline - time.GetElapsedTime(started), stop);
        }

        // Whatever ends because this process does has said nothing of its work: the next process is asked anew.
        var isEnding = stop.IsCancellationRequested || (sharesSignals && Signalled is { IsCompleted: true });
        if (result.Outcome == HandlerOutcome.Done || !isEnding)
        {
            Answer(call, result);
        }
    }

    /// <summary>For no more than half of what is left until the deadline: a failure is still heard in time.</summary>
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

    /// <summary>The runtime's timers count in coarse ticks and fire up to some milliseconds early; told by then, a handler that has until the
    /// instant at which its master answers would be called failed, and not "not heard in time".</summary>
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
