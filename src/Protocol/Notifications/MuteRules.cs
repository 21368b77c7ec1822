using System.Globalization;

namespace ClusterRas.Protocol;

/// <summary>The master's decision on a request to start or end a mute or a maintenance window (docs/guides/notifications.md).</summary>
public static class MuteRules
{
    // A request that would extend a mute by at most 1% of its length is a retry. Repeating "mute for 2 h" a few seconds later adds no entry.
    private const int RetryDivisor = 100;

    /// <summary>An active mute by the same operator, with the same reason and scope, that already lasts long enough; null if there is
    /// none.</summary>
    public static LogIndex? Satisfying(NotificationRules rules, EntryPayload.Muted request)
    {
        var slack = Math.Max(0, request.UntilUnixMs - request.Audit.UnixMs) / RetryDivisor;
        var found = Alike(rules, request).Where(one => one.Mute.UntilUnixMs >= request.UntilUnixMs - slack).ToList();
        return found.Count == 0 ? null : found.MaxBy(static one => one.Mute.UntilUnixMs).Index;
    }

    /// <summary>The mute covers none of the nodes for which it is to end.</summary>
    internal static bool HasEnded(NotificationRules rules, EntryPayload.Unmuted request) =>
        !rules.Mutes.TryGetValue(request.Mute, out var mute)
        || (request.Nodes.Count > 0 && !request.Nodes.Any(mute.Includes));

    /// <summary>Ends a mute. The entry names only the requested nodes that the mute still covers.</summary>
    /// <returns>Why the request is refused; empty: it is appended, or needs no entry.</returns>
    internal static MasterReply Decide(
        ClusterState appended,
        EntryPayload.Unmuted request,
        Func<EntryPayload, MasterReply> append
    )
    {
        if (HasEnded(appended.NotificationRules, request))
        {
            return "";
        }

        if (request.Nodes.Count == 0)
        {
            return append(request);
        }

        var mute = appended.NotificationRules.Mutes[request.Mute];
        return mute.Node is null
            ? $"mute {request.Mute} covers the whole cluster, and cannot end for single nodes"
            : append(request with { Nodes = [.. request.Nodes.Where(mute.Includes)] });
    }

    /// <returns>Why the request is refused; empty: it is appended, or needs no entry.</returns>
    internal static MasterReply Decide(
        ClusterState appended,
        EntryPayload.Muted request,
        Func<EntryPayload, MasterReply> append
    )
    {
        var rules = appended.NotificationRules;

        // Append nothing if this very request is already in the log, or if an earlier mute satisfies it.
        if (appended.Audit.Find(request) is not null || Satisfying(rules, request) is not null)
        {
            return "";
        }

        // Refuse to evict a mute that is still active. The request carries the time at which a server took it, so no clock is needed here.
        var dropped = rules.DroppedFor(request, appended.FeatureLevel);
        if (dropped.Any(index => rules.Mutes[index].UntilUnixMs > request.Audit.UnixMs))
        {
            return Full;
        }

        // The new mute extends the caller's shorter ones, so end those.
        var refusal = append(request);
        foreach (var (shorter, _) in refusal.IsRefused ? [] : Alike(rules, request))
        {
            append(new EntryPayload.Unmuted(shorter, request.Audit));
        }

        return refusal;
    }

    /// <summary>The active mutes that differ from the request only in their end.</summary>
    private static IEnumerable<(LogIndex Index, EntryPayload.Muted Mute)> Alike(
        NotificationRules rules,
        EntryPayload.Muted request
    )
    {
        var (by, why, now) = request.Audit;
        var candidates = request.Node is { } first ? rules.Covering(first, now) : rules.Active(now);
        return candidates.Where(one =>
            (one.Mute.Audit.By, one.Mute.Audit.Why) == (by, why)
            && one.Mute with
            {
                UntilUnixMs = request.UntilUnixMs,
                Audit = request.Audit,
                Ticket = request.Ticket,
            } == request
        );
    }

    private static string Full =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"at most {NotificationRules.MutesMax:N0} mutes and maintenance windows can be active, naming {NotificationRules.MutedNodesMax:N0} nodes in all; end some, see rasctl mute list"
        );
}
