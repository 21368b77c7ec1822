using ClusterRas.Protocol;

namespace ClusterRas.Node.Attachments;

internal static partial class AttachmentLog
{
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "attachment.added",
        Message = "Incident {Incident}: {Type} from {Source}: {Summary}"
    )]
    public static partial void AttachmentAdded(
        this ILogger log,
        IncidentId incident,
        string type,
        string source,
        string summary
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "attachment.refused",
        Message = "Cannot attach {Type} from {Source} to incident {Incident}: {Reason}"
    )]
    public static partial void AttachmentRefused(
        this ILogger log,
        string type,
        string source,
        IncidentId incident,
        string reason
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "attachment.store_failed",
        Message = "Cannot update the attachment store: {Reason}"
    )]
    public static partial void AttachmentStoreFailed(this ILogger log, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.action",
        Message = "{By} requested {Action} {Detail} on {Node} (entry {Index})"
    )]
    public static partial void ActionAudited(
        this ILogger log,
        string by,
        string action,
        string detail,
        string node,
        long index
    );
}
