namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of attachments.</summary>
internal static class AttachmentLogNames
{
    private const string Group = "Attachments";

    public static IReadOnlyList<LogName> All { get; } =
    [
        new(
            "attachment.added",
            Group,
            "Evidence was added to an incident, or updated. Dump progress is not logged.",
            ""
        ),
        new(
            "attachment.refused",
            Group,
            "Evidence could not be added to an incident.",
            "Follow the reason. The evidence is still at its source."
        ),
        new(
            "attachment.store_failed",
            Group,
            "This node cannot write or delete attachment text. Other nodes keep their copies.",
            "Check the free space and permissions of the data directory."
        ),
        new("operator.action", Group, "An action on a node, such as a SysRq key, was recorded in the audit.", ""),
    ];
}
