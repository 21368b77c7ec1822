namespace ClusterRas.Protocol;

/// <summary>What the reports and attachments of an incident say together. Empty strings mean unknown.</summary>
/// <param name="CauseSource">The source of the attachment that gave the cause, or "report".</param>
/// <param name="IsUnauthenticated">The cause comes from a source that can be spoofed.</param>
/// <param name="IsDumping">The node is in its crash kernel, and its dump is not known to have ended.</param>
public sealed record Diagnosis(
    string Cause,
    string CauseSource,
    bool IsUnauthenticated,
    string Signature,
    string Note,
    bool IsDumping
)
{
    /// <summary>Ends the cause of a hang that SysRq turned into a crash.</summary>
    public const string ForcedDump = "; dump forced by SysRq";

    /// <summary>
    /// The start of the cause of a panic that a BMC has logged. Such a cause ranks below any kernel log, which has more detail.
    /// </summary>
    public const string BmcPanic = "Kernel panic";

    // The rank of the panic report's own message. Evidence with a higher number is less reliable.
    private const int ReportRank = 3;

    /// <summary>Takes each value from the most reliable evidence that has it.</summary>
    public static Diagnosis Of(Incident incident)
    {
        var ranked = incident.Attachments.Select(static record => record.Attachment).OrderBy(Rank).ToList();
        var best = ranked.Find(static attachment => attachment.Cause.Length > 0);
        var message = incident.Message;
        if (best is not null && Rank(best) > ReportRank && incident.Kind == EventKind.Panic && message.Length > 0)
        {
            // The panic report's own message beats less reliable evidence. The exception is "Fatal exception", which only says that an
            // oops came first: a stack trace from the console names that oops.
            var followsOops = message.Contains("Fatal exception", StringComparison.Ordinal);
            best = followsOops && best.Type == AttachmentTypes.StackTrace ? best : null;
        }

        // If SysRq crashed a hung node, the real cause is the hang. SysRq's task list can push the hang out of the kernel's buffer, so
        // the dump may lack it. Prefer evidence that has both the hang and the crash, such as a console log.
        if (
            (best?.Cause ?? message).Contains("sysrq triggered crash", StringComparison.Ordinal)
            && ranked.Find(static attachment => attachment.Cause.EndsWith(ForcedDump, StringComparison.Ordinal))
                is { } hang
        )
        {
            ranked.Insert(0, best = hang);
        }

        return new Diagnosis(
            best?.Cause ?? message,
            best?.Source ?? (message.Length > 0 ? "report" : ""),
            best?.IsUnauthenticated ?? false,
            ranked.Find(static attachment => attachment.Signature.Length > 0)?.Signature ?? "",
            ranked.Find(static attachment => attachment.Note.Length > 0)?.Note ?? "",
            incident.IsOpen && Dumps(incident, ranked)
        );
    }

    private static bool Dumps(Incident incident, List<Attachment> attachments) =>
        attachments.FindLast(static attachment => attachment.Type == AttachmentTypes.Dump) is { } dump
            ? dump.State == AttachmentStates.Incomplete
            : attachments.Exists(static attachment => attachment.Type == AttachmentTypes.CrashKernel)
                || incident.Reports.Exists(static report => report.Report.Id.Origin == ReportOrigin.CrashKernel);

    /// <summary>
    /// Orders evidence by reliability, lowest number first. Kernel logs and hardware errors say why the node failed, whereas a
    /// hypervisor, watchdog or power state only says that it was down.
    /// </summary>
    private static int Rank(Attachment attachment) =>
        attachment.Source switch
        {
            AttachmentSources.Kdump => 0,
            AttachmentSources.Pstore => 1,
            AttachmentSources.Operator => 2,
            // The kernel module's log ranks lower if pieces of it were lost. Only then is its State set.
            AttachmentSources.KernelModule => attachment.State.Length == 0 ? ReportRank : ReportRank + 2,
            _ => attachment.Type switch
            {
                AttachmentTypes.BmcLog when attachment.Cause.StartsWith(BmcPanic, StringComparison.Ordinal) =>
                    ReportRank + 3,
                AttachmentTypes.BmcLog => ReportRank + 1,
                AttachmentTypes.Hypervisor => ReportRank + 3,
                AttachmentTypes.Watchdog => ReportRank + 4,
                AttachmentTypes.Power => ReportRank + 5,
                _ => ReportRank + 2,
            },
        };
}
