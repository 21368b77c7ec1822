using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>As in rasctl nodes show.</summary>
public sealed record NodeConfigurationJson(ConfigurationJson Configuration) : IReply;

/// <summary>What a node has loaded. A digest is null if it has nothing of that kind.</summary>
/// <param name="AgeMs">How long ago the node reported this.</param>
/// <param name="ReloadProblem">Why the last reload was refused.</param>
/// <param name="NeedsRestart">Changed options that apply only after a restart.</param>
public sealed record ConfigurationJson(
    ulong AgeMs,
    string? ChannelsDigest,
    string? RulesDigest,
    string? ChecksDigest,
    string? HandlersDigest,
    string? ReloadProblem,
    IEnumerable<string> NeedsRestart,
    IEnumerable<CheckJson> Checks
)
{
    public static ConfigurationJson Of(NodeConfiguration loaded) =>
        new(
            AgeMs: loaded.AgeMs,
            ChannelsDigest: loaded.ChannelsDigest.OrNull(),
            RulesDigest: loaded.RulesDigest.OrNull(),
            ChecksDigest: loaded.ChecksDigest.OrNull(),
            HandlersDigest: loaded.HandlersDigest.OrNull(),
            ReloadProblem: loaded.ReloadProblem.OrNull(),
            NeedsRestart: loaded.NeedsRestart,
            Checks: loaded.Checks.Select(check => CheckJson.Of(check, loaded.AgeMs))
        );
}

/// <summary>A health check.</summary>
/// <param name="Result">pending, passed or failed.</param>
/// <param name="Reason">Why the last run failed.</param>
public sealed record CheckJson(string? Name, ulong IntervalSeconds, string Result, ulong? LastRunAgeMs, string? Reason)
{
    public static CheckJson Of(CheckState check, ulong reportAgeMs) =>
        new(
            check.Name.OrNull(),
            check.IntervalSeconds,
            ResultOf(check),
            check.HasLastRunAgeMs ? check.LastRunAgeMs + reportAgeMs : null,
            check.Reason.OrNull()
        );

    public static string ResultOf(CheckState check) =>
        !check.HasLastRunAgeMs ? "pending"
        : check.Passed ? "passed"
        : "failed";
}
