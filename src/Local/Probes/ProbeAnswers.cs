using System.Net;

namespace ClusterRas.Local.Probes;

/// <summary>Answers <c>/livez</c> and <c>/readyz</c>. Anybody may ask, so the reasons go only to the log. Thread-safe.</summary>
/// <param name="whyNotReady">Completes if the process works, with null if it is also ready.</param>
public sealed partial class ProbeAnswers(Func<Task<string?>> whyNotReady, TimeProvider time, ILogger log)
{
    public const string LivePath = "/livez";
    public const string ReadyPath = "/readyz";

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    // However many ask, the core gets only a few questions a second, and a hung one gets no more.
    private static readonly TimeSpan ReuseFor = TimeSpan.FromMilliseconds(100);

    private readonly Lock gate = new();
    private Task<string?>? latest;
    private long askedAt;
    private string? loggedReason;

    /// <returns>Null: the path is not a probe's.</returns>
    public async Task<TextAnswer?> AnswerAsync(string path)
    {
        if (path is not (LivePath or ReadyPath))
        {
            return null;
        }

        var check = Ask();
        await ((Task)check).WaitAsync(AnswerWithin, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isLive = check.IsCompletedSuccessfully;
        if (path == LivePath)
        {
            return Answer(isLive);
        }

        var reason = isLive ? await check : "it does not respond";
        LogIfNew(reason);
        return Answer(reason is null);
    }

    private static TextAnswer Answer(bool isOk) =>
        isOk ? new(HttpStatusCode.OK, "ok\n") : new(HttpStatusCode.ServiceUnavailable, "not ok\n");

    private Task<string?> Ask()
    {
        lock (gate)
        {
            if (latest is null || (latest.IsCompleted && time.GetElapsedTime(askedAt) >= ReuseFor))
            {
                (latest, askedAt) = (whyNotReady(), time.GetTimestamp());
            }

            return latest;
        }
    }

    private void LogIfNew(string? reason)
    {
        if (Interlocked.Exchange(ref loggedReason, reason) != reason)
        {
            LogReadiness(log, reason is null ? "ready" : $"not ready, because {reason}");
        }
    }

    /// <summary group="rasd itself">The answer to GET /readyz, or the reason for it, has changed.</summary>
    [LoggerMessage(Level = LogLevel.Information, EventName = "rasd.readiness", Message = "Readiness probe: {State}")]
    private static partial void LogReadiness(ILogger log, string state);
}
