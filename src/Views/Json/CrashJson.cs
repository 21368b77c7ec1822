using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl events crashes prints.</summary>
/// <param name="Warnings">Why records may be missing. For people; empty: none are.</param>
/// <param name="Crashes">The most frequent first.</param>
public sealed record CrashListJson(IEnumerable<string> Warnings, IEnumerable<CrashJson> Crashes) : IReply
{
    public static CrashListJson Of(IEnumerable<Crash> crashes, IEnumerable<string> warnings) =>
        new(warnings, Ranked(crashes).Select(CrashJson.Of));

    public static IEnumerable<Crash> Ranked(IEnumerable<Crash> crashes) =>
        crashes.OrderByDescending(crash => (crash.Group.Count, crash.Group.Incidents[0]));
}

/// <summary>The incidents with one crash signature. Drills do not count.</summary>
/// <param name="Incidents">Newest first; at most 1,000.</param>
public sealed record CrashJson(
    string Signature,
    string? Cause,
    string? KnownIssue,
    string? KnownIssueLink,
    string? KnownIssueState,
    ulong Count,
    IEnumerable<string> Nodes,
    IEnumerable<ulong> Incidents
)
{
    public static CrashJson Of(Crash crash) =>
        new(
            Signature: crash.Signature,
            Cause: crash.Cause.OrNull(),
            KnownIssue: crash.KnownIssue.OrNull(),
            KnownIssueLink: crash.Issue?.Details.Link.OrNull(),
            KnownIssueState: TriageView.StateOf(crash.Issue, crash.KnownIssue).OrNull(),
            Count: crash.Group.Count,
            Nodes: crash.Group.NodeNames,
            Incidents: crash.Group.Incidents
        );
}

/// <summary>The incidents with this signature.</summary>
/// <param name="Kernel">The release, if all had the same.</param>
/// <param name="Model">The machine model, if all had the same.</param>
public sealed record SameCrashJson(
    ulong Count,
    IEnumerable<string> Nodes,
    IEnumerable<ulong> Incidents,
    string? Kernel,
    string? Model
)
{
    public static SameCrashJson? Of(CrashGroup? group) =>
        group is null
            ? null
            : new(group.Count, group.NodeNames, group.Incidents, group.Kernel.OrNull(), group.Model.OrNull());
}
