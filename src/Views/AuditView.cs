using System.Diagnostics;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Converts audit entries to the messages of the public API.</summary>
public static class AuditView
{
    /// <summary>The entry must be one that <see cref="AuditRecord.IsAudited"/> accepts.</summary>
    public static V1.Act Of(Entry entry, StatusView view)
    {
        var shown = new V1.Act { LogIndex = (ulong)entry.Index.Value, Term = (ulong)entry.Term.Value };
        switch (entry.Payload)
        {
            case EntryPayload.Bootstrapped { Audit: { } audit } bootstrapped:
                shown.Kind = V1.ActKind.Init;
                shown.Detail = bootstrapped.StartsEmpty ? "giving up the lost ledger" : "";
                shown.LostNodeNames.AddRange(bootstrapped.Missing().Select(view.Name));
                Sign(shown, audit);
                break;
            case EntryPayload.HandoverAsked asked:
                shown.Kind = V1.ActKind.Transfer;
                shown.NodeName = asked.To is { } to ? view.Name(to) : "";
                Sign(shown, asked.Audit);
                break;
            case EntryPayload.Recovered recovered:
                shown.Kind = V1.ActKind.Recover;
                shown.NodeName = view.Name(recovered.Survivor.Node);
                shown.LostNodeNames.AddRange(recovered.Lost.Select(voter => view.Name(voter.Node)));
                shown.Detail = LostEntries(entry, recovered);
                Sign(shown, recovered.Audit);
                break;
            case EntryPayload.LedgerLost { Audit: { } audit }:
                (shown.Kind, shown.Action) = (V1.ActKind.NodeAction, "ledger_lost");
                Sign(shown, audit);
                break;
            case EntryPayload.LedgerLossAccepted accepted:
                (shown.Kind, shown.Action) = (V1.ActKind.NodeAction, "start_empty");
                Sign(shown, accepted.Audit);
                break;
            case EntryPayload.TopologyChanged changed:
                shown.Kind = V1.ActKind.Map;
                shown.MapVersion = (ulong)changed.Version;
                Sign(shown, changed.Audit);
                break;
            case EntryPayload.StopPlanned stop:
                shown.Kind = stop.IsOff ? V1.ActKind.Keep : V1.ActKind.Stop;
                shown.NodeName = view.Name(stop.Node);
                Sign(shown, stop.Audit);
                break;
            case EntryPayload.Muted muted:
                shown.Kind = muted.IsMaintenance ? V1.ActKind.Maintenance : V1.ActKind.Mute;
                shown.NodeName = AuditNodes.Of(muted, view.Name);
                shown.UntilUnixMs = (ulong)muted.UntilUnixMs;
                shown.Detail = muted.Drains ? "with a drain" : string.Join(", ", muted.Kinds.Select(EnumNames.Keyword));
                Sign(shown, muted.Audit);
                break;
            case EntryPayload.AgentsRemoved removed:
                shown.Kind = V1.ActKind.Remove;
                shown.NodeName = AuditNodes.Of(removed, view.Name);
                Sign(shown, removed.Audit);
                break;
            case EntryPayload.NodesDeclared declared:
                shown.Kind = V1.ActKind.Add;
                shown.NodeName = AuditNodes.Of(declared, view.Name);
                Sign(shown, declared.Audit);
                break;
            case EntryPayload.NodesLabelled labelled:
                shown.Kind = V1.ActKind.Label;
                (shown.NodeName, shown.Detail) = (AuditNodes.Of(labelled, view.Name), AuditNodes.Labels(labelled));
                Sign(shown, labelled.Audit);
                break;
            case EntryPayload.Unmuted unmuted:
                shown.Kind = V1.ActKind.Unmute;
                shown.Mute = (ulong)unmuted.Mute.Value;
                shown.NodeName = AuditNodes.Of(unmuted, view.Name);
                Sign(shown, unmuted.Audit);
                break;
            case EntryPayload.Revoked { Audit: { } audit } revoked:
                (shown.Kind, shown.Detail) = (V1.ActKind.Revoke, AuditNodes.Serials(revoked.Serials));
                Sign(shown, audit);
                break;
            case EntryPayload.HandlerDropped { Audit: { } audit } dropped:
                (shown.Kind, shown.Action, shown.Detail) = (V1.ActKind.NodeAction, "drop_handler", dropped.Name);
                Sign(shown, audit);
                break;
            case EntryPayload.Audited audited:
                shown.Kind = V1.ActKind.NodeAction;
                (shown.NodeName, shown.Action, shown.Detail) = (
                    AuditNodes.Of(audited, view.Name),
                    audited.Action,
                    audited.Detail
                );
                Sign(shown, audited.Audit);
                break;
            case EntryPayload.Ordered ordered:
                (var action, shown.Detail) = AuditNodes.ActionOf(ordered.Order);
                (shown.Kind, shown.Action) = ordered.Order switch
                {
                    Order.Annotate or Order.ChangeIssue => (V1.ActKind.Triage, action),
                    Order.Label => (V1.ActKind.Label, ""),
                    Order.Remove => (V1.ActKind.Remove, ""),
                    Order.Revoke => (V1.ActKind.Revoke, ""),
                    _ => (V1.ActKind.NodeAction, action),
                };
                shown.NodeName = AuditNodes.Of(ordered, view.Name);
                if (ordered.Order is Order.Annotate { Incident: { } incident })
                {
                    shown.Incident = (ulong)incident.Index.Value;
                }

                Sign(shown, ordered.Order.Audit);
                break;
            case EntryPayload.HoldDecided { Audit: { } audit } release:
                shown.Kind = V1.ActKind.Release;
                shown.Detail = $"actions of incident {string.Join(", ", release.Incidents)}";
                Sign(shown, audit);
                break;
            case EntryPayload.Closed closed:
                shown.Kind = V1.ActKind.Close;
                shown.Incident = (ulong)closed.Incident.Index.Value;
                Sign(shown, new AuditDetails(closed.By, closed.Why, entry.UnixMs ?? 0));
                break;
            default:
                throw new UnreachableException(entry.Payload.GetType().Name);
        }

        return shown;
    }

