namespace ClusterRas.Protocol;

/// <summary>Evidence that a crash or hang should have but lacks.</summary>
/// <param name="Type">"report", "ack", "rejoin" or one of <see cref="AttachmentTypes"/>.</param>
/// <param name="Hint">Why, or how to get it next time.</param>
public sealed record MissingEvidence(string Type, string Hint)
{
    /// <summary>Nothing is missing from a drill, an orderly reboot, or an incident that the node survived.</summary>
    public static IEnumerable<MissingEvidence> Of(Incident incident)
    {
        if (
            incident.Kind is not (EventKind.Panic or EventKind.Silent)
            || incident.IsDrill
            || incident.Closed is not (null or CloseReason.Rebooted or CloseReason.Operator)
        )
        {
            yield break;
        }

        if (incident.Reports.Count == 0)
        {
            yield return new(
                "report",
                incident switch
                {
                    { IsFoundAtBoot: true } when !Has(AttachmentTypes.Dump) =>
                        "the node lost power or was reset, or no other node was left to receive one",
                    _ when Has(AttachmentTypes.Panic) || Has(AttachmentTypes.Dump) =>
                        "none from the kernel module or the crash-kernel notifier",
                    _ => "the node hung, lost power or its network, or has no panic reporting",
                }
            );
        }
        else if (!incident.IsAcked)
        {
            yield return new(
                "ack",
                Has(AttachmentTypes.NoWait)
                    ? "the kernel did not wait for one"
                    : "no witness has confirmed that the node received one"
            );
        }

        if (!Has(AttachmentTypes.StackTrace))
        {
            yield return new(
                AttachmentTypes.StackTrace,
                "none from the kernel module, kdump, pstore, netconsole or a serial console"
            );
        }

        if (
            !Has(AttachmentTypes.KernelLog)
            && incident.Reports.Exists(report =>
                report.Report.Id is { Origin: ReportOrigin.KernelModule, Kind: EventKind.Panic }
            )
        )
        {
            yield return new(
                AttachmentTypes.KernelLog,
                "the kernel module's log is still in a server's spool, was lost, or is turned off by panic_log_kib"
            );
        }

        if (!Has(AttachmentTypes.Dump))
        {
            yield return new(AttachmentTypes.Dump, "none in a watched directory; check kdump with rasctl doctor");
        }

        if (incident.IsOpen)
        {
            yield return new("rejoin", "the node has not come back");
        }

        bool Has(string type) => incident.Attachments.Any(record => record.Attachment.Type == type);
    }
}
