using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>For how long a victim may repeat its first word (F3).</summary>
internal static class RepeatWindow
{
    /// <summary>So much longer a kernel with many dead peers needs over UVB.</summary>
    public static readonly TimeSpan UvbSlack = TimeSpan.FromSeconds(40);

    // No life tunes it.
    private static readonly TimeSpan Default = TimeSpan.FromMilliseconds(ClusterOption.WindowDefaultMs.Default);

    public static TimeSpan Of(EventReport first) => first.WindowMs is { } ms ? TimeSpan.FromMilliseconds(ms) : Default;

    /// <summary>For how long after it was said a word is believed against the heartbeats of its victim.</summary>
    public static TimeSpan BelievedFor(EventReport report) =>
        report.Kind == EventKind.Panic
            ? Of(report) + TimeSpan.FromSeconds(10)
            : (Of(report) * 2) + TimeSpan.FromSeconds(60);
}
