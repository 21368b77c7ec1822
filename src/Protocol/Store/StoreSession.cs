namespace ClusterRas.Protocol;

/// <summary>Tracks the requests in flight to the store, their failures and the back-off after them.</summary>
internal sealed class StoreSession(ProtocolOptions options, StepContext step)
{
    public static readonly TimeSpan BackOffMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(10);

    /// <summary>The state of each kind of request, indexed by StoreOperation.</summary>
    private readonly (bool IsBusy, Instant RetryAt, string? Problem)[] slots = new (bool, Instant, string?)[
        (int)StoreOperation.Upload + 1
    ];
    private (string? Problem, Instant At) logged;

    /// <summary>Why the store's log does not continue this node's copy, or null if it does.</summary>
    public string? Mismatch { get; set; }

    public string? Problem => Array.Find(slots, static slot => slot.Problem is not null).Problem ?? Mismatch;

    /// <summary>When the current problem began, or null if there is none.</summary>
    public Instant? FailingSince { get; private set; }

    /// <summary>When a request last failed.</summary>
    public Instant? FailedAt { get; private set; }

    public bool CanSend(StoreOperation operation) =>
        slots[(int)operation] is { IsBusy: false } slot && step.Now >= slot.RetryAt;

    /// <summary>Whether to send a write now. If it is no longer needed, its last failure and back-off are cleared.</summary>
    public bool ShouldSend(StoreOperation operation, bool isNeeded)
    {
        if (!isNeeded && !slots[(int)operation].IsBusy)
        {
            slots[(int)operation] = default;
        }

        return isNeeded && CanSend(operation);
    }

    public void Send(StoreRequest request)
    {
        slots[(int)request.Operation].IsBusy = true;
        step.Emit(new Effect.ToStore(request));
    }

    public void OnFinished(StoreEvent.Finished finished)
    {
        var failingFor = step.Now - (FailingSince ?? step.Now);
        var backOff = new TimeSpan(Math.Min(BackOffMax.Ticks, Math.Max(options.BeatEvery.Ticks, failingFor.Ticks / 8)));
        var isGood = (finished.Problem ?? Mismatch) is null;
        slots[(int)finished.Operation] = isGood ? default : (false, step.Now + backOff, finished.Problem);
        FailedAt = isGood ? FailedAt : step.Now;
    }

    /// <summary>Logs the start and end of a problem. A changed reason is logged at most once per <c>LogEvery</c>.</summary>
    public void NoteProblem()
    {
        var problem = Problem;
        FailingSince = problem is null ? null : FailingSince ?? step.Now;
        if (
            problem != logged.Problem
            && (problem is null || logged.Problem is null || step.Now - logged.At >= LogEvery)
        )
        {
            logged = (problem, step.Now);
            step.Note(new DiagnosticEvent.StoreProblem(problem));
        }
    }
}
