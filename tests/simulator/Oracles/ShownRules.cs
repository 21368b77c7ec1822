using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5 for people: the handlers, channels and mutes that a node tells are those of the log, and a mute hides what it names until its end,
/// and nothing else.</summary>
/// <remarks>Folded here by the rules alone: where all nodes fold wrongly, they agree.</remarks>
internal sealed class ShownRules : IOracle
{
    // From level 9 on, more are kept than a simulation makes.
    private const int MutesKeptBeforeLevel9 = 64;

    public string Name => "S5";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.StatusRead reported && WhatIsWrong(reported.Status, chronicle.Log) is { } wrong
            ? $"{reported.Node} says {wrong}"
            : null;

    private static string? WhatIsWrong(NodeStatus status, CommittedLog log)
    {
        var mutes = new SortedDictionary<LogIndex, EntryPayload.Muted>();
        var channels = new SortedSet<string>(StringComparer.Ordinal);
        var keepsAll = false;
        foreach (var entry in log.UpTo(status.CommitIndex))
        {
            keepsAll |= entry.Payload is EntryPayload.FeatureLevelRaised { Level: >= 9 };
            _ = entry.Payload switch
            {
                EntryPayload.Muted muted => mutes.TryAdd(entry.Index, muted),
                EntryPayload.Unmuted unmuted => mutes.Remove(unmuted.Mute),
                EntryPayload.ChannelDeclared declared => channels.Add(declared.Name),
                _ => false,
            };
            if (!keepsAll && mutes.Count > MutesKeptBeforeLevel9)
            {
                mutes.Remove(mutes.MinBy(static mute => mute.Value.UntilUnixMs).Key);
            }
        }

        var state = status.State;
        var handlers = state.Handlers.Values.Select(known => known.Handler);
        return Difference("handlers", handlers, log.HandlersAt(status.CommitIndex).Values)
            ?? Difference("channels", state.NotificationRules.Channels.Keys, channels)
            ?? Difference("mutes", state.NotificationRules.Mutes.Keys, mutes.Keys)
            ?? state
                .Incidents.Values.Select(incident => WronglyMuted(incident, state.NotificationRules, mutes.Values))
                .FirstOrDefault(wrong => wrong is not null);
    }

    private static string? Difference<T>(string what, IEnumerable<T> reported, IEnumerable<T> logged) =>
        reported.SequenceEqual(logged)
            ? null
            : $"that the {what} are [{string.Join(", ", reported)}], and by the log they are [{string.Join(", ", logged)}]";

    // Asked as a sender of notices would: on the last millisecond of each mute, and on the next.
    private static string? WronglyMuted(
        Incident incident,
        NotificationRules reported,
        IEnumerable<EntryPayload.Muted> mutes
    )
    {
        var until = mutes
            .Where(mute => (mute.Node ?? incident.Victim) == incident.Victim)
            .Where(mute => mute.Kinds.Count == 0 || mute.Kinds.Contains(incident.Kind))
            .Max(mute => (long?)mute.UntilUnixMs);
        foreach (var now in mutes.SelectMany(mute => (long[])[mute.UntilUnixMs - 1, mute.UntilUnixMs]))
        {
            var (found, due) = (reported.Find(incident, now)?.Mute.UntilUnixMs, until > now ? until : null);
            if (found != due)
            {
                return $"at {now} ms that incident {incident.Id} is {Muted(found)}, and by the log it is {Muted(due)}";
            }
        }

        return null;
    }

    private static string Muted(long? until) => until is null ? "not muted" : $"muted until {until} ms";
}
