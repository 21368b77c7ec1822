namespace ClusterRas.Agent;

/// <summary>Whether the agent's calls to the servers succeed. Thread-safe.</summary>
internal sealed class CallRecord
{
    private volatile Failure? failure;

    /// <summary>Null: the last call reached a server.</summary>
    public Failure? Failing => failure;

    public void NoteSuccess() => failure = null;

    public void NoteFailure(string reason) => failure = new(failure?.SinceMs ?? ServerContact.NowMs, reason);

    /// <param name="SinceMs">When the first call failed after the last success.</param>
    /// <param name="Reason">Of the latest.</param>
    internal sealed record Failure(long SinceMs, string Reason);
}
