using ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>An audit entry for people, in <c>rasctl audit</c> and the console. It reads only the API message.</summary>
public static class AuditText
{
    /// <summary>A sentence without its subject and reason, such as <c>quarantined cn[1-8]</c>. It includes outside text.</summary>
    public static string Sentence(Act entry) =>
        entry.Kind switch
        {
            ActKind.Init => $"bootstrapped the cluster{Without(entry)}{After(", ", entry.Detail)}",
            // A restore gives up every old disk, also that of the server which gets the backup.
            ActKind.Recover when entry.LostNodeNames.Contains(entry.NodeName) =>
                $"recovered the cluster on {entry.NodeName}{After(", ", entry.Detail)}",
            ActKind.Recover =>
                $"recovered the cluster from {entry.NodeName}{Without(entry)}{After(", ", entry.Detail)}",
            ActKind.Transfer => $"requested a master transfer{After(" to ", entry.NodeName)}",
            ActKind.Map => $"applied topology version {entry.MapVersion}",
            ActKind.Stop => $"requested a drain of {entry.NodeName}",
            ActKind.Keep => $"ended the drain of {entry.NodeName}",
            ActKind.Maintenance =>
                $"started maintenance of {Nodes(entry.NodeName)}{Period(entry)}{After(", ", entry.Detail)}",
            ActKind.Mute when entry.Detail.Length > 0 =>
                $"muted {entry.Detail} of {Nodes(entry.NodeName)}{Period(entry)}",
            ActKind.Mute => $"muted {Nodes(entry.NodeName)}{Period(entry)}",
            ActKind.Unmute => EndOfMute(entry),
            ActKind.Add => $"added {entry.NodeName}",
            ActKind.Remove => $"removed {entry.NodeName}",
            ActKind.Label => $"changed the labels of {entry.NodeName}: {entry.Detail}",
            ActKind.Revoke => $"revoked {entry.Detail}",
            ActKind.Close => $"closed {IncidentOf(entry)}",
            ActKind.Release => $"released the {entry.Detail}{After(" of ", entry.IncidentHosts)}",
            _ => OfAction(entry),
        };

    // Most of these are recorded before they are tried, so the log knows only of the request.
    private static string OfAction(Act entry) =>
        (entry.Action, entry.Detail) switch
        {
            ("quarantine", "start") => $"quarantined {entry.NodeName}",
            ("quarantine", var fields) when fields.Split(", ", 2) is ["start", var rest] =>
                $"quarantined {entry.NodeName} ({rest})",
            ("take_outage", var how) => $"took the outage of {entry.NodeName}{After(" ", how)}",
            ("untake_outage", var how) => $"left the outage of {entry.NodeName} without an owner{After(" ", how)}",
            ("note_outage", var fields) => $"added a note to the outage of {entry.NodeName}{After(": ", fields)}",
            ("quarantine", "release") => $"released a quarantine of {entry.NodeName}",
            ("clear", var condition) => $"cleared {condition} on {entry.NodeName}",
            ("approve", var joins) => $"approved the join of {joins}",
            ("power", var step) => $"requested a power {step} of {entry.NodeName}",
            ("drill", var kind) => $"started a drill ({kind}) for {entry.NodeName}",
            ("sysrq", var key) => $"requested SysRq {key} on {entry.NodeName}",
            ("console", "attach") => $"requested the serial console of {entry.NodeName}",
            ("attach", var name) => $"uploaded {name} for {entry.NodeName}",
            ("analyze", var dump) => $"requested an analysis of the dump {dump} of {entry.NodeName}",
            ("hold", var job) => $"requested a hold of {job} after a crash of {entry.NodeName}",
            ("vouch", var target) when target.Split(' ', 2) is ["withdraw", var rest] =>
                $"stopped vouching that {rest} belongs to {entry.NodeName}",
            ("vouch", var target) => $"vouched that {target} belongs to {entry.NodeName}",
            ("rotate", var keys) => $"began to use {keys} on {entry.NodeName}",
            ("ledger_lost", _) => "found that the ledger of an earlier cluster was lost",
            ("start_empty", _) => "gave up the lost ledger",
            ("drop_handler", var handler) => $"dropped the handler {handler}",
            ("note", _) => $"added a note to {IncidentOf(entry)}",
            ("take", var owner) => $"took {IncidentOf(entry)}{After(" ", owner)}",
            ("untake", var owner) => $"removed the ownership of {IncidentOf(entry)} {owner}",
            ("mark_known", var issue) => $"marked as known: {issue}",
            ("mark_fixed", var issue) => $"marked as fixed: {issue}",
            ("forget_issue", var issue) => $"removed the known issue {issue}",
            _ => $"requested {AuditView.Word(entry)}{After(" ", entry.Detail)}{After(" on ", entry.NodeName)}",
        };

    private static string EndOfMute(Act entry)
    {
        if (entry.EndedMute is not { } mute)
        {
            return $"ended mute {entry.Mute}{After(" for ", entry.NodeName)}";
        }

        var nodes = entry.NodeName.Length > 0 ? $"for {entry.NodeName}" : $"of {Nodes(mute.NodeName)}";
        var owner = mute.By == entry.By ? "" : After(", started by ", mute.By);
        return $"ended {(mute.Maintenance ? "maintenance" : "mute")} {entry.Mute} {nodes}{owner}";
    }

    /// <summary>Rounded, because the two times may come from different clocks.</summary>
    private static string Period(Act entry)
    {
        if (!entry.HasSaidUnixMs || entry.UntilUnixMs <= entry.SaidUnixMs)
        {
            return "";
        }

        var ms = entry.UntilUnixMs - entry.SaidUnixMs;
        var unit = ms < 180_000 ? 1000UL : 60_000UL;
        var parts = Durations.OfMs((ms + (unit / 2)) / unit * unit).Split(' ');
        return $" for {string.Join(' ', parts is [_, _, "0", _] ? parts[..2] : parts)}";
    }

    private static string IncidentOf(Act entry) => $"incident {entry.Incident}{After(" of ", entry.IncidentHosts)}";

    private static string Without(Act entry) => After(" without ", string.Join(", ", entry.LostNodeNames));

    private static string Nodes(string hosts) => hosts.Length > 0 ? hosts : "all nodes";

    private static string After(string lead, string text) => text.Length > 0 ? lead + text : "";
}
