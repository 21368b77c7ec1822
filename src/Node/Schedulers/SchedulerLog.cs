namespace ClusterRas.Node.Schedulers;

/// <summary>Log events of the controller for Slurm and Kubernetes.</summary>
internal static partial class SchedulerLog
{
    /// <summary group="Schedulers">The master has changed a node in the scheduler.</summary>
    [LoggerMessage(EventName = "scheduler.changed", Level = LogLevel.Information, Message = "Scheduler: {Change}")]
    public static partial void Done(ILogger log, string change);

    /// <summary group="Schedulers">What a dry run would do.</summary>
    [LoggerMessage(
        EventName = "scheduler.planned",
        Level = LogLevel.Information,
        Message = "Scheduler dry run: would {Action} {Target} ({Reason})"
    )]
    public static partial void Planned(ILogger log, string action, string target, string reason);

    /// <summary group="Schedulers">A release waits for its check to pass, or an eviction for proof of death.</summary>
    [LoggerMessage(EventName = "scheduler.waiting", Level = LogLevel.Information, Message = "Scheduler: {Reason}")]
    public static partial void Waiting(ILogger log, string reason);

    /// <summary group="Schedulers">The scheduler has refused a change. It is retried.</summary>
    /// <remarks>Check the permissions that rasd has in the scheduler, and rasctl scheduler status.</remarks>
    [LoggerMessage(EventName = "scheduler.failed", Level = LogLevel.Warning, Message = "Scheduler: {Reason}")]
    public static partial void Failed(ILogger log, string reason);

    /// <summary group="Schedulers">The scheduler or its settings cannot be read. It is retried.</summary>
    /// <remarks>rasctl health has the fix.</remarks>
    [LoggerMessage(
        EventName = "scheduler.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot use the scheduler: {Reason}"
    )]
    public static partial void Unavailable(ILogger log, string reason);
}
