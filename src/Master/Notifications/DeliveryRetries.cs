using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Polly;
using Polly.Retry;

namespace ClusterRas.Master.Notifications;

/// <summary>Repeats the attempts of one channel with a backoff. Every failure is retried, since an operator can repair any.</summary>
/// <param name="giveUpAfter">See <see cref="ChannelPolicy.GiveUpAfter"/>.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The token source has no timer and no handle.")]
public sealed class DeliveryRetries(INotificationDelivery delivery, TimeSpan? giveUpAfter, TimeProvider time)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    // A node can be back from a panic sooner than a mail server from its outage.
    private static readonly TimeSpan RetriedAtLeast = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource retired = new();
    private int panicsInFlight;

    /// <summary>A reload has replaced the channel. Running attempts finish, and the other deliveries end without an outcome.</summary>
    public void Retire() => _ = retired.CancelAsync();

    /// <summary>Tries until the receiver has it, or it is given up. Throws only for <paramref name="stop"/>.</summary>
    /// <param name="isOpen">Whether an incident of the message is still open.</param>
    /// <param name="isMaster">Asked after each wait: false ends the delivery without an outcome.</param>
    /// <param name="failed">Gets each attempt that failed and will be repeated.</param>
    /// <returns>Null: the next master continues.</returns>
    public async Task<DeliveryOutcome?> DeliverAsync(
        Notification notification,
        Func<bool> isOpen,
        Func<bool> isMaster,
        Action<FailedTry> failed,
        CancellationToken stop
    )
    {
        var isPanic = ChannelQueue.IsPanic(notification.Kind, notification.Moment);
        var (began, tries) = (time.GetTimestamp(), 0);
        var pipeline = new ResiliencePipelineBuilder<DeliveryOutcome?> { TimeProvider = time }
            .AddRetry(
                new RetryStrategyOptions<DeliveryOutcome?>
                {
                    MaxRetryAttempts = int.MaxValue,
                    Delay = FirstPause,
                    MaxDelay = PauseMax,
                    BackoffType = DelayBackoffType.Exponential,
                    UseJitter = true,
                    ShouldHandle = attempt =>
                        ValueTask.FromResult(attempt.Outcome.Result is { IsTaken: false } && MayRetry(began, isOpen)),
                    OnRetry = retry =>
                    {
                        var next = Longer(retry.RetryDelay, delivery.PauseLeft);
                        failed(new(notification, notification.Attempt + tries - 1, next, retry.Outcome.Result!.Detail));
                        return ValueTask.CompletedTask;
                    },
                }
            )
            .Build();
        using var waits = CancellationTokenSource.CreateLinkedTokenSource(stop, retired.Token);
        Interlocked.Add(ref panicsInFlight, isPanic ? 1 : 0);
        try
        {
            var last = await pipeline.ExecuteAsync(AttemptAsync, waits.Token);
            return last is null || (!last.IsTaken && retired.IsCancellationRequested)
                ? null
                : last with
                {
                    Detail = string.Create(
                        CultureInfo.InvariantCulture,
                        $"{last.Detail}, {tries} {(tries == 1 ? "try" : "tries")}"
                    ),
                };
        }
        catch (OperationCanceledException) when (retired.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            Interlocked.Add(ref panicsInFlight, isPanic ? -1 : 0);
        }

        async ValueTask<DeliveryOutcome?> AttemptAsync(CancellationToken token)
        {
            if (tries > 0 || delivery.PauseLeft > TimeSpan.Zero)
            {
                await WaitForTurnAsync(isPanic, token);
                if (!isMaster())
                {
                    return null;
                }
            }

            var attempt = notification with { Attempt = notification.Attempt + tries++ };
            return await delivery.AttemptAsync(attempt, stop);
        }
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private bool MayRetry(long began, Func<bool> isOpen)
    {
        var next = time.GetElapsedTime(began) + delivery.PauseLeft;
        return giveUpAfter is { } limit ? next < limit : next < RetriedAtLeast || isOpen();
    }

    private async Task WaitForTurnAsync(bool isPanic, CancellationToken stop)
    {
        while (delivery.PauseLeft is { Ticks: > 0 } pause)
        {
            await Task.Delay(Longer(pause, FirstPause), time, stop);
        }

        // A rate-limited receiver's next free turn belongs to a panic.
        var yieldedAt = time.GetTimestamp();
        while (!isPanic && Volatile.Read(ref panicsInFlight) > 0 && time.GetElapsedTime(yieldedAt) < PauseMax)
        {
            await Task.Delay(FirstPause, time, stop);
        }
    }
}
