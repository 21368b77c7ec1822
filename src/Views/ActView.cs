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
                Sign(shown, recovered.Warrant);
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
                    OrderKind.Label => (V1.ActKind.Label, ""),
                    OrderKind.Remove => (V1.ActKind.Remove, ""),
                    _ => (V1.ActKind.NodeAction, action),
                };
                shown.NodeName = ActNodes.Of(ordered, view.Name);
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
