using System.Globalization;

namespace ClusterRas.Protocol;

/// <summary>The master's decision on a request for a mute or a maintenance window (docs/guides/notifications.md).</summary>
public static class MuteRules
{
    // A request whose end is later by at most this part of its length is a retry, not an extension.
    private const int RetryDivisor = 100;

    /// <summary>The caller's mute that already does what this request asks for; null: none.</summary>
    public static LogIndex? Satisfying(NoticeRules rules, EntryPayload.Muted request)
    {
        var slack = Math.Max(0, request.UntilUnixMs - request.Warrant.UnixMs) / RetryDivisor;
        var found = Alike(rules, request).Where(one => one.Mute.UntilUnixMs >= request.UntilUnixMs - slack).ToList();
        return found.Count == 0 ? null : found.MaxBy(static one => one.Mute.UntilUnixMs).Index;
    }

    /// <returns>Why the request is refused; empty: it is appended, or needs no entry.</returns>
    internal static MasterReply Decide(
        IncidentBook appended,
        EntryPayload.Muted request,
        Func<EntryPayload, MasterReply> append
    )
    {
        var rules = appended.NoticeRules;
        if (appended.Audit.Find(request) is not null || Satisfying(rules, request) is not null)
        {
            return "";
        }

        // The request has the time of the server that took it, which needs no clock here.
        var dropped = rules.DroppedFor(request, appended.FeatureLevel);
        if (dropped.Any(index => rules.Mutes[index].UntilUnixMs > request.Warrant.UnixMs))
        {
            return Full(appended.FeatureLevel);
        }

        var refusal = append(request);
        foreach (var (shorter, _) in refusal.IsRefused ? [] : Alike(rules, request))
        {
            append(new EntryPayload.Unmuted(shorter, request.Warrant));
        }

        return refusal;
    }

    /// <summary>The active mutes that differ from the request only in their end.</summary>
    private static IEnumerable<(LogIndex Index, EntryPayload.Muted Mute)> Alike(
        NoticeRules rules,
        EntryPayload.Muted request
    )
    {
        var (by, why, now) = request.Warrant;
        var candidates = request.Node is { } first ? rules.Covering(first, now) : rules.Active(now);
        return candidates.Where(one =>
            (one.Mute.Warrant.By, one.Mute.Warrant.Why) == (by, why)
            && one.Mute with { UntilUnixMs = request.UntilUnixMs, Warrant = request.Warrant } == request
        );
    }

    private static string Full(int level) =>
        level < FeatureLevels.Supported
            ? $"at most {NoticeRules.LastReleaseMutesMax} mutes and maintenance windows can be active until every member is upgraded; "
                + "end one, name several nodes in one request, or upgrade the members that rasctl status names"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"at most {NoticeRules.MutesMax:N0} mutes and maintenance windows can be active, naming {NoticeRules.MutedNodesMax:N0} nodes in all; end some, see rasctl mute list"
            );
}
