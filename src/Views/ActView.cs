using System.Diagnostics;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>What operators did, in the words of the public services.</summary>
public static class ActView
{
    /// <summary>One act of the audit.</summary>
    public static V1.Act Of(Entry act, StatusView view)
    {
        var shown = new V1.Act { LogIndex = (ulong)act.Index.Value, Term = (ulong)act.Term.Value };
        switch (act.Payload)
        {
            case EntryPayload.Founded { Warrant: { } warrant } founded:
                shown.Kind = V1.ActKind.Init;
                shown.Detail = founded.StartsEmpty ? "giving up the lost ledger" : "";
                shown.LostNodeNames.AddRange(founded.Missing().Select(view.Name));
                Sign(shown, warrant);
                break;
            case EntryPayload.HandoverAsked asked:
                shown.Kind = V1.ActKind.Transfer;
                shown.NodeName = asked.To is { } to ? view.Name(to) : "";
                Sign(shown, asked.Warrant);
                break;
            case EntryPayload.Recovered recovered:
                shown.Kind = V1.ActKind.Recover;
                shown.NodeName = view.Name(recovered.Survivor.Node);
                shown.LostNodeNames.AddRange(recovered.Lost.Select(voter => view.Name(voter.Node)));
                shown.Detail = LostEntries(act, recovered);
                Sign(shown, recovered.Warrant);
                break;
            case EntryPayload.LedgerLost { Warrant: { } warrant }:
                (shown.Kind, shown.Action) = (V1.ActKind.NodeAction, "ledger_lost");
                Sign(shown, warrant);
                break;
            case EntryPayload.LedgerLossAccepted accepted:
                (shown.Kind, shown.Action) = (V1.ActKind.NodeAction, "start_empty");
                Sign(shown, accepted.Warrant);
                break;
            case EntryPayload.MapChanged changed:
                shown.Kind = V1.ActKind.Map;
                shown.MapVersion = (ulong)changed.Version;
                Sign(shown, changed.Warrant);
                break;
            case EntryPayload.StopPlanned stop:
                shown.Kind = stop.IsOff ? V1.ActKind.Keep : V1.ActKind.Stop;
                shown.NodeName = view.Name(stop.Node);
                Sign(shown, stop.Warrant);
                break;
            case EntryPayload.Muted muted:
                shown.Kind = muted.IsMaintenance ? V1.ActKind.Maintenance : V1.ActKind.Mute;
                shown.NodeName = ActNodes.Of(muted, view.Name);
                shown.UntilUnixMs = (ulong)muted.UntilUnixMs;
                shown.Detail = string.Join(", ", muted.Kinds.Select(EnumNames.Keyword));
                Sign(shown, muted.Warrant);
                break;
            case EntryPayload.AgentsRemoved removed:
                shown.Kind = V1.ActKind.Remove;
                shown.NodeName = ActNodes.Of(removed, view.Name);
                Sign(shown, removed.Warrant);
                break;
            case EntryPayload.NodesDeclared declared:
                shown.Kind = V1.ActKind.Add;
                shown.NodeName = ActNodes.Of(declared, view.Name);
                Sign(shown, declared.Warrant);
                break;
            case EntryPayload.NodesLabelled labelled:
                shown.Kind = V1.ActKind.Label;
                (shown.NodeName, shown.Detail) = (ActNodes.Of(labelled, view.Name), ActNodes.Labels(labelled));
                Sign(shown, labelled.Warrant);
                break;
            case EntryPayload.Unmuted unmuted:
                shown.Kind = V1.ActKind.Unmute;
                shown.Mute = (ulong)unmuted.Mute.Value;
                shown.NodeName = ActNodes.Of(unmuted, view.Name);
                Sign(shown, unmuted.Warrant);
                break;
            case EntryPayload.Revoked { Warrant: { } warrant } revoked:
                (shown.Kind, shown.Detail) = (V1.ActKind.Revoke, ActNodes.Serials(revoked.Serials));
                Sign(shown, warrant);
                break;
            case EntryPayload.HandlerDropped { Warrant: { } warrant } dropped:
                (shown.Kind, shown.Action, shown.Detail) = (V1.ActKind.NodeAction, "drop_handler", dropped.Name);
                Sign(shown, warrant);
                break;
            case EntryPayload.Audited audited:
                shown.Kind = V1.ActKind.NodeAction;
                (shown.NodeName, shown.Action, shown.Detail) = (
                    ActNodes.Of(audited, view.Name),
                    audited.Action,
                    audited.Detail
                );
                Sign(shown, audited.Warrant);
                break;
            case EntryPayload.Ordered ordered:
                (var action, shown.Detail) = ActNodes.ActionOf(ordered.Order);
                (shown.Kind, shown.Action) = ordered.Order.Kind switch
                {
                    _ when ordered.Order.IsTriage => (V1.ActKind.Triage, action),
                    OrderKind.Label => (V1.ActKind.Label, ""),
                    OrderKind.Remove => (V1.ActKind.Remove, ""),
                    OrderKind.RevokeHolder or OrderKind.RevokeSerial => (V1.ActKind.Revoke, ""),
                    _ => (V1.ActKind.NodeAction, action),
                };
                shown.NodeName = ActNodes.Of(ordered, view.Name);
                if (ordered.Order.Incident is { } incident)
                {
                    shown.Incident = (ulong)incident.Index.Value;
                }

                Sign(shown, ordered.Order.Warrant);
                break;
            case EntryPayload.HoldDecided { Warrant: { } warrant } release:
                shown.Kind = V1.ActKind.Release;
                shown.Detail = $"actions of incident {string.Join(", ", release.Incidents)}";
                Sign(shown, warrant);
                break;
            case EntryPayload.Closed closed:
                shown.Kind = V1.ActKind.Close;
                shown.Incident = (ulong)closed.Incident.Index.Value;
                Sign(shown, new Warrant(closed.By, closed.Why, act.UnixMs ?? 0));
                break;
            default:
                throw new UnreachableException(act.Payload.GetType().Name);
        }

        return shown;
    }

