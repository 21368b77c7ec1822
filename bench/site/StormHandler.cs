using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.SiteBench;

/// <summary>A handler for panics that only takes time.</summary>
internal sealed record StormHandler(bool IsRequired, int CallMs)
{
    private const int SlowFromMs = 1000;

    public string Flag =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"--handler=storm:panic:{CallMs + 10_000}{(IsRequired ? ":required" : "")}=/bin/sleep {CallMs / 1000.0}"
        );

    /// <summary>The most verdicts that a slow handler commits in a second. Its queue lasts until the nodes boot, so no round waits for it.</summary>
    public int BackgroundEntries => CallMs < SlowFromMs ? 0 : 2 * ClusterOption.HandlerCallsMax.Default;
}
