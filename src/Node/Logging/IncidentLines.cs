using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Log events of reports, acks and incidents.</summary>
internal static partial class IncidentLines
{
    /// <summary group="Reports and acks">A source on this node reported an event, and may be waiting for the
    /// ack.</summary>
    /// <remarks>Find the incident with rasctl events list.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "word.raised",
        Message = "{Kind} of {Victim} reported to this node ({Report}); {Left}"
    )]
    public static partial void ReportRaised(
        this ILogger log,
        EventKind kind,
        string victim,
        ReportId report,
        string left
    );

    /// <summary group="Reports and acks">A duplicate report arrived. Only the first is answered.</summary>
    [LoggerMessage(Level = LogLevel.Debug, EventName = "word.copy", Message = "Ignored a duplicate of report {Report}")]
    public static partial void CopySwallowed(this ILogger log, ReportId report);

    /// <summary group="Reports and acks">The master received a report from a witness.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "word.received",
        Message = "{Kind} reported by {Witness} ({Report})"
    )]
    public static partial void ReportReceived(this ILogger log, EventKind kind, string witness, ReportId report);

    /// <summary group="Reports and acks">A report names an address that is not in the topology. It opens no
    /// incident, and a sysSentry kernel gets an ack only from an xalarm subscriber.</summary>
    /// <remarks>Check whether the topology lacks a node: rasctl topology get.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "word.unknown",
        Message = "{Report} is about {Address}, which is not in the topology; no incident"
    )]
    public static partial void UnknownVictim(this ILogger log, ReportId report, string address);

    /// <summary group="Reports and acks">The master sent its answer to a witness.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "answer.sent",
        Message = "Answer {Verdict} for {Witness} ({Report}), incident {Incident}"
    )]
    public static partial void AnswerSent(
        this ILogger log,
        Verdict verdict,
        string witness,
        ReportId report,
        long incident
    );

    /// <summary group="Reports and acks">The master's answer arrived, and this node is acking the source.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "release.begun",
        Message = "Answer {Verdict} for {Report} received; sending the ack"
    )]
    public static partial void ReleaseBegun(this ILogger log, Verdict verdict, ReportId report);

    /// <summary group="Reports and acks">Gives the outcome of an ack.</summary>
    /// <remarks>If it was late, see rasctl logs explain window.over.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "release.done",
        Message = "{Outcome}: answer {Verdict} for {Report}; {Left}"
    )]
    public static partial void ReleaseDone(
        this ILogger log,
        ReleaseOutcome outcome,
        Verdict verdict,
        ReportId report,
        string left
    );

    /// <summary group="Reports and acks">A window ended without an answer. The kernel stopped waiting; rasd still
    /// delivers the report.</summary>
    /// <remarks>Check for a lost quorum (rasctl status) or a slow handler (rasctl events show ID).</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "window.over",
        Message = "The window of {Report} expired without an ack; still trying to deliver the report. Check rasctl status"
    )]
    public static partial void WindowEnded(this ILogger log, ReportId report);

    /// <summary group="Reports and acks">The queue of pending reports overflowed. The oldest OOM and link events are
    /// dropped first.</summary>
    /// <remarks>Check for a missing master (rasctl status) or a source that reports over 1,000 events a
    /// second.</remarks>
    [LoggerMessage(
        EventName = "outbox.shed",
        Message = "Too many pending reports: dropped {Report}, which is lost unless a voter has it"
    )]
    public static partial void OutboxShed(this ILogger log, LogLevel level, ReportId report);

    /// <summary group="Incidents">A majority of voters stored a new incident.</summary>
    /// <remarks>rasctl events show ID.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "incident.opened",
        Message = "Incident {Incident} is committed: {Kind} of {Victim} (term {Term})"
    )]
    public static partial void IncidentOpened(
        this ILogger log,
        long incident,
        EventKind kind,
        string victim,
        long term
    );

    /// <summary group="Incidents">The handlers' verdict was recorded.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "incident.answered",
        Message = "Incident {Incident}: handler verdict {Verdict}, result {Result}"
    )]
    public static partial void IncidentAnswered(this ILogger log, long incident, Verdict verdict, ulong result);

    /// <summary group="Incidents">A witness recorded the outcome of its ack.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "incident.released",
        Message = "Incident {Incident}: {Outcome} at {Witness}; {Left}"
    )]
    public static partial void IncidentReleased(
        this ILogger log,
        long incident,
        ReleaseOutcome outcome,
        string witness,
        string left
    );

    /// <summary group="Incidents">An incident closed: the node came back, cancelled the event or kept running, or an
    /// operator closed it.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "incident.closed",
        Message = "Incident {Incident} is closed: {Reason} {By}"
    )]
    public static partial void IncidentClosed(this ILogger log, long incident, CloseReason reason, string by);

    /// <summary group="Incidents">The master raised an alarm: a node reported a failure or became
    /// unresponsive.</summary>
    /// <remarks>rasctl events show ID.</remarks>
    [LoggerMessage(
        Level = LogLevel.Critical,
        EventName = "alarm",
        Message = "ALARM incident {Incident}: {Kind} of {Victim}"
    )]
    public static partial void Alarm(this ILogger log, long incident, EventKind kind, string victim);
}
