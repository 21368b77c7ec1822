using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Everything about one option, for people.</summary>
/// <param name="Name">As its file has it.</param>
/// <param name="Where">Where it may stand.</param>
/// <param name="IsOfTheCluster">True: all nodes have it alike, and it is in the digest of the map.</param>
/// <param name="What">What it is; a sentence without its full stop.</param>
/// <param name="Unit">"ms"; empty: none.</param>
/// <param name="Default">Without a word about it.</param>
/// <param name="Range">What its value must be.</param>
/// <param name="Relations">What it must fit, each a sentence without its full stop.</param>
/// <param name="Outside">What goes wrong, each a sentence without its full stop.</param>
public sealed record Explanation(
    string Name,
    string Where,
    bool IsOfTheCluster,
    string What,
    string Unit,
    string Default,
    string Range,
    ImmutableArray<string> Relations,
    ImmutableArray<string> Outside
)
{
    private static readonly (string Text, string[] Names)[] Fits =
    [
        ("election_min_ms >= 3 * beat_ms", ["election_min_ms", "beat_ms"]),
        ("election_max_ms >= 1.2 * election_min_ms", ["election_min_ms", "election_max_ms"]),
        ("seat_delay_ms <= election_min_ms / 5", ["seat_delay_ms", "election_min_ms"]),
        ("link_ack_ms <= heartbeat_ms", ["link_ack_ms", "heartbeat_ms"]),
        ("link_ack_ms + 2 * beat_ms <= election_min_ms", ["link_ack_ms", "beat_ms", "election_min_ms"]),
        ("probe_ms <= heartbeat_ms", ["probe_ms", "heartbeat_ms"]),
        (
            "heartbeat_ms * heartbeats_missed + probe_ms > election_max_ms",
            ["heartbeat_ms", "heartbeats_missed", "probe_ms", "election_max_ms"]
        ),
        ("deliver_ms >= resend_ms", ["deliver_ms", "resend_ms"]),
        (
            "panic_ms, kernel_reboot_ms >= 1500 (a stock kernel's margin) + election_max_ms + 2 * resend_ms",
            ["panic_ms", "kernel_reboot_ms", "election_max_ms", "resend_ms"]
        ),
        (
            "panic_ms, kernel_reboot_ms >= 1500 + heartbeat_ms * heartbeats_missed + probe_ms + 2 * beat_ms",
            ["panic_ms", "kernel_reboot_ms", "heartbeat_ms", "heartbeats_missed", "probe_ms", "beat_ms"]
        ),
        (
            "a required handler's deadline_ms <= the shortest window of its events - 150",
            ["handlers", "panic_ms", "kernel_reboot_ms"]
        ),
    ];

    /// <summary>Every option: first those of the cluster, then those of a node.</summary>
    public static ImmutableArray<Explanation> All { get; } =
    [
        new(
            TimingProfile.Member,
            $"the map: {ClusterOption.Timing}",
            true,
            "a preset of timing options; individual options override it",
            "",
            TimingProfile.Default.Name,
            TimingProfile.Expected,
            [],
            [.. TimingProfile.All.Select(Describe)]
        ),
        .. ClusterOption.All.Select(Of),
        Window("panic_ms", "how long a kernel that panics waits for its ack"),
        Window("kernel_reboot_ms", "how long a kernel waits for its ack before it reboots or halts"),
        new(
            "rasd_jetty",
            "the topology: rasd_jetty",
            true,
            "the jetty that rasd opens on all nodes; read when rasd starts",
            "",
            "jetty + 1 on a node with the sysSentry drivers, otherwise jetty",
            $"a whole number, {JettyId.Min} to {JettyId.Max}, that differs from jetty",
            [],
            ["nodes that open different jetties have no URMA link between them"]
        ),
        new(
            "jetty",
            "the map: jetty",
            true,
            "the client_jetty_id of all nodes",
            "",
            "none: no URMA is planned",
            $"a whole number, {JettyId.Min} to {JettyId.Max}",
            [],
            ["nodes with different jetty ids have no URMA link"]
        ),
        .. NodeOption.All.Select(Of),
    ];

    /// <summary>The option; null: there is none of this name.</summary>
    public static Explanation? Find(string name)
    {
        var plain = name.TrimStart('-').Split('.')[^1];
        plain = NodeOption.All.FirstOrDefault(option => option.Aliases.Contains($"--{plain}"))?.Name ?? plain;
        return All.FirstOrDefault(one => one.Name == plain)
            ?? All.FirstOrDefault(one => one.Where.Contains($"--{plain} ", StringComparison.Ordinal));
    }

    private static string Describe(TimingProfile profile)
    {
        var values = ClusterOption
            .All.Where(profile.Values.ContainsKey)
            .Select(option => string.Create(CultureInfo.InvariantCulture, $"{option} {profile.Values[option]}"));
        var text = string.Join(", ", values);
        return $"{profile.Name}: {profile.What}{(text.Length == 0 ? "" : $": {text}")}";
    }

    private static Explanation Of(ClusterOption option) =>
        new(
            option.Name,
            $"the map: {option.Member}",
            true,
            option.What,
            option.Unit,
            option.Default.ToString(CultureInfo.InvariantCulture),
            option.Expected,
            RelationsOf(option.Name),
            [$"smaller: {option.Below}", $"larger: {option.Above}"]
        );

    private static Explanation Of(NodeOption option) =>
        new(
            option.Name,
            $"the file of a node, or its command line: {option.CommandLine} ",
            false,
            option.What,
            "",
            option.Default,
            option.Expected,
            RelationsOf(option.Name),
            [option.Outside]
        );

    private static Explanation Window(string name, string what) =>
        new(
            name,
            "the map: timeouts, of all or of one node",
            true,
            what,
            "ms",
            BlockingTimeouts.MsDefault.ToString(CultureInfo.InvariantCulture),
            string.Create(
                CultureInfo.InvariantCulture,
                $"a whole number, 0 to {Limits.WindowMsMax} ms; whole seconds from 2000"
            ),
            RelationsOf(name),
            [
                "under 1000: a stock kernel sends no report",
                "under 2000: a stock kernel never sees the ack",
                "larger: without an ack, the kernel blocks for this long",
            ]
        );

    private static ImmutableArray<string> RelationsOf(string name) =>
        [.. Fits.Where(fit => fit.Names.Contains(name)).Select(fit => fit.Text)];
}
