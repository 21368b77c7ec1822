namespace ClusterRas.Schedulers;

/// <summary>Something outside this program went wrong. The message is for the operator.</summary>
public sealed class SchedulerException(string message) : Exception(message)
{
    /// <summary>Somebody changed the node after we had read it.</summary>
    public bool IsConflict { get; init; }

    /// <summary>That of an API server's refusal; null: there was no answer.</summary>
    public System.Net.HttpStatusCode? Status { get; init; }
}
