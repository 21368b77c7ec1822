using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>The one alarm for one failure of a member, however many rails and masters bring it. Its owner serializes calls.</summary>
/// <param name="record">What the subscribers are sent.</param>
internal sealed class FailureAlarm(MemberFailure failure, DeviceRecord record, AlarmHub hub)
{
    private static readonly TimeSpan ForwardEvery = TimeSpan.FromMilliseconds(250);

    private readonly TaskCompletionSource<AlarmOutcome> ack = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource? window;
    private Task<AlarmOutcome>? outcome;
    private bool isForwarding;

    public MemberFailure Failure => failure;

    /// <summary>Null until the failure is committed.</summary>
    public IncidentId? Incident { get; set; }

    /// <summary>Sends the alarm the first time, and again only if its subscribers were missing and one is here now.</summary>
    public Task<AlarmOutcome> AskAsync(TimeSpan left, bool hasSubscriber)
    {
        var wasMissed =
            outcome is
            { IsCompletedSuccessfully: true, Result.Outcome: HandlerOutcome.Absent or HandlerOutcome.Failed };
        if (outcome is null || (wasMissed && hasSubscriber && !ended.Task.IsCompleted))
        {
            outcome = AskOnceAsync(left);
        }

        return outcome;
    }

    /// <summary>Repeats a subscriber's ack until the incident is answered: a master drops it until it has started the handler.</summary>
    public async Task ForwardAckAsync(TimeSpan left, Action<AlarmOutcome> send)
    {
        if (isForwarding)
        {
            return;
        }

        isForwarding = true;
        Task over = ended.Task.WaitAsync(left);
        await Task.WhenAny(ack.Task, over).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!over.IsCompleted)
        {
            send(await ack.Task);
            await over.WaitAsync(ForwardEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await over.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Nobody waits for the subscribers any more.</summary>
    public void End()
    {
        ended.TrySetResult();
        _ = window?.CancelAsync();
    }

    private async Task<AlarmOutcome> AskOnceAsync(TimeSpan left)
    {
        var end = new CancellationTokenSource(left);
        window = end;
        var answer = await hub.AskAsync(record, end.Token);
        if (answer.Outcome == HandlerOutcome.Done)
        {
            ack.TrySetResult(answer);
        }

        return answer;
    }
}