    /// <summary>The act as one word, such as <c>mute</c>.</summary>
    public static string Word(V1.Act act) => act.Action.Length > 0 ? act.Action : EnumNames.Word(act.Kind);

    /// <summary>What it was done to. This is outside text.</summary>
    /// <param name="time">Formats Unix milliseconds.</param>
    public static string About(V1.Act act, Func<ulong, string> time) =>
        act switch
        {
            { HasIncident: true } => $"incident {act.Incident} {act.Detail}".TrimEnd(),
            { MapVersion: > 0 } => $"version {act.MapVersion}",
            { NodeName: "", EndedMute.NodeName: { Length: > 0 } nodes } => $"mute {act.Mute} of {nodes}",
            { Mute: > 0, NodeName: "" } => $"mute {act.Mute}",
            { Mute: > 0 } => $"mute {act.Mute} for {act.NodeName}",
            { UntilUnixMs: > 0, NodeName: "" } => $"any node until {time(act.UntilUnixMs)}",
            { UntilUnixMs: > 0 } => $"{act.NodeName} until {time(act.UntilUnixMs)}",
            { LostNodeNames.Count: > 0 } =>
                $"{act.NodeName} without {string.Join(", ", act.LostNodeNames)}".TrimStart(),
            _ => $"{act.NodeName} {act.Detail}".Trim(),
        };

    private static string LostEntries(Entry entry, EntryPayload.Recovered recovered) =>
        recovered.IsRestore
            ? $"restoring a backup; the entries after {entry.Previous} are lost"
            : $"any entries after {entry.Previous} are lost";

    private static void Sign(V1.Act shown, Warrant warrant)
    {
        shown.By = warrant.By;
        shown.Why = warrant.Why;
        if (warrant.UnixMs > 0)
        {
            shown.SaidUnixMs = (ulong)warrant.UnixMs;
        }
    }
}
