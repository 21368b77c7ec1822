using System.Diagnostics.CodeAnalysis;
using ClusterRas.Protocol;
using Polly;
using Polly.Retry;

namespace ClusterRas.Transport.Grpc;

/// <summary>Dials a link whenever it has no connection, and dials a second connection on request.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphore holds no handle: nobody asks it for one.")]
internal sealed class LinkDialler(GrpcLink link, GrpcTransport transport)
{
    // A request for a second connection expires after this time. The core repeats it every second while the link is suspect.
    private static readonly TimeSpan DialRequestExpiresAfter = TimeSpan.FromMilliseconds(2500);

    // Only one attempt runs at a time, so that both ends agree on which connection is newer.
    private readonly SemaphoreSlim dialling = new(1);
    private readonly ResiliencePipeline<Attempt> redial = Redial(transport.Options);
    private readonly Lock gate = new();
    private Instant requestedAt;
    private LinkConnection? requestedBeside;
    private bool isDialRequestUnread;
    private bool isDiallingBeside;

    /// <summary>Dials whenever the link has no connection, until the link ends.</summary>
    public async Task RunAsync()
    {
        var stop = link.Ending;
        _ = transport.Resolver.ResolveAsync(link.Address);
        try
        {
            while (true)
            {
                await link.WhenDownAsync(stop);
                if (link.IsFirstDialler || await StandsInAsync(stop))
                {
                    await redial.ExecuteAsync(static (self, stop) => self.AttemptAsync(stop), this, stop);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The link has ended.
        }
    }

    /// <summary>Dials a connection beside the present one; returns at once.</summary>
    public void DialBeside()
    {
        lock (gate)
        {
            requestedAt = link.Now;
            // Update this even while dialling, because the suspect connection may now be one that opened meanwhile.
            requestedBeside = link.Newest;
            isDialRequestUnread = true;
            BeginDialBeside();
        }
    }

    private static ResiliencePipeline<Attempt> Redial(GrpcTransportOptions options) =>
        new ResiliencePipelineBuilder<Attempt>()
            .AddRetry(
                new RetryStrategyOptions<Attempt>
                {
                    ShouldHandle = static attempt => new(attempt.Outcome is { Exception: null, Result.IsDone: false }),
                    MaxRetryAttempts = int.MaxValue,
                    BackoffType = DelayBackoffType.Exponential,
                    Delay = options.RedialFirst,
                    MaxDelay = options.RedialMax,
                    UseJitter = true,
                    DelayGenerator = attempt =>
                        new(
                            attempt.Outcome.Result.WasShortLived
                                ? PauseAfterALoss(options, attempt.AttemptNumber)
                                : null
                        ),
                }
            )
            .Build();

    // The peer was just heard, so its heartbeat timeout is running. If its rasd has exited, we must redial and see the refusal before it is
    // declared unresponsive.
    private static TimeSpan PauseAfterALoss(GrpcTransportOptions options, int attemptNumber) =>
        TimeSpan.FromSeconds(
            Math.Min(
                Math.ScaleB(options.RedialFirst.TotalSeconds, attemptNumber),
                Math.Min(options.RedialMax.TotalSeconds, options.StandInAfter.TotalSeconds)
            )
        );

    /// <summary>Waits for the peer to dial first. Returns true if it has not connected in time, so that this node must dial.</summary>
    private async Task<bool> StandsInAsync(CancellationToken stop)
    {
        var up = link.WhenUpAsync(stop);
        var first = await Task.WhenAny(up, Task.Delay(transport.Options.StandInAfter, stop));
        stop.ThrowIfCancellationRequested();
        return first != up && !link.IsOpen;
    }

    private async ValueTask<Attempt> AttemptAsync(CancellationToken stop)
    {
        if (link.IsOpen)
        {
            return Attempt.Done;
        }

        if (await DialAsync(stop) is not { } connection)
        {
            return link.IsOpen ? Attempt.Done : Attempt.Failed;
        }

        // Back off from a peer that accepts the connection and then drops it.
        await Task.WhenAny(connection.Ended, Task.Delay(transport.Options.Lifetime, stop));
        return connection.Ended.IsCompleted ? Attempt.ShortLived : Attempt.Done;
    }

    private void BeginDialBeside()
    {
        if (!isDiallingBeside && requestedBeside is not null)
        {
            isDiallingBeside = true;
            transport.Running.Add(Task.Run(DialBesideAsync));
        }
    }

    private async Task DialBesideAsync()
    {
        try
        {
            await redial.ExecuteAsync(static (self, stop) => self.AttemptBesideAsync(stop), this, link.Ending);
        }
        catch (OperationCanceledException) when (link.Ending.IsCancellationRequested)
        {
            // The link has ended.
        }
        finally
        {
            lock (gate)
            {
                isDiallingBeside = false;
                // A request that came after the last attempt began did not start a task, because this one was still running.
                if (isDialRequestUnread && !link.Ending.IsCancellationRequested)
                {
                    BeginDialBeside();
                }
            }
        }
    }

    private async ValueTask<Attempt> AttemptBesideAsync(CancellationToken stop)
    {
        lock (gate)
        {
            isDialRequestUnread = false;
            if (link.Now - requestedAt > DialRequestExpiresAfter || link.Newest != requestedBeside)
            {
                return Attempt.Done;
            }
        }

        return await DialAsync(stop) is null ? Attempt.Failed : Attempt.Done;
    }

    private async Task<DialledConnection?> DialAsync(CancellationToken stop)
    {
        await dialling.WaitAsync(stop);
        try
        {
            var attempt = new LinkAttempt(link, transport);
            var connection = await attempt.RunAsync(stop);
            transport.Options.Rejections?.Invoke(link.Id, attempt.Loss == LinkLoss.Rejected ? attempt.Reason : null);
            if (connection is not null)
            {
                if (link.TryAdd(connection))
                {
                    transport.Running.Add(Task.Run(() => connection.RunAsync(link), CancellationToken.None));
                    return connection;
                }

                connection.HangUp();
            }
            else
            {
                stop.ThrowIfCancellationRequested();
                link.NoteFailed(attempt.Loss, attempt.Reason);
            }

            return null;
        }
        finally
        {
            dialling.Release();
        }
    }

    // This is not an enum, because Polly preserves all members of its result type, and an enum's cannot be compiled ahead of time.
    private readonly record struct Attempt(bool IsDone, bool WasShortLived)
    {
        public static Attempt Done => new(true, false);

        public static Attempt Failed => default;

        public static Attempt ShortLived => new(false, true);
    }
}
