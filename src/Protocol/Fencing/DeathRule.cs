using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// The <see cref="LifeSigns"/> from one observer. Their ages were measured at some time between the query (<c>Earliest</c>) and the
/// reply (<c>Latest</c>), so each age gives a range of instants on the receiver's clock.
/// </summary>
internal readonly record struct DatedSigns(LifeSigns Signs, Instant Earliest, Instant Latest)
{
    public Instant? NotBefore(long? agoMs) => agoMs is { } ms ? Earliest - TimeSpan.FromMilliseconds(ms) : null;

    public Instant? NotAfter(long? agoMs) => agoMs is { } ms ? Latest - TimeSpan.FromMilliseconds(ms) : null;
}

/// <summary>
/// Decides whether an incident proves that a node's kernel is dead and that no later one runs (S14, docs/guides/fencing.md). Each check
/// returns its objection as text, or null if it has none.
/// </summary>
internal static class DeathRule
{
    /// <summary>Names the attachment which records that some kernel, possibly the crash kernel, has answered at the node's address.</summary>
    public const string Answered = "answered";

    /// <summary>Names the attachment that withdraws the proof permanently.</summary>
    public const string Withdrawn = "withdrawn";

    /// <summary>How long after its panic report a boot may still seem to have sent a frame. A panic stops the other CPUs before it reports,
    /// so this only covers errors in dating frames.</summary>
    public static readonly TimeSpan LastFrameWithin = TimeSpan.FromMilliseconds(500);

    // How soon after the crash kernel's report the node's address must begin to refuse connections, for that to be the crash kernel. A
    // crash kernel that can report has a network, and peers redial every second or two.
    private static readonly TimeSpan CrashKernelAnswersWithin = TimeSpan.FromSeconds(10);

    /// <summary>The kernel module and the crash kernel sign their reports. Others, such as sysSentry's, can be forged.</summary>
    public static bool IsSignedPanic(EventReport report) =>
        report is { Kind: EventKind.Panic, Id.Origin: ReportOrigin.KernelModule or ReportOrigin.CrashKernel };

    public static bool HasSignedPanic(Incident incident) =>
        incident.Reports.Exists(static report => IsSignedPanic(report.Report));

    /// <summary>The incident's <c>Answered</c> or <c>Withdrawn</c> attachment, or null if it has none of that name.</summary>
    public static Attachment? Mark(Incident incident, string name) =>
        incident
            .Attachments.FirstOrDefault(record =>
                record.Attachment.Key == (AttachmentTypes.Fencing, AttachmentSources.Master, name)
            )
            ?.Attachment;

    /// <summary>Why the log alone rules out a proof.</summary>
    public static string? LogObjection(ClusterState state, IncidentId id)
    {
        if (
            state.Incidents.GetValueOrDefault(id) is not { IsOpen: true, IsDrill: false } incident
            || incident.Boot.Id != state.NodeBoots.GetValueOrDefault(incident.Victim)?.Current.Id
        )
        {
            return "its current boot has no open failure";
        }

        return !HasSignedPanic(incident)
            ? "there is no signed panic report from its kernel module or crash kernel"
            : Mark(incident, Withdrawn)?.Summary
                ?? incident.Attachments.Select(static record => EndOf(record.Attachment)).FirstOrDefault(IsSet);
    }

    /// <summary>
    /// Finds a sign of life that neither the crashed kernel nor its crash kernel explains. The node may be running again, so any such
    /// sign withdraws the proof permanently.
    /// </summary>
    public static string? Withdrawal(NodeBoots boots, IReadOnlyList<DatedSigns> all)
    {
        var boot = boots.Current.Id;
        var own = all.Where(one => one.Signs.Boot == boot).ToList();
        var panic = own.Min(static one => one.NotAfter(one.Signs.PanicAgoMs));
        var crashKernel = own.Min(static one => one.NotAfter(one.Signs.CrashKernelAgoMs));
        if (all.Any(one => IsLater(one.Signs.Boot)))
        {
            return "another boot of it has been heard";
        }

        if (own.Exists(one => one.NotBefore(one.Signs.HeardAgoMs) > panic + LastFrameWithin))
        {
            return "it sent heartbeats after its panic report";
        }

        if (all.Any(static one => one.Signs.HasMovedOn))
        {
            return "a kernel that cannot be its current crash kernel has answered at its address or asked to join";
        }

        return own.Exists(one => one.NotBefore(one.Signs.AnswersForMs) > crashKernel + CrashKernelAnswersWithin)
            ? "a kernel began to answer at its address long after its crash kernel reported"
            : null;

        bool IsLater(BootId other) => other != default && other != boot && other != boots.Previous?.Id;
    }

