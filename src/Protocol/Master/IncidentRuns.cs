namespace ClusterRas.Protocol;

/// <summary>The handlers of one incident, as this master runs them.</summary>
internal sealed class IncidentRuns(IncidentId id, List<HandlerRun> all)
{
    public IncidentId Id => id;

    public List<HandlerRun> All => all;

    /// <summary>The verdict is appended. The runs are kept until it is committed, or they would start again.</summary>
    public bool HasVerdict { get; set; }

    /// <summary>The dispatcher has dropped these runs, so their deadlines must not wake it.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>The earliest time at which a run needs attention.</summary>
    public Instant DueAt
    {
        get
        {
            var due = Instant.Never;
            foreach (var run in all)
            {
                if (run.Result is null && !IsRemoved)
                {
                    due = Instant.Min(due, Instant.Min(run.Due, run.SayAt));
                }
            }

            return due;
        }
    }
}
