using System.Runtime.CompilerServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>The nodes of a mute, a removal or a change of labels, as a host list.</summary>
public static class AuditNodes
{
    /// <summary>Where the list is cut for people.</summary>
    public const int ShortLength = 400;

    // The console reads the audit log again and again, and an entry can name 20,000 nodes.
    private static readonly ConditionalWeakTable<EntryPayload, string> Lists = [];

    /// <summary>Cut after about <see cref="ShortLength"/> characters; empty: the entry names no node.</summary>
    public static string Of(EntryPayload act, Func<NodeId, string> nameOf) =>
        Nodes(act) switch
        {
            [] => "",
            [var only] => nameOf(only),
            var nodes => Lists.GetValue(act, _ => HostList.Compress(nodes.Select(nameOf), ShortLength)),
        };

    /// <summary>The labels that the nodes have after the entry, separated by commas.</summary>
    public static string Labels(EntryPayload.NodesLabelled act) =>
        act.Labels.Count == 0 ? "none" : string.Join(',', act.Labels);

    /// <summary>Revoked credentials, as the audit log names them.</summary>
    public static string Serials(EquatableArray<string> serials) => $"serial {string.Join(", ", serials)}";

    /// <summary>An order's action and detail, as the audit log names them.</summary>
    public static (string Action, string Detail) ActionOf(Order order) =>
        order switch
        {
            Order.Annotate note => TriageView.ActionOf(note),
            Order.ChangeIssue change => TriageView.ActionOf(change),
            Order.AnnotateOutages notes => TriageView.ActionOf(notes),
            Order.Quarantine { Notes.Count: > 0 } => ("quarantine", $"start, {TriageView.FieldsOf(order.Notes)}"),
            Order.Quarantine => ("quarantine", "start"),
            Order.Release => ("quarantine", "release"),
            Order.Clear clear => (
                "clear",
                $"{(clear.Type.Length > 0 ? clear.Type : "conditions")} {clear.Subject}".TrimEnd()
            ),
            Order.Label label => ("label", LabelChanges(label)),
            Order.Remove => ("remove", ""),
            Order.Revoke { IsSerial: true } revoke => ("revoke", $"the token with serial {revoke.Subject}"),
            Order.Revoke revoke => ("revoke", $"the tokens of {revoke.Subject}"),
            Order.Approve { Joins: [var only] } => ("approve", $"{only.Name} at {only.Source}"),
            Order.Approve approve => (
                "approve",
                HostList.Compress(approve.Joins.Select(static join => join.Name), ShortLength)
            ),
        };

    /// <summary>Such as "set a=1,b=2; unset c".</summary>
    private static string LabelChanges(Order.Label order)
    {
        var (set, unset) = ($"set {string.Join(',', order.Added)}", $"unset {string.Join(',', order.RemovedKeys)}");
        return (order.Added.Count, order.RemovedKeys.Count) switch
        {
            (_, 0) => set,
            (0, _) => unset,
            _ => $"{set}; {unset}",
        };
    }

    internal static EquatableArray<NodeId> Nodes(EntryPayload act) =>
        act switch
        {
            EntryPayload.Muted muted => muted.AllNodes,
            EntryPayload.Unmuted unmuted => unmuted.Nodes,
            EntryPayload.Audited audited => [audited.Node, .. audited.MoreNodes],
            EntryPayload.Ordered ordered => ordered.Order.Nodes,
            EntryPayload.AgentsRemoved removed => removed.Nodes,
            EntryPayload.NodesLabelled labelled => labelled.Nodes,
            EntryPayload.NodesDeclared declared => [.. declared.Ids()],
            _ => [],
        };
}
