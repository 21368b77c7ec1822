using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The terms, and who was master in them.</summary>
public static class HistoryViewBuilder
{
    /// <summary>So near in time, one thing may be the reason of another.</summary>
    private const long NearMs = 15_000;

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

    /// <summary>The log does not say why a term began; what it says of the master before is as near as anybody comes.</summary>
    private static string Why(NodeStatus status, NodeId before, long beforeTerm, long unixMs)
    {
        var name = status.Of(before);
        foreach (var incident in status.State.FatalIncidentsOf(before).Reverse())
        {
            if (
                incident.Kind.IsFatal()
                && !incident.IsDrill
                && incident.OpenedUnixMs is { } opened
                && Math.Abs(opened - unixMs) < NearMs
            )
            {
                return $"previous master {name} {HeadlineViewBuilder.Verb(incident.Kind)} (incident {incident.Id})";
            }
        }

        foreach (var entry in status.State.Audit.Entries.Reverse())
        {
            if (
                entry.Payload is EntryPayload.HandoverAsked { Audit: var audit }
                && entry.Term.Value == beforeTerm
                && Math.Abs(audit.UnixMs - unixMs) < NearMs
            )
            {
                return audit.Why.Length > 0
                    ? $"{audit.By} requested a master transfer: {audit.Why}"
                    : $"{audit.By} requested a master transfer";
            }

            if (
                entry.Payload is EntryPayload.StopPlanned { IsOff: false, Audit: var drain } stop
                && stop.Node == before
                && Math.Abs(drain.UnixMs - unixMs) < NearMs
            )
            {
                return $"previous master {name} was drained by {drain.By}{(drain.Why.Length > 0 ? $": {drain.Why}" : "")}";
            }
        }

        return $"previous master {name} stopped or lost contact with a majority";
    }

    private static string GroupWhy(NodeStatus status) =>
        status.State.Group switch
        {
            { Change: { } change } =>
                $"{status.Of(change.Changed.Node)} {(change.IsAddition ? "added" : "removed")}: {EnumNames.ConsoleValue(change.Cause)}",
            { Newest.Payload: EntryPayload.Recovered } => "an operator recovered the cluster from one survivor",
            _ => "unchanged since bootstrap",
        };
}
