using ClusterRas.Processes;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node;

/// <summary>The one thread that calls <see cref="NodeMachine.Step"/>. Everything else posts to it.</summary>
/// <remarks>
/// Queued inputs go before a due timer, so that a process that was paused sees its peers' heartbeats before it times them out. This cannot
/// cause a late ack, because the machine checks windows at every step.
/// </remarks>
internal sealed class NodeLoop : IDisposable
{
    /// <summary>Beyond this queue length, frames from peers are dropped, since peers resend them. Local reports are still queued.</summary>
    private const int QueueMax = 65_536;

    /// <summary>New log entries are sent after at most this many inputs, even if more inputs are queued.</summary>
    private const int TogetherMax = 64;

    private readonly NodeMachine machine;
    private readonly Action<IReadOnlyList<Effect>> run;
    private readonly Action<Exception> failed;
    private readonly RunRecording? recording;
    private readonly Lock gate = new();
    private readonly Processes.Wakeup wake = new();
    private readonly Thread thread;
    private readonly FloodGate[] floods;
    private List<object> queue = [];
    private List<object> batch = [];
    private long framesShed;
    private bool isWaiting;
    private volatile bool isStopping;

    /// <param name="machine">Only this loop may use it from now on.</param>
    /// <param name="run">Carries out the effects of one step, in order. It must not block.</param>
    /// <param name="failed">Called when a step throws. An invariant is then broken, so the node must send nothing more.</param>
    /// <param name="recording">If not null, records each step before its effects are carried out.</param>
    public NodeLoop(
        NodeMachine machine,
        Action<IReadOnlyList<Effect>> run,
        Action<Exception> failed,
        RunRecording? recording
    )
    {
        this.recording = recording;
        this.machine = machine;
        this.run = run;
        this.failed = failed;
        thread = new Thread(Run) { Name = "node loop", IsBackground = true };
        floods = [new FloodGate(EventKind.MemoryFault, Shed), new FloodGate(EventKind.LinkChange, Shed)];
    }

    /// <summary>Frames that were dropped because the queue was full.</summary>
    public long FramesShed => Interlocked.Read(ref framesShed);

    /// <summary>Null: entries are not dated.</summary>
    public WallClockWatch? WallClock { get; init; }

    public void Start() => thread.Start();

    /// <summary>Queues an input without blocking. Thread-safe.</summary>
    public void Post(Input input)
    {
        lock (gate)
        {
            if (queue.Count >= QueueMax && input is Input.Arrived)
            {
                framesShed++;
                return;
            }
        }

        Put(input);
    }

    /// <summary>Queues an input, and does something more urgent before it wakes the loop.</summary>
    public void Post(Input input, Action beforeWake) => Put(input, beforeWake);

    /// <summary>Reads from the machine between two steps.</summary>
    public Task<T> AskAsync<T>(Func<NodeMachine, Instant, T> question)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Put((Action)(() => answer.TrySetResult(question(machine, MonotonicClock.Now))));
        return answer.Task;
    }

    /// <summary>
    /// Stops the loop and waits for it. Queued reports are processed first, because few sources would deliver them again (L5).
    /// </summary>
    public void Dispose()
    {
        isStopping = true;
        wake.Set();
        if (thread.IsAlive && Thread.CurrentThread != thread)
        {
            thread.Join();
        }
    }

    private void Run()
    {
        // In a storm, every ack waits for this thread, while many others receive and store kernel logs.
        ThreadScheduling.PreferCurrent();
        var effects = new List<Effect>();
        try
        {
            while (!isStopping)
            {
                TakeBatch();
                if (WallClock?.Poll() is { } clockSet)
                {
                    batch.Insert(0, clockSet);
                }

                var nextTurn = HoldFloodsBack();
                for (var at = 0; at < batch.Count; at++)
                {
                    if (batch[at] is Input input)
                    {
                        var isFollowed = at + 1 < batch.Count && batch[at + 1] is Input && (at + 1) % TogetherMax != 0;
                        Step(input, effects, isFollowed);
                    }
                    else
                    {
                        ((Action)batch[at])();
                    }
                }

                batch.Clear();
                var now = MonotonicClock.Now;
                if (machine.NextWake <= now)
                {
                    Step(new Input.Woke(), effects, isFollowed: false);
                }
                else
                {
                    Wait(now, Instant.Min(machine.NextWake, nextTurn));
                }
            }

            TakeBatch();
            HoldFloodsBack();
            foreach (var report in batch.OfType<Input.Raised>().Concat(floods.SelectMany(flood => flood.TakeLast())))
            {
                Step(report, effects, isFollowed: false);
            }

            // Answer pending queries, whose callers may outlive this loop.
            foreach (var question in batch.OfType<Action>())
            {
                question();
            }
        }
#pragma warning disable CA1031 // Whatever broke, the process must end and say so: a half-done step is not to be trusted.
        catch (Exception error)
#pragma warning restore CA1031
        {
            failed(error);
        }
    }

    private void Step(Input input, List<Effect> effects, bool isFollowed)
    {
        effects.Clear();
        var now = MonotonicClock.Now;
        try
        {
            machine.Step(now, input, effects, isFollowed);
        }
        catch (Exception broken)
        {
            recording?.Note(now, input, isFollowed, effects, Instant.Never, broken);
            throw;
        }

        recording?.Note(now, input, isFollowed, effects, machine.NextWake, thrown: null);
        run(effects);
    }

    /// <summary>Only the first item of a burst signals the loop, which checks the queue again before it sleeps.</summary>
    private void Put(object item, Action? beforeWake = null)
    {
        bool wasWaiting;
        lock (gate)
        {
            queue.Add(item);
            (wasWaiting, isWaiting) = (isWaiting, false);
        }

        beforeWake?.Invoke();
        if (wasWaiting)
        {
            wake.Set();
        }
    }

    private void TakeBatch()
    {
        lock (gate)
        {
            (queue, batch) = (batch, queue);
            isWaiting = false;
        }
    }

    /// <summary>Moves rate-limited reports out of the batch, and appends those that are now due.</summary>
    /// <returns>When the next ones are due.</returns>
    private Instant HoldFloodsBack()
    {
        var (now, nextTurn) = (MonotonicClock.Now, Instant.Never);
        foreach (var flood in floods)
        {
            var kept = 0;
            for (var at = 0; at < batch.Count; at++)
            {
                if (batch[at] is not Input.Raised report || !flood.TryHold(now, report))
                {
                    batch[kept++] = batch[at];
                }
            }

            batch.RemoveRange(kept, batch.Count - kept);
            batch.AddRange(flood.Take(now));
            nextTurn = Instant.Min(nextTurn, flood.NextTurn);
        }

        return nextTurn;
    }

    private void Shed(ReportId reportId) => run([new Effect.Note(new DiagnosticEvent.OutboxShed(reportId))]);

    private void Wait(Instant now, Instant until)
    {
        lock (gate)
        {
            if (queue.Count > 0)
            {
                return;
            }

            isWaiting = true;
        }

        // Rounded up to whole milliseconds, so that timers that are close together share a step.
        wake.Wait(
            until == Instant.Never
                ? TimeSpan.MaxValue
                : TimeSpan.FromMilliseconds(Math.Ceiling((until - now).TotalMilliseconds))
        );
    }
}
