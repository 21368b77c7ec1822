using System.Text.Json;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>One entry of the audit log, as a channel gets it.</summary>
/// <param name="Action">One word, such as <c>mute</c>.</param>
/// <param name="About">What it was done to.</param>
public sealed record AuditEvent(LogIndex Index, string Action, string By, string About, string Why)
{
    /// <summary>Null: the entry has no time.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Why entries before this one may be missing; empty: none are.</summary>
    public string Warning { get; init; } = "";

    /// <summary>The warning for an entry that records a loss of the cluster's log; null: it records none.</summary>
    public static string? LossIn(Entry action) =>
        action.Payload switch
        {
            EntryPayload.Recovered =>
                $"The cluster has lost any audit entries between entry {action.Previous} and this one. Some may not have been sent.",
            EntryPayload.Bootstrapped { StartsEmpty: true } or EntryPayload.LedgerLost =>
                "The cluster has lost its earlier audit log. Some of those entries may not have been sent.",
            _ => null,
        };

    internal (string Name, string Value)[] Fields =>
        [("act", Action), ("by", By), ("about", About), ("why", Why), ("warning", Warning)];

    internal IEnumerable<string> Lines =>
        new[] { ("reason: ", Why), ("warning: ", Warning) }
            .Where(static line => line.Item2.Length > 0)
            .Select(static line => line.Item1 + line.Item2);

    internal string Summary(string cluster) =>
        InertText.OneLine($"audit of {cluster}: {$"{Action} {About}".TrimEnd()} by {By} (entry {Index})");

    /// <summary>The members of a plain webhook's body that only an audit entry has.</summary>
    internal void Write(Utf8JsonWriter json)
    {
        json.WriteNumber("log_index", Index.Value);
        Array.ForEach(Fields, one => json.WriteString(one.Name, one.Value));
    }
}