    /// <summary>
    /// Objects if another boot has asked for the agent's name, or another node has taken its address. The agent may then be running
    /// again, and probes of its old address would not show that.
    /// </summary>
    public static string? Contest(ClusterState state, NodeId node)
    {
        if (state.Agents.Active.GetValueOrDefault(node) is not { } agent)
        {
            return null;
        }

        var boot = state.NodeBoots[node].Current.Id;
        if (state.RefusedJoins.Of(agent.Name).FirstOrDefault(join => join.Request.Boot != boot) is { } other)
        {
            return $"another boot has asked to join with its name, from {other.Request.Source}";
        }

        return agent.Addresses.All(address => state.Agents.Has(node, address.Host))
            ? null
            : "another node has taken its address";
    }

    /// <summary>
    /// Finds what is still missing for a proof that has not been withdrawn. Unlike a withdrawal, a doubt can go away later.
    /// </summary>
    /// <param name="wasAnswered">Some kernel has answered at the node's address since its last heartbeat.</param>
    /// <param name="notBefore">
    /// If the last heartbeat is older than this, the node has had time to reboot where no observer can see it.
    /// </param>
    public static string? Doubt(
        Incident incident,
        SilenceVerdict silence,
        bool wasAnswered,
        IReadOnlyList<DatedSigns> all,
        Instant notBefore
    )
    {
        // Only a process that heard this boot has watched the address ever since.
        var own = all.Where(one => one.Signs.Boot == incident.Boot.Id).ToList();
        if (!own.Exists(static one => one.Signs.PanicAgoMs is not null))
        {
            return "no running rasd has watched it since its panic";
        }

        if (!own.Exists(one => one.NotBefore(one.Signs.HeardAgoMs) >= notBefore))
        {
            return "its last heartbeat is older than max_age";
        }

        if (wasAnswered)
        {
            // Some kernel runs at that address. It is harmless only if it is the crash kernel, which must have reported and still
            // answer.
            var hasCrashKernel =
                incident.Reports.Exists(static report => report.Report.Id.Origin == ReportOrigin.CrashKernel)
                && own.Exists(static one => one.Signs.CrashKernelAgoMs is not null);
            if (!hasCrashKernel)
            {
                return "a kernel has answered at its address, and no crash kernel has reported";
            }

            return own.Exists(static one => one.Signs.AnswersForMs is not null)
                ? null
                : "a kernel has answered at its address, and may not be its crash kernel";
        }

        return silence == SilenceVerdict.Silent && incident.FellSilent
            ? null
            : "the cluster has not declared it unresponsive";
    }

    private static bool IsSet(string? text) => text is not null;

    // Why this evidence suggests that the node reboots or has rebooted. It can be spoofed, so it only ever counts against the proof.
    private static string? EndOf(Attachment evidence) =>
        evidence switch
        {
            { Type: AttachmentTypes.Dump, State: not (AttachmentStates.Incomplete or AttachmentStates.Stalled) } =>
                "its dump has ended, so it reboots",
            { Type: AttachmentTypes.Action, Name: ActionNames.PowerCycle } => "it is being power cycled",
            { Type: AttachmentTypes.Watchdog } => "its watchdog has expired",
            { Type: AttachmentTypes.Hypervisor, Name: "RESET" or "SHUTDOWN" } =>
                "its hypervisor has reset or stopped it",
            { Type: AttachmentTypes.Boot } or { Source: AttachmentSources.Pstore or AttachmentSources.Host } =>
                "it has booted again",
            _ => null,
        };
}
