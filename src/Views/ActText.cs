using ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>An audit entry for people, in <c>rasctl audit</c> and the console. It reads only the API message.</summary>
public static class ActText
{
    /// <summary>A sentence without its subject and reason, such as <c>quarantined cn[1-8]</c>. It includes outside text.</summary>
    public static string Sentence(Act act) =>
        act.Kind switch
        {
            ActKind.Init => $"bootstrapped the cluster{Without(act)}{After(", ", act.Detail)}",
            ActKind.Recover => $"recovered the cluster from {act.NodeName}{Without(act)}{After(", ", act.Detail)}",
            ActKind.Transfer => $"requested a master transfer{After(" to ", act.NodeName)}",
            ActKind.Map => $"applied topology version {act.MapVersion}",
            ActKind.Stop => $"requested a drain of {act.NodeName}",
            ActKind.Keep => $"ended the drain of {act.NodeName}",
            ActKind.Maintenance => $"started maintenance of {Nodes(act.NodeName)}{Period(act)}",
            ActKind.Mute when act.Detail.Length > 0 => $"muted {act.Detail} of {Nodes(act.NodeName)}{Period(act)}",
            ActKind.Mute => $"muted {Nodes(act.NodeName)}{Period(act)}",
            ActKind.Unmute => EndOfMute(act),
            ActKind.Add => $"added {act.NodeName}",
            ActKind.Remove => $"removed {act.NodeName}",
            ActKind.Label => $"changed the labels of {act.NodeName}: {act.Detail}",
            ActKind.Revoke => $"revoked {act.Detail}",
            ActKind.Close => $"closed {IncidentOf(act)}",
            ActKind.Release => $"released the {act.Detail}{After(" of ", act.IncidentHosts)}",
            _ => OfAction(act),
        };

    // Most of these are recorded before they are tried, so the log knows only of the request.
    private static string OfAction(Act act) =>
        (act.Action, act.Detail) switch
        {
            ("quarantine", "start") => $"quarantined {act.NodeName}",
            ("quarantine", "release") => $"released {act.NodeName} from quarantine",
            ("clear", var condition) => $"cleared {condition} on {act.NodeName}",
            ("approve", var joins) => $"approved the join of {joins}",
            ("power", var step) => $"requested a power {step} of {act.NodeName}",
            ("sysrq", var key) => $"requested SysRq {key} on {act.NodeName}",
            ("console", "attach") => $"requested the serial console of {act.NodeName}",
            ("attach", var name) => $"uploaded {name} for {act.NodeName}",
            ("analyze", var dump) => $"requested an analysis of the dump {dump} of {act.NodeName}",
            ("hold", var job) => $"requested a hold of {job} after a crash of {act.NodeName}",
            ("vouch", var target) when target.Split(' ', 2) is ["withdraw", var rest] =>
                $"stopped vouching that {rest} belongs to {act.NodeName}",
            ("vouch", var target) => $"vouched that {target} belongs to {act.NodeName}",
            ("rotate", var keys) => $"began to use {keys} on {act.NodeName}",
            ("ledger_lost", _) => "found that the ledger of an earlier cluster was lost",
            ("start_empty", _) => "gave up the lost ledger",
            ("drop_handler", var handler) => $"dropped the handler {handler}",
            ("note", _) => $"added a note to {IncidentOf(act)}",
            ("take", var owner) => $"took {IncidentOf(act)}{After(" ", owner)}",
            ("untake", var owner) => $"removed the ownership of {IncidentOf(act)} {owner}",
            ("mark_known", var issue) => $"marked as known: {issue}",
            ("mark_fixed", var issue) => $"marked as fixed: {issue}",
            ("forget_issue", var issue) => $"removed the known issue {issue}",
            _ => $"requested {ActView.Word(act)}{After(" ", act.Detail)}{After(" on ", act.NodeName)}",
        };

    private static string EndOfMute(Act act)
    {
        if (act.EndedMute is not { } mute)
        {
            return $"ended mute {act.Mute}{After(" for ", act.NodeName)}";
        }

        var nodes = act.NodeName.Length > 0 ? $"for {act.NodeName}" : $"of {Nodes(mute.NodeName)}";
        var owner = mute.By == act.By ? "" : After(", started by ", mute.By);
        return $"ended {(mute.Maintenance ? "maintenance" : "mute")} {act.Mute} {nodes}{owner}";
    }

    /// <summary>Rounded, because the two times may come from different clocks.</summary>
    private static string Period(Act act)
    {
        if (!act.HasSaidUnixMs || act.UntilUnixMs <= act.SaidUnixMs)
        {
            return "";
        }

        var ms = act.UntilUnixMs - act.SaidUnixMs;
        var unit = ms < 180_000 ? 1000UL : 60_000UL;
        var parts = Durations.OfMs((ms + (unit / 2)) / unit * unit).Split(' ');
        return $" for {string.Join(' ', parts is [_, _, "0", _] ? parts[..2] : parts)}";
    }

    private static string IncidentOf(Act act) => $"incident {act.Incident}{After(" of ", act.IncidentHosts)}";

    private static string Without(Act act) => After(" without ", string.Join(", ", act.LostNodeNames));

    private static string Nodes(string hosts) => hosts.Length > 0 ? hosts : "all nodes";

    private static string After(string lead, string text) => text.Length > 0 ? lead + text : "";
}
