using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The answer to a report that was submitted over the API.</summary>
/// <param name="Verdict">None if the window ended first.</param>
/// <param name="IsLate">The answer came, but after the window.</param>
internal sealed record CallerAnswer(IncidentId? Incident, Verdict Verdict, ulong Result, bool IsLate);

/// <summary>API callers that wait for the answer to their report. A resubmitted report can have several callers.</summary>
internal sealed class CallerRegistry
{
    private readonly Lock gate = new();
    private readonly Dictionary<ReportId, List<Caller>> waiting = [];

    /// <summary>
    /// Registers a caller until the result is disposed. Call this before posting the report, or the answer may be missed.
    /// </summary>
    public Caller Come(ReportId report)
    {
        var caller = new Caller(this, report);
        lock (gate)
        {
            if (waiting.TryGetValue(report, out var callers))
            {
                callers.Add(caller);
            }
            else
            {
                waiting.Add(report, [caller]);
            }
        }

        return caller;
    }

    /// <summary>Answers every caller that waits for the report.</summary>
    /// <param name="found">
    /// Receives whether any caller was waiting. It runs under the lock, because the core drops duplicates of the report until it learns
    /// this, and a caller that registered in between would never be answered.
    /// </param>
    public void Answer(ReportId report, CallerAnswer answer, Action<bool>? found = null)
    {
        List<Caller>? callers;
        lock (gate)
        {
            waiting.Remove(report, out callers);
            found?.Invoke(callers is not null);
        }

        callers?.ForEach(caller => caller.Take(answer));
    }

    private void Leave(ReportId report, Caller caller)
    {
        lock (gate)
        {
            if (waiting.TryGetValue(report, out var callers) && callers.Remove(caller) && callers.Count == 0)
            {
                waiting.Remove(report);
            }
        }
    }

    internal sealed class Caller(CallerRegistry registry, ReportId report) : IDisposable
    {
        private readonly TaskCompletionSource<CallerAnswer> answer = new(
            TaskCreationOptions.RunContinuationsAsynchronously
        );

        public Task<CallerAnswer> Answer => answer.Task;

        internal void Take(CallerAnswer given) => answer.TrySetResult(given);

        /// <inheritdoc />
        public void Dispose() => registry.Leave(report, this);
    }
}
