namespace ClusterRas.Schedulers;

internal enum Trouble
{
    /// <summary>The scheduler or the cluster refused, or did not answer.</summary>
    Refused,

    /// <summary>Somebody changed the node after we had read it.</summary>
    Conflict,

    MissingProgram,
    Settings,
}

/// <summary>Something outside this program went wrong. The message is for the operator.</summary>
internal sealed class SchedulerException(string message, Trouble trouble = Trouble.Refused) : Exception(message)
{
    public Trouble Trouble => trouble;
}
