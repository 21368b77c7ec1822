using System.Collections.Concurrent;
using System.Threading.Channels;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Services;

/// <summary>Calls to subscribers that wait for their <c>Complete</c>.</summary>
/// <param name="time">Measures their deadlines.</param>
internal sealed class SubscribedHandlers(TimeProvider time)
{
    private readonly ConcurrentDictionary<(IncidentId Incident, string Handler, Term Term), OpenCall> open = new();

    /// <summary>Waits for the answer to one call.</summary>
    public async Task<HandlerResult> WaitAsync(HandlerCall call, CancellationToken stop)
    {
        var name = (call.Incident, call.Handler, call.Term);
        var waiting = new OpenCall(time.GetTimestamp(), call.Deadline);
        open[name] = waiting;
        try
        {
            return await waiting.Answer.Task.WaitAsync(stop);
        }
        finally
        {
            open.TryRemove(new(name, waiting));
        }
    }

    /// <summary>An answer has come.</summary>
    /// <param name="term">Of the call; 0: not said, it answers each master that has called.</param>
    /// <returns>False: nobody waits for it (any more); a second answer changes nothing.</returns>
    public bool Complete(IncidentId incident, Term term, HandlerResult result)
    {
        var isNew = false;
        foreach (var call in open.Keys)
        {
            if (
                (call.Incident, call.Handler) == (incident, result.Handler)
                && (term == default || term == call.Term)
                && open.TryRemove(call, out var waiting)
            )
            {
                // By the clock: the timer that ends a call is late on a busy machine.
                isNew |= time.GetElapsedTime(waiting.Began) < waiting.Deadline && waiting.Answer.TrySetResult(result);
            }
        }

        return isNew;
    }

    private sealed record OpenCall(long Began, TimeSpan Deadline)
    {
        public TaskCompletionSource<HandlerResult> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A handler that is connected by a gRPC stream.</summary>
internal sealed class SubscribedHandler(HandlerDeclaration declaration, SubscribedHandlers answers) : IHandler
{
    private const int CallsMax = 256;

    private readonly Channel<HandlerCall> calls = Channel.CreateBounded<HandlerCall>(CallsMax);

    /// <inheritdoc />
    public HandlerDeclaration Declaration => declaration;

    /// <summary>What is to be sent to the subscriber.</summary>
    public ChannelReader<HandlerCall> Calls => calls.Reader;

    /// <inheritdoc />
    public async Task<HandlerResult> RunAsync(HandlerCall call, CancellationToken stop)
    {
        var answer = answers.WaitAsync(call, stop);
        if (!calls.Writer.TryWrite(call))
        {
            return new HandlerResult(call.Handler, HandlerOutcome.Failed, 0, "the subscriber does not take its calls");
        }

        return await answer;
    }
}
