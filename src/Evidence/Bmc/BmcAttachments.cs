using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>The names of a BMC's attachments.</summary>
internal static class BmcAttachments
{
    public const string On = "on";
    public const string Off = "off";
    public const string Unknown = "unknown";

    /// <summary>The records since the node was last seen running.</summary>
    public const string New = "new";

    /// <summary>The end of the log, where new records cannot be distinguished from old ones.</summary>
    public const string Undated = "undated";

    /// <summary>Why the log could not be read.</summary>
    public const string Error = "error";

    private const string UnverifiedMark = " (unverified BMC)";

    public static Attachment? Find(Incident incident, string name) =>
        incident
            .Attachments.Select(static record => record.Attachment)
            .FirstOrDefault(one =>
                one.Type is AttachmentTypes.Power or AttachmentTypes.BmcLog
                && one.Source == AttachmentSources.Ipmi
                && one.Name == name
            );

    public static bool Has(Incident incident, string name) => Find(incident, name) is not null;

    /// <summary>Marks an attachment from a BMC that is not verified to belong to the node.</summary>
    public static Attachment Marked(Attachment attachment, bool isVerified) =>
        isVerified
            ? attachment
            : attachment with
            {
                Summary = attachment.Summary + UnverifiedMark,
                Cause = attachment.Cause == "" ? "" : attachment.Cause + UnverifiedMark,
            };

    public static Attachment Create(string type, string name, string summary, BmcTarget? bmc) =>
        new(type, AttachmentSources.Ipmi, ClusterTime.UnixMs, summary) { Name = name, Location = $"{bmc}" };
}
