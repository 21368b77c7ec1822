using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;
using TransportKind = ClusterRas.Wire.V1.TransportKind;

namespace ClusterRas.Views;

/// <summary>The names of one value of an enumeration.</summary>
/// <param name="Word">For programs and flags. It never changes.</param>
/// <param name="Text">For people; null: the word, with spaces for underscores.</param>
/// <param name="Console">In the console's JSON, metrics and traces; null: the text. It never changes.</param>
internal sealed record NameRow(Enum Value, string Word, string? Text = null, string? Console = null);

/// <summary>One table for each enumeration. Read them through <see cref="EnumNames"/>; labels.js is generated from them.</summary>
internal static class NameTables
{
    public static readonly NameRow[] Rows =
    [
        .. IncidentNames.Kinds.Select(row => new NameRow((EventKind)row.Number, row.Word, row.Text, row.Console)),
        .. IncidentNames.CloseReasons.Select(row => new NameRow(
            (CloseReason)row.Number,
            row.Word,
            row.Text,
            row.Console
        )),
        new(IncidentState.Open, "open"),
        new(IncidentState.Closed, "closed"),
        new(ReportDoor.Device, "device", "sysSentry device", "kernel device record"),
        new(ReportDoor.Said, "said", "API", "said by a program"),
        new(ReportDoor.Drill, "drill"),
        new(ReportDoor.KernelModule, "kernel_module"),
        new(ReportDoor.Logind, "logind"),
        new(ReportDoor.KernelLog, "kernel_log"),
        new(ReportDoor.CrashKernel, "crash_kernel"),
        new(Protocol.Waiter.Nobody, "nobody"),
        new(Protocol.Waiter.StockRemote, "stock_remote", "a stock kernel on another machine"),
        new(Protocol.Waiter.StockLocal, "stock_local", "the stock kernel of the witness"),
        new(Protocol.Waiter.Ours, "ours", "a sender of ClusterRas"),
        new(Verdict.Unspecified, "", "?", "none"),
        new(Verdict.Recorded, "recorded"),
        new(Verdict.Handled, "handled"),
        new(Verdict.Failed, "failed"),
        new(Verdict.Closed, "closed", Console: "closed before"),
        new(Verdict.UnknownVictim, "unknown_victim"),
        new(ReleaseOutcome.Acked, "acked"),
        new(ReleaseOutcome.Late, "late", "the window had ended", "late: its window was over"),
        new(
            ReleaseOutcome.NoSuchMessage,
            "no_such_message",
            "its kernel no longer has the message",
            "its kernel knew the message no more"
        ),
        new(ReleaseOutcome.Overtaken, "overtaken", "a newer event reused the message ID", "overtaken by another event"),
        new(ReleaseOutcome.Failed, "failed", "could not be written"),
        new(ReleaseOutcome.NobodyWaits, "nobody_waits", "none was requested", "nobody waited"),
        new(HandlerOutcome.Done, "done"),
        new(HandlerOutcome.Failed, "failed"),
        new(HandlerOutcome.Absent, "absent", "absent: not connected in time"),
        new(HandlerOutcome.TimedOut, "timed_out", Console: "did not answer in time"),
        new(
            HandlerOutcome.Unknown,
            "unknown",
            "unknown: the master changed and the handler is not idempotent",
            "unknown: its master is gone, and it may not start twice"
        ),
        new(NoticeMoment.Opened, "opened", Console: "that it began"),
        new(NoticeMoment.Closed, "closed", Console: "that it is over"),
        new(NoticeMoment.Escalated, "escalated"),
        new(NoticeMoment.Overdue, "overdue"),
        new(NoticeMoment.Diagnosed, "diagnosed"),
        new(NoticeStage.Started, "started", Console: "being sent"),
        new(NoticeStage.Sent, "sent"),
        new(NoticeStage.Failed, "failed", Console: "given up"),
        new(NoticeStage.Unknown, "unknown", Console: "not known"),
        new(NoticeStage.Muted, "muted"),
        new(NoticeStage.Inhibited, "inhibited", Console: "hidden by a graver one"),
        new(JoinRefusalCause.Token, "token"),
        new(JoinRefusalCause.Configuration, "configuration"),
        new(JoinRefusalCause.Moved, "moved"),
        new(JoinRefusalCause.AddressTaken, "address_taken"),
        new(JoinRefusalCause.NameInUse, "name_in_use"),
        new(JoinRefusalCause.Duplicate, "duplicate"),
        new(ConditionSeverity.Info, "info"),
        new(ConditionSeverity.Warning, "warning"),
        new(ConditionSeverity.Critical, "critical"),
        new(ConditionClearing.Reboot, "reboot"),
        new(ConditionClearing.QuietTime, "quiet_time", Console: "quiet_time"),
        new(ConditionClearing.Check, "check"),
        new(ConditionClearing.Operator, "operator"),
        // Nodes
        new(Wire.V1.NodeState.Up, "up"),
        new(Wire.V1.NodeState.Degraded, "degraded"),
        new(Wire.V1.NodeState.Unknown, "unknown"),
        new(Wire.V1.NodeState.AgentDown, "agent_down", "rasd down", "agent_down"),
        new(Wire.V1.NodeState.Unreachable, "unreachable"),
        new(Wire.V1.NodeState.Silent, "silent", "unresponsive", "silent"),
        new(Wire.V1.NodeState.Panicked, "panicked"),
        new(Wire.V1.NodeState.Rebooting, "rebooting"),
        new(Wire.V1.NodeState.PoweredOff, "powered_off", Console: "powered_off"),
        new(Wire.V1.NodeState.ShuttingDown, "shutting_down", Console: "shutting_down"),
        new(Wire.V1.NodeState.Off, "off"),
        new(Wire.V1.NodeState.NeverJoined, "never_joined", Console: "never_joined"),
        new(NodeRole.Server, "server"),
        new(NodeRole.Agent, "agent"),
        new(Health.Unknown, "unknown"),
        new(Health.Up, "up"),
        new(Health.Degraded, "degraded"),
        new(Health.AgentDown, "agent_down"),
        new(Health.Unheard, "unheard", "unreachable", "unheard"),
        new(PanicReportingState.Unknown, "unknown"),
        new(PanicReportingState.Armed, "armed"),
        new(PanicReportingState.Degraded, "degraded"),
        new(PanicReportingState.SendOnly, "send_only"),
        new(PanicReportingState.Disabled, "disabled"),
        new(PanicReportingState.ModuleMissing, "module_missing"),
        new(PanicReportingState.NoNetpoll, "no_netpoll"),
        new(PanicReportingState.NoPeers, "no_peers"),
        new(PanicReportingState.CrashKernelFirst, "crash_kernel_first"),
        new(PanicReportingState.Failed, "failed"),
        new(PanicReportingState.Unverified, "unverified"),
        // The cluster
        new(Role.Follower, "follower"),
        new(Role.PreCandidate, "pre_candidate"),
        new(Role.Candidate, "candidate"),
        new(Role.Leader, "leader"),
        new(StorageCondition.Sound, "sound"),
        new(StorageCondition.Stalled, "stalled"),
        new(LinkCondition.Down, "down"),
        new(LinkCondition.Opening, "opening"),
        new(LinkCondition.Up, "up"),
        new(LinkCondition.Suspect, "suspect"),
        new(LinkCondition.Refused, "refused"),
        new(TransportKind.Urma, "urma"),
        new(TransportKind.Uvb, "uvb"),
        new(TransportKind.Grpc, "grpc"),
        new(GroupCause.Seated, "seated", Console: "it had caught up"),
        new(GroupCause.Died, "died", "unresponsive", "it was reported down and became unresponsive"),
        new(GroupCause.DiskLost, "disk_lost", Console: "its data directory was wiped or restored"),
        new(GroupCause.Stopped, "stopped", Console: "it was drained"),
        new(GroupCause.NonVoter, "non_voter", Console: "it is diskless or configured not to vote"),
        new(GroupCause.Undone, "undone", Console: "the previous change could not be committed"),
        new(MapFile.InForce, "in_force", "up to date", "the map in force"),
        new(
            MapFile.Outdated,
            "outdated",
            "outdated; the node uses the newer topology from its ledger",
            "an earlier map; the node runs with the newer one of its ledger"
        ),
        new(MapFile.Unknown, "unknown", "never applied to the cluster", "not known to the ledger"),
        new(MapFile.Removed, "removed", "outdated; the node was removed", "this node is not in the ledger's map"),
        new(
            MapFile.Leaving,
            "leaving",
            "outdated; removed, but still a voter",
            "this node is on its way out of the map"
        ),
        new(ActKind.Transfer, "transfer"),
        new(ActKind.Stop, "stop", "drain"),
        new(ActKind.Keep, "keep", "end drain"),
        new(ActKind.Close, "close"),
        new(ActKind.Recover, "recover"),
        new(ActKind.Map, "map", "apply topology"),
        new(ActKind.Mute, "mute"),
        new(ActKind.Maintenance, "maintenance"),
        new(ActKind.Unmute, "unmute"),
        new(ActKind.NodeAction, "node_action"),
        new(ActKind.Release, "release"),
        new(ActKind.Init, "init"),
        new(ActKind.Label, "label"),
        new(ActKind.Remove, "remove"),
        new(ActKind.Add, "add"),
    ];

    /// <summary>The attachment types that are not shown as they are stored. The short name fits rasctl's timeline.</summary>
    public static readonly Dictionary<string, (string Short, string Text)> Attachments = new()
    {
        [AttachmentTypes.StackTrace] = ("trace", "stack trace"),
        [AttachmentTypes.KernelLog] = ("log", "kernel log"),
        [AttachmentTypes.Analysis] = ("analysis", "vmcore analysis"),
        [AttachmentTypes.CrashKernel] = ("kdump", "crash kernel"),
        [AttachmentTypes.BmcLog] = ("bmc-log", "BMC event log"),
        [AttachmentTypes.SysRq] = ("sysrq", "SysRq"),
        [AttachmentTypes.Hypervisor] = ("vm", "hypervisor"),
        [AttachmentTypes.Boot] = ("reboot", "reboot"),
    };
}
