using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

/// <summary>Keeps an exception in one feature from ending the process, and remembers it for health. Thread-safe.</summary>
/// <remarks>All servers get the same input, so one that ended a server would end them all.</remarks>
public sealed partial class FeatureSupervisor(TimeProvider time, ILoggerFactory logs)
{
    /// <summary>A failure stays in health this long. A feature that has run this long starts its back-off again.</summary>
    public static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(10);

    private const int MessageLengthMax = 200;

    private static readonly TimeSpan BackOffMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BackOffMax = TimeSpan.FromMinutes(1);

    // A stack trace for each of a flood of datagrams would fill the journal.
    private static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Failure> failures = [];
    private readonly ILogger log = logs.CreateLogger("rasd");
    private volatile Failure? latest;

    /// <summary>Whether <see cref="Recent"/> has any. It neither allocates nor locks.</summary>
    public bool HasRecent => latest is { } failure && time.GetElapsedTime(failure.At) < ShownFor;

    /// <summary>The features that have failed lately, by name.</summary>
    public IEnumerable<Failure> Recent =>
        failures
            .Values.Where(failure => time.GetElapsedTime(failure.At) < ShownFor)
            .OrderBy(failure => failure.Feature, StringComparer.Ordinal);

    /// <summary>Runs a task until it ends or is cancelled, and starts it again if it throws.</summary>
    /// <param name="run">Its first call is synchronous. Its token is cancelled when it fails, so that nothing of it runs twice.</param>
    public async Task RunAsync(string feature, Func<CancellationToken, Task> run, CancellationToken stop)
    {
        for (var backOff = BackOffMin; ; backOff = backOff * 2 < BackOffMax ? backOff * 2 : BackOffMax)
        {
            var startedAt = time.GetTimestamp();
            using (var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop))
            {
                try
                {
                    await run(attempt.Token);
                    return;
                }
                catch (OperationCanceledException) when (stop.IsCancellationRequested)
                {
                    return;
                }
                catch (Exception error) when (Contain(feature, error))
                {
                    await attempt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }

            backOff = time.GetElapsedTime(startedAt) < ShownFor ? backOff : BackOffMin;
            await Task.Delay(backOff, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>An exception filter around one input, such as a datagram. Records the failure.</summary>
    /// <returns>False: the process cannot go on.</returns>
    public bool Contain(string feature, Exception error)
    {
        if (error is OutOfMemoryException)
        {
            return false;
        }

        var now = time.GetTimestamp();
        var message = $"{error.GetType().Name}: {error.Message}";
        var first = new Failure(feature, message[..Math.Min(message.Length, MessageLengthMax)], 1, now, now);
        var failure = failures.AddOrUpdate(feature, first, (_, last) => Follow(last, first));
        latest = failure;
        if (failure.LoggedAt == now)
        {
            FeatureFailed(log, feature, error.ToString());
        }

        return true;
    }

    /// <summary>Records the failure of a task that nobody awaits, such as one delivery. The feature keeps running.</summary>
    public void Observe(string feature, Task task) =>
        task.ContinueWith(
            failed => Contain(feature, failed.Exception!.InnerException!),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

    public IEnumerable<HealthProblem> Problems(NodeStatus status) =>
        Recent.Select(failure =>
            HealthProblem.Warning(
                "feature_failed",
                status.OwnName(),
                $"on {status.OwnName()}, {failure}",
                "rasd keeps retrying; find feature.failed in its log, and report that as a bug"
            )
        );

    private Failure Follow(Failure last, Failure next) =>
        next with
        {
            Count = time.GetElapsedTime(last.At) < ShownFor ? last.Count + 1 : 1,
            LoggedAt = time.GetElapsedTime(last.LoggedAt) < LogEvery ? last.LoggedAt : next.At,
        };

    /// <summary group="rasd itself">One feature threw an exception. rasd drops that input or restarts the feature, and
    /// everything else keeps running.</summary>
    /// <remarks>Report it as a bug, with the stack trace in this line.</remarks>
    [LoggerMessage(Level = LogLevel.Error, EventName = "feature.failed", Message = "The {Feature} failed: {Reason}")]
    private static partial void FeatureFailed(ILogger log, string feature, string reason);

    /// <param name="Count">Failures that were less than <see cref="ShownFor"/> apart.</param>
    public sealed record Failure(string Feature, string Message, long Count, long At, long LoggedAt)
    {
        public override string ToString() =>
            $"the {Feature} has failed {(Count == 1 ? "once" : $"{Count} times")}: {Message}";
    }
}
