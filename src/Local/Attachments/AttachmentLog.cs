using ClusterRas.Protocol;

namespace ClusterRas.Local.Attachments;

public static partial class AttachmentLog
{
    /// <summary group="Attachments">Evidence was added to an incident, or updated. Dump progress is not
    /// logged.</summary>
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

    /// <summary group="Attachments">Evidence could not be added to an incident.</summary>
    /// <remarks>Follow the reason. The evidence is still at its source.</remarks>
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

    /// <summary group="Attachments">This node cannot write or delete attachment text. Other nodes keep their
    /// copies.</summary>
    /// <remarks>Check the free space and permissions of the data directory.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "attachment.store_failed",
        Message = "Cannot update the attachment store: {Reason}"
    )]
    public static partial void AttachmentStoreFailed(this ILogger log, string reason);

    /// <summary group="Attachments">This server cannot read a file of attachment texts. It copies those texts from other
    /// servers, and tries the file again every minute.</summary>
    /// <remarks>Check the disk and the file's permissions. If the file is lost, delete it.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "attachment.unreadable",
        Message = "Cannot read attachment texts in {Reason}"
    )]
    public static partial void AttachmentsUnreadable(this ILogger log, string reason);

    /// <summary group="Attachments">An action on a node, such as a SysRq key, was recorded in the audit.</summary>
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
