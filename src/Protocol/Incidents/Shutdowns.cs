namespace ClusterRas.Protocol;

/// <summary>Every shutdown is a <see cref="EventKind.KernelReboot"/>; only the texts of its reports tell them apart.</summary>
public static class Shutdowns
{
    /// <summary>The text of the master's own report about an agent that disappeared while the servers were shut down. The agent had nobody
    /// to report to, so it is presumed to have shut down too (F7).</summary>
    public const string PresumedText = "went down while the servers were shut down";

    /// <summary>The cause given to an unresponsive node if its BMC soon afterwards shows that the power is off. The BMC must be verified to
    /// belong to that machine.</summary>
    public const string PoweredOffCause = "Powered off";

    /// <summary><see cref="ShutdownKind.Reboot"/> for an incident of any other kind.</summary>
    public static ShutdownKind KindOf(Incident incident) =>
        incident.Kind == EventKind.KernelReboot ? KindOf(TextsOf(incident)) : ShutdownKind.Reboot;

    /// <summary>From the texts of a shutdown's reports, oldest first.</summary>
    public static ShutdownKind KindOf(IEnumerable<string> texts)
    {
        var kind = ShutdownKind.Reboot;
        foreach (var text in texts)
        {
            // The kernel's report comes after logind's and says what really happened, so it wins.
            if (OfKernel(text) is { } final)
            {
                return final;
            }

            kind = OfLogind(text) ?? kind;
        }

        return kind;
    }

    /// <summary>The node does not intend to come back by itself.</summary>
    public static bool StaysDown(Incident incident) =>
        !incident.IsDrill && KindOf(incident) is ShutdownKind.PowerOff or ShutdownKind.Halt;

    /// <summary>It announced no shutdown, but it was asked to power off, or its BMC says that it is off.</summary>
    public static bool IsSwitchedOff(Incident incident) =>
        incident switch
        {
            { Kind: EventKind.PowerOff } => !incident.IsDrill,
            { Kind: EventKind.Silent } => !incident.IsCrash()
                && incident.Attachments.Any(static record =>
                    record.Attachment is { Type: AttachmentTypes.Power, Cause: PoweredOffCause }
                ),
            _ => false,
        };

    /// <summary>The kernel has reported the last step of the shutdown.</summary>
    public static bool IsComplete(Incident incident) =>
        TextsOf(incident).Any(static text => OfKernel(text) is not null);

    private static IEnumerable<string> TextsOf(Incident incident) =>
        incident.Reports.Select(static report => EventDetail.TextOf(report.Report));

    private static ShutdownKind? OfKernel(string text) =>
        text switch
        {
            "kernel: poweroff" => ShutdownKind.PowerOff,
            "kernel: halt" => ShutdownKind.Halt,
            "kernel: restart" => ShutdownKind.Reboot,
            _ => null,
        };

    private static ShutdownKind? OfLogind(string text) =>
        text switch
        {
            "systemd: poweroff" or "systemd: power-off" or PresumedText => ShutdownKind.PowerOff,
            "systemd: halt" => ShutdownKind.Halt,
            "systemd: shutdown" => ShutdownKind.Unspecified,
            _ => text.StartsWith("systemd: ", StringComparison.Ordinal) ? ShutdownKind.Reboot : null,
        };
}
