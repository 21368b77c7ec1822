using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>An option of one node's <c>rasd</c>: its flag, file member, schema and help all follow from this declaration.</summary>
/// <param name="Name">As the file has it.</param>
/// <param name="CommandLine">As the command line has it, which wins over the file.</param>
/// <param name="What">What it is; a sentence without its full stop.</param>
/// <param name="Expected">What its value must be.</param>
/// <param name="Default">Without a word about it.</param>
/// <param name="Example">A value, as it is written in the file.</param>
/// <param name="Outside">What goes wrong with another value.</param>
public sealed record NodeOption(
    string Name,
    string CommandLine,
    string What,
    string Expected,
    string Default,
    string Example,
    string Outside
)
{
    /// <summary>Most a handler may take: the longest window.</summary>
    public const int DeadlineMsMax = Fabric.Limits.WindowMsMax;

    /// <summary>The kinds of events that can be switched on; "all" stands for each of them.</summary>
    public static readonly ImmutableArray<string> EventWords = ["poweroff", "oom", "panic", "reboot", "memory", "link"];

    /// <summary>All of them, in the order of the file.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        new(
            "topology",
            "--topology FILE",
            "the cluster's topology file; the same on every node",
            "the path of a topology file",
            "none (required)",
            "\"/etc/clusterras/topology.json\"",
            "rasd does not start; peers reject a node whose topology differs from theirs"
        ),
        new(
            "node",
            "--node NAME",
            "this node's name in the topology",
            "a node name from the topology",
            "the host name",
            "\"n01\"",
            "rasd does not start, or tries to listen on another node's addresses"
        )
        {
            Kind = NodeOptionKind.Name,
        },
        new(
            "data",
            "--data DIR",
            "the directory for this node's ledger; created if missing",
            "the path of a directory that survives a reboot",
            "none (required)",
            "\"/var/lib/clusterras\"",
            "a node that loses its data directory loses its vote"
        ),
        new(
            "vote",
            "--vote WHEN",
            "whether this node may be a voter; auto avoids it if the data directory is in memory",
            "auto, always or never",
            "auto",
            "\"auto\"",
            "the quorum is lost for good if a majority of voters lose their data directories together"
        )
        {
            Kind = NodeOptionKind.Choice,
            Choices = ["auto", "always", "never"],
        },
        new(
            "sources",
            "--sources SOURCES",
            "event sources to enable on this host",
            "a list of all, or some of module, kdump, logind, kmsg, pstore",
            "none",
            "[\"logind\", \"kmsg\"]",
            "without a source or a device, a crash or reboot is only detected as silence"
        )
        {
            Kind = NodeOptionKind.Set,
            Choices = ["module", "kdump", "logind", "kmsg", "pstore"],
        },
        new(
            "tls",
            "--tls DIR",
            "the directory with ca.crt, node.crt, node.key and ca.crl; enables TLS and access control",
            "the path of a tls directory from rasctl init",
            "none",
            "\"/etc/clusterras/tls\"",
            "without it, rasd listens only on loopback unless --insecure is set"
        ),
        new(
            "cluster_key",
            "--cluster-key FILE",
            "the key file that authenticates kernel module reports and, with --tls, heartbeats; the same on every node",
            "the path of a file from rasctl key create",
            $"{ClusterKeyFile.PathDefault}, if it exists",
            "\"/etc/clusterras/cluster.key\"",
            "a node without the key can neither send nor receive kernel module reports"
        ),
        .. EtcdOptions.All,
        new(
            "dump_dirs",
            "--dump-dir DIR",
            "a local or mounted directory in which kdump saves dumps; they are attached to their incidents",
            "a list of directories, each once",
            "none",
            "[\"/var/crash\"]",
            "incidents get no vmcore or kernel log from kdump"
        )
        {
            Kind = NodeOptionKind.Paths,
        },
        new(
            "dump_stall_seconds",
            "--dump-stall-seconds N",
            "how long a dump may stay the same size before it is shown as stalled",
            "a whole number, 1 to 86400",
            "300",
            "300",
            "a node with a stalled dump no longer counts as dumping, so a handler may fence it too early"
        )
        {
            Kind = NodeOptionKind.Number,
            Maximum = 86_400,
        },
        new(
            "dump_keep",
            "--dump-keep N",
            "delete all but the newest N complete vmcores of each node in each dump directory",
            "a whole number, 1 to 1000",
            "none (nothing is deleted)",
            "3",
            "a vmcore may be deleted before anyone has examined it"
        )
        {
            Kind = NodeOptionKind.Number,
            Maximum = 1000,
        },
        .. DumpAnalysisOptions.All,
        new(
            "devices",
            "--device PATH",
            "a sysSentry device, or a FIFO in its place (created if missing; acks go to PATH.ack)",
            "a list of paths, each once",
            "none",
            "[\"/dev/sentry_msg_helper\"]",
            "a device allows one reader; a second one is refused"
        )
        {
            Kind = NodeOptionKind.Paths,
        },
        new(
            "sentry",
            "--sentry",
            "load and arm the sysSentry drivers, and replace sentry_msg_monitor; implies their device and all events",
            "true or false",
            "false",
            "false",
            "the drivers report nothing until something arms them"
        )
        {
            Kind = NodeOptionKind.Switch,
        },
        new(
            "sentry_root",
            "--sentry-root DIR",
            "the directory under which the sysSentry drivers' files, modprobe and ipmitool are found; for tests",
            "the path of a directory",
            "/",
            "\"/\"",
            "the drivers are reported as not loaded"
        ),
        new(
            "xalarm",
            "--xalarm DIR",
            "serve the xalarm sockets in this directory, in place of xalarmd",
            "the path of a directory",
            "none",
            "\"/run/xalarm\"",
            "libxalarm clients only look in /run/xalarm"
        ),
        new(
            "xalarm_client",
            "--xalarm-client DIR",
            "send events through the xalarmd that serves this directory; excludes xalarm",
            "the path of a directory",
            "none",
            "\"/run/xalarm\"",
            "subscribers receive nothing while xalarmd is unreachable"
        ),
        new(
            "events",
            "--events KINDS",
            "event kinds to report",
            $"a list of all, or some of {string.Join(", ", EventWords)}",
            "all from sources, none from devices",
            "[\"panic\", \"reboot\"]",
            "events of other kinds are dropped and never reach the cluster"
        )
        {
            Kind = NodeOptionKind.Set,
            Choices = EventWords,
        },
        new(
            "listen",
            "--listen DIE=HOST:PORT",
            "the address to listen on for a rail, given by its number",
            "a list of objects with die and address, each DIE once",
            "the addresses in the topology",
            "[ { \"die\": 0, \"address\": \"10.0.0.1:7400\" } ]",
            "peers still connect to the address in the topology, which must lead here"
        )
        {
            Kind = NodeOptionKind.Listen,
        },
        new(
            "console_hosts",
            "--console-host NAME",
            "a further host name of the web console, such as a proxy's; not needed with TLS",
            "a list of host names",
            "the nodes' names and addresses",
            "[\"ras.example.org\"]",
            "the console answers requests for other names with status 421"
        )
        {
            Kind = NodeOptionKind.Texts,
        },
        new(
            "handlers",
            "--handler NAME:KINDS:MS[:required][:idempotent][:silence]=PROGRAM",
            "programs to run for each incident",
            "a list of objects with name, events, deadline_ms and command; required, idempotent and silence default to false",
            "none",
            "[ { \"name\": \"fence\", \"events\": [\"panic\"], \"deadline_ms\": 5000, \"command\": [\"/usr/bin/fence\"] } ]",
            "if a required handler outlasts the window, the ack is sent without its result"
        )
        {
            Kind = NodeOptionKind.Handlers,
        },
        new(
            "notifications",
            "--notifications FILE",
            "the file of notification channels; the same on every node that can be master",
            "the path of a file of channels",
            "none",
            "\"/etc/clusterras/notifications.json\"",
            "a master that lacks a channel logs this and does not notify it"
        ),
        .. MachineOptions.Declarations,
        .. SerialConsoleOptions.All,
        new(
            "wires",
            "--wires TRANSPORTS",
            "transports for links between nodes, in order of preference",
            "a list of some of urma, uvb, grpc that ends with grpc",
            "grpc",
            "[\"urma\", \"grpc\"]",
            "rasd does not start if the topology has no jetty for urma or no CNA for uvb"
        )
        {
            Kind = NodeOptionKind.Preference,
            Choices = ["urma", "uvb", "grpc"],
            Aliases = ["--transports"],
        },
        new(
            "urma_library",
            "--urma-library FILE",
            "the liburma to load",
            "the path of a shared library",
            "the installed library",
            "\"/usr/lib64/liburma.so.0\"",
            "the urma transport is unavailable if the library cannot be loaded"
        ),
        new(
            "uvb_library",
            "--uvb-library FILE",
            "the libcras_uvb to load (always shown as simulated)",
            "the path of a shared library",
            "the installed library",
            "\"/usr/local/lib/libcras_uvb.so\"",
            "the uvb transport is unavailable if the library cannot be loaded"
        ),
        new(
            "boot_id_file",
            "--boot-id-file PATH",
            "the file with this boot's id",
            "the path of a file with 8-4-4-4-12 hex digits",
            "/proc/sys/kernel/random/boot_id",
            "\"/proc/sys/kernel/random/boot_id\"",
            "two boots with the same id count as one, and their incidents are merged"
        ),
        .. ModuleOptions.All,
        .. KernelLogOptions.All,
        ConditionOptions.Checks,
        ConditionOptions.Processes,
        new(
            "kmsg_file",
            "--kmsg-file PATH",
            "the kernel log that the kmsg source reads",
            "the path of the kmsg device, or of a file in its format",
            "/dev/kmsg",
            "\"/host/dev/kmsg\"",
            "OOM kills and memory errors are not reported while it cannot be read"
        ),
        new(
            "doctor_skip",
            "--doctor-skip ID",
            "a check that rasctl doctor and the console leave out for this node",
            "a list of check ids",
            "none",
            "[\"KD29\", \"KD34\"]",
            "check CR01 warns about an unknown id"
        )
        {
            Kind = NodeOptionKind.Texts,
        },
        new(
            "doctor_root",
            "--doctor-root DIR",
            "where the doctor finds the host's files if rasd runs in a container",
            "the path of a directory",
            "/",
            "\"/host\"",
            "the doctor examines the container instead of the host"
        ),
        new(
            "record",
            "--record FILE",
            "a new file that records the protocol core's input for './x replay'; at most 1 GiB",
            "the path of a file that does not exist",
            "none",
            "\"/var/tmp/rasd.recording\"",
            "rasd does not start if the file exists"
        ),
        new(
            "insecure",
            "--insecure",
            "allow non-loopback addresses without TLS; with --tls, also accept plaintext",
            "true or false",
            "false",
            "false",
            "anyone who can reach such an address can report events and control the cluster"
        )
        {
            Kind = NodeOptionKind.Switch,
        },
        new(
            "verbose",
            "--verbose",
            "enable verbose logging",
            "true or false",
            "false",
            "false",
            "routine messages make the important ones harder to find"
        )
        {
            Kind = NodeOptionKind.Switch,
        },
    ];

    /// <summary>The shape of its value; a path unless stated.</summary>
    public NodeOptionKind Kind { get; init; }

    /// <summary>The values that a choice, set or preference list may have.</summary>
    public ImmutableArray<string> Choices { get; init; } = [];

    /// <summary>The smallest value of a number: 0 or 1.</summary>
    public int Minimum { get; init; } = 1;

    /// <summary>The largest value of a number.</summary>
    public int Maximum { get; init; }

    /// <summary>Other names of the flag.</summary>
    public ImmutableArray<string> Aliases { get; init; } = [];

    /// <summary>The flag without its argument.</summary>
    public string Flag => CommandLine.Split(' ')[0];

    /// <summary>Whether the values are distinct choices and end with the fallback.</summary>
    public bool IsValidPreference(IReadOnlyList<string> values) =>
        values is [.., var last] && last == Choices[^1] && values.Intersect(Choices).Count() == values.Count;

    /// <summary>The option with this name of the file.</summary>
    public static NodeOption Of(string name) => All.First(option => option.Name == name);
}
