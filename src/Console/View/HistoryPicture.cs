using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>What has been: terms and who was master in them, and what operators did.</summary>
public static class HistoryPicture
{
    /// <summary>So near in time, one thing may be the reason of another.</summary>
    private const long NearMs = 15_000;

    /// <summary>What operators did.</summary>
    public static AuditView Audit(NodeStatus status, IEnumerable<Entry> newestFirst) =>
        new([.. newestFirst.Select(act => Act(status, act))]);

    /// <summary>The terms that this process saw begin, and what is known of why.</summary>
    public static ElectionsView Elections(NodeStatus status, Moments moments, long nowUnixMs)
    {
        var terms = moments.Terms;
        var shown = new List<TermView>(terms.Count);
        NodeId? before = null;
        long beforeTerm = 0;
        foreach (var (term, unixMs, master) in terms)
        {
            var why =
                master is null ? "no winner seen by this node"
                : before is null ? "first master since this node started"
                : before == master ? "re-elected"
                : Why(status, before.Value, beforeTerm, unixMs);
            shown.Add(new TermView(term, unixMs, master is { } node ? status.Of(node) : null, why));
            before = master ?? before;
            beforeTerm = master is null ? beforeTerm : term;
        }

        shown.Reverse();
        return new ElectionsView(
            moments.SinceUnixMs,
            shown,
            status.Store is null ? string.Join(", ", status.Voters.Select(voter => status.Of(voter.Node))) : "none",
            status.Store is null ? GroupWhy(status) : "elections are held in etcd"
        );
    }

    private static ActView Act(NodeStatus status, Entry entry)
    {
        var (what, warrant) = entry.Payload switch
        {
            EntryPayload.HandoverAsked asked => (
                asked.To is { } to ? $"requested a master transfer to {status.Of(to)}" : "requested a master transfer",
                asked.Warrant
            ),
            EntryPayload.Founded { Warrant: { } founder } founded => (
                "bootstrapped the cluster without " + string.Join(", ", founded.Missing().Select(status.Of)),
                founder
            ),
            EntryPayload.Recovered recovered => (
                $"recovered the cluster from {status.Of(recovered.Survivor.Node)}",
                recovered.Warrant
            ),
            EntryPayload.MapChanged changed => (
                string.Create(CultureInfo.InvariantCulture, $"applied topology version {changed.Version}"),
                changed.Warrant
            ),
            EntryPayload.StopPlanned stop => (
                stop.IsOff
                    ? $"cancelled the drain of {status.Of(stop.Node)}"
                    : $"requested a drain of {status.Of(stop.Node)}",
                stop.Warrant
            ),
            EntryPayload.Muted muted => (
                (muted.IsMaintenance ? "started maintenance of " : "muted ")
                    + (muted.Node is null ? "all nodes" : ActNodes.Of(muted, status.Of)),
                muted.Warrant
            ),
            EntryPayload.AgentsRemoved removed => ($"removed {ActNodes.Of(removed, status.Of)}", removed.Warrant),
            EntryPayload.NodesDeclared added => ($"added {ActNodes.Of(added, status.Of)}", added.Warrant),
            EntryPayload.NodesLabelled labelled => (
                $"set the labels of {ActNodes.Of(labelled, status.Of)} to {ActNodes.Labels(labelled)}",
                labelled.Warrant
            ),
            EntryPayload.Audited audited => (
                $"requested {audited.Action} {audited.Detail} on {ActNodes.Of(audited, status.Of)}",
                audited.Warrant
            ),
            EntryPayload.Ordered ordered when ActNodes.ActionOf(ordered.Order) is var (action, detail) => (
                ordered.Order.Kind switch
                {
                    OrderKind.Remove => $"removed {ActNodes.Of(ordered, status.Of)}",
                    OrderKind.Label => $"changed the labels of {ActNodes.Of(ordered, status.Of)}: {detail}",
                    _ => $"requested {action} {detail} on {ActNodes.Of(ordered, status.Of)}",
                },
                ordered.Order.Warrant
            ),
            EntryPayload.HoldDecided release => (
                $"released the actions of incident {string.Join(", ", release.Incidents)}",
                release.Warrant
            ),
            EntryPayload.Unmuted { Nodes.Count: > 0 } part => (
                $"ended mute {part.Mute} for {ActNodes.Of(part, status.Of)}",
                part.Warrant
            ),
            EntryPayload.Unmuted unmuted => ($"ended mute {unmuted.Mute}", unmuted.Warrant),
            EntryPayload.Closed closed => ($"closed incident {closed.Incident}", new Warrant(closed.By, closed.Why, 0)),
            _ => (entry.Payload.GetType().Name, (Warrant?)null),
        };
        return new ActView(
            entry.Index.Value,
            entry.Term.Value,
            what,
            warrant?.By ?? "",
            warrant?.Why ?? "",
            warrant is { UnixMs: > 0 } said ? said.UnixMs : entry.UnixMs
        );
    }

    /// <summary>The log does not say why a term began; what it says of the master before is as near as anybody comes.</summary>
    private static string Why(NodeStatus status, NodeId before, long beforeTerm, long unixMs)
    {
        var name = status.Of(before);
        foreach (var incident in status.Book.OutagesOf(before).Reverse())
        {
            if (
                incident.Kind.IsFatal()
                && !incident.IsDrill
                && incident.OpenedUnixMs is { } opened
                && Math.Abs(opened - unixMs) < NearMs
            )
            {
                return $"previous master {name} {HeadlinePicture.Verb(incident.Kind)} (incident {incident.Id})";
            }
        }

        foreach (var act in status.Book.Audit.Acts.Reverse())
        {
            if (
                act.Payload is EntryPayload.HandoverAsked { Warrant: var warrant }
                && act.Term.Value == beforeTerm
                && Math.Abs(warrant.UnixMs - unixMs) < NearMs
            )
            {
                return warrant.Why.Length > 0
                    ? $"{warrant.By} requested a master transfer: {warrant.Why}"
                    : $"{warrant.By} requested a master transfer";
            }
        }

        return $"previous master {name} stopped or lost contact with a majority";
    }

    private static string GroupWhy(NodeStatus status) =>
        status.Book.Group switch
        {
            { Change: { } change } =>
                $"{status.Of(change.Changed.Node)} {(change.IsAddition ? "added" : "removed")}: {EnumNames.ConsoleValue(change.Cause)}",
            { Newest.Payload: EntryPayload.Recovered } => "an operator recovered the cluster from one survivor",
            _ => "unchanged since bootstrap",
        };
}