    /// <summary>The action's keyword, such as <c>mute</c>.</summary>
    public static string Word(V1.Act entry) => entry.Action.Length > 0 ? entry.Action : EnumNames.Word(entry.Kind);

    /// <summary>The action's target. The text is untrusted.</summary>
    /// <param name="time">Formats Unix milliseconds.</param>
    public static string About(V1.Act entry, Func<ulong, string> time) =>
        entry switch
        {
            { HasIncident: true } => $"incident {entry.Incident} {entry.Detail}".TrimEnd(),
            { MapVersion: > 0 } => $"version {entry.MapVersion}",
            { NodeName: "", EndedMute.NodeName: { Length: > 0 } nodes } => $"mute {entry.Mute} of {nodes}",
            { Mute: > 0, NodeName: "" } => $"mute {entry.Mute}",
            { Mute: > 0 } => $"mute {entry.Mute} for {entry.NodeName}",
            { UntilUnixMs: > 0, NodeName: "" } => $"any node until {time(entry.UntilUnixMs)}",
            { UntilUnixMs: > 0 } => $"{entry.NodeName} until {time(entry.UntilUnixMs)}",
            { LostNodeNames.Count: > 0 } =>
                $"{entry.NodeName} without {string.Join(", ", entry.LostNodeNames)}".TrimStart(),
            _ => $"{entry.NodeName} {entry.Detail}".Trim(),
        };

    private static string LostEntries(Entry entry, EntryPayload.Recovered recovered) =>
        recovered.IsRestore
            ? $"restoring a backup; the entries after {entry.Previous} are lost"
            : $"any entries after {entry.Previous} are lost";

    private static void Sign(V1.Act shown, AuditDetails audit)
    {
        shown.By = audit.By;
        shown.Why = audit.Why;
        if (audit.UnixMs > 0)
        {
            shown.SaidUnixMs = (ulong)audit.UnixMs;
        }
    }
}
