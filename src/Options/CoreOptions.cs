using System.Collections.Immutable;
using System.Net;
using System.Text;

namespace ClusterRas.Options;

/// <summary>The node options whose feature has no file of its own here, and the list of all node options.</summary>
public static class CoreOptions
{
    // A socket path has at most 107 bytes.
    private const int SocketDirectoryBytesMax = 90;

    public static readonly ValueOption<string?> Topology = new NodeOption(
        "topology",
        "--topology FILE",
        "the cluster's topology file; the same on every node",
        "the path of a topology file",
        NodeOption.Required,
        "\"/etc/clusterras/topology.json\"",
        "rasd does not start; peers reject a node whose topology differs from theirs"
    ).AsOptional(NodeOptionKind.Path);

    public static readonly ValueOption<string?> Inventory = new NodeOption(
        "inventory",
        "--inventory FILE",
        "the site's nodes; at its start the server declares those that the cluster has never had",
        "the path of the file inventory.txt from rasctl init",
        "none",
        "\"/etc/clusterras/inventory.txt\"",
        "an agent that never joins is not missed, unless rasctl nodes add has declared it"
    ).AsOptional(NodeOptionKind.Path, Declare.NotEmpty);

    public static readonly ValueOption<string?> Node = new NodeOption(
        "node",
        "--node NAME",
        "this node's name in the topology",
        "a node name from the topology",
        "the host name",
        "\"n01\"",
        "rasd does not start, or tries to listen on another node's addresses"
    ).AsOptional(NodeOptionKind.Name);

    public static readonly ValueOption<string?> Data = new NodeOption(
        "data",
        "--data DIR",
        "the directory for this node's ledger; created if missing",
        "the path of a directory that survives a reboot",
        NodeOption.Required,
        "\"/var/lib/clusterras\"",
        "a node that loses its data directory loses its vote"
    ).AsOptional(NodeOptionKind.Path, Declare.NotEmpty);

    public static readonly ValueOption<int> ArchiveDays = Declare.Number(
        "archive_days",
        "--archive-days N",
        "how long this server keeps closed incidents, audit entries and boots",
        (1, 36_500),
        730,
        "older records are deleted from this server"
    );

    public static readonly ValueOption<int> ArchiveMib = Declare.Number(
        "archive_mib",
        "--archive-mib N",
        "the size limit of this server's archive, without attachment texts",
        (1, 1_000_000),
        2048,
        "repeats of frequent incidents are deleted from this server, and then the oldest records"
    );

    public static readonly ValueOption<string> Vote = Declare.Choice(
        "vote",
        "--vote WHEN",
        "whether this node may be a voter; auto avoids it if the data directory is in memory",
        ["auto", "always", "never"],
        "the quorum is lost for good if a majority of voters lose their data directories together"
    );

    public static readonly ValueOption<ImmutableArray<string>?> Sources = new NodeOption(
        "sources",
        "--sources SOURCES",
        "event sources to enable on this host",
        "a list of all, or some of module, kdump, logind, kmsg, pstore",
        "all if the configuration file is the one in /etc/clusterras, otherwise none",
        "[\"logind\", \"kmsg\"]",
        "without a source or a device, a crash or reboot is only detected as silence"
    ).AsSet(["module", "kdump", "logind", "kmsg", "pstore"]);

    public static readonly ValueOption<string?> Tls = new NodeOption(
        "tls",
        "--tls DIR",
        "the directory with ca.crt, node.crt, node.key and ca.crl; enables TLS and access control",
        "the path of a tls directory from rasctl init",
        "none",
        "\"/etc/clusterras/tls\"",
        "without it, rasd listens only on loopback unless --insecure is set"
    ).AsOptional(NodeOptionKind.Path);

    public static readonly ValueOption<string?> ClusterKey = new NodeOption(
        "cluster_key",
        "--cluster-key FILE",
        "the key file that authenticates kernel module reports and, with --tls, heartbeats; the same on every node",
        "the path of a file from rasctl key create",
        $"{ClusterKeyFile.PathDefault}, if it exists",
        "\"/etc/clusterras/cluster.key\"",
        "a node without the key can neither send nor receive kernel module reports"
    ).AsOptional(NodeOptionKind.Path);

    public static readonly ListOption<string> DumpDirs = new NodeOption(
        "dump_dirs",
        "--dump-dir DIR",
        "a local or mounted directory in which kdump saves dumps; they are attached to their incidents",
        "a list of directories, each once",
        "none",
        "[\"/var/crash\"]",
        "incidents get no vmcore or kernel log from kdump"
    ).AsList(NodeOptionKind.Paths, Declare.NotEmpty);

    public static readonly ValueOption<int> DumpStallSeconds = Declare.Number(
        "dump_stall_seconds",
        "--dump-stall-seconds N",
        "how long a dump may stay the same size before it is shown as stalled",
        (1, 86_400),
        300,
        "a node with a stalled dump no longer counts as dumping, so a handler may fence it too early"
    );

    public static readonly ValueOption<int?> DumpKeep = Declare.OptionalNumber(
        "dump_keep",
        "--dump-keep N",
        "delete all but the newest N complete vmcores of each node in each dump directory",
        (1, 1000),
        "none (nothing is deleted)",
        example: 3,
        "a vmcore may be deleted before anyone has examined it"
    );

    public static readonly ListOption<string> Devices = new NodeOption(
        "devices",
        "--device PATH",
        "a sysSentry device, or a FIFO in its place (created if missing; acks go to PATH.ack)",
        "a list of paths, each once",
        "none",
        "[\"/dev/sentry_msg_helper\"]",
        "a device allows one reader; a second one is refused"
    ).AsList(NodeOptionKind.Paths, path => path, distinctBy: path => path);

    public static readonly ValueOption<bool> Sentry = Declare.Switch(
        "sentry",
        "--sentry",
        "load and arm the sysSentry drivers, and replace sentry_msg_monitor; implies their device and all events",
        "the drivers report nothing until something arms them"
    );

    public static readonly ValueOption<string> SentryRoot = new NodeOption(
        "sentry_root",
        "--sentry-root DIR",
        "the directory under which the sysSentry drivers' files, modprobe and ipmitool are found; for tests",
        "the path of a directory",
        "/",
        "\"/\"",
        "the drivers are reported as not loaded"
    ).AsPath();

    public static readonly ValueOption<string?> Xalarm = new NodeOption(
        "xalarm",
        "--xalarm DIR",
        "serve the xalarm sockets in this directory, in place of xalarmd",
        "the path of a directory",
        "none",
        "\"/run/xalarm\"",
        "libxalarm clients only look in /run/xalarm"
    ).AsOptional(NodeOptionKind.Path, ParseSocketDirectory);

    public static readonly ValueOption<string?> XalarmClient = new NodeOption(
        "xalarm_client",
        "--xalarm-client DIR",
        "send events through the xalarmd that serves this directory; excludes xalarm",
        "the path of a directory",
        "none",
        "\"/run/xalarm\"",
        "subscribers receive nothing while xalarmd is unreachable"
    ).AsOptional(NodeOptionKind.Path, ParseSocketDirectory);

    public static readonly ValueOption<ImmutableArray<string>?> Events = new NodeOption(
        "events",
        "--events KINDS",
        "event kinds to report",
        $"a list of all, or some of {string.Join(", ", NodeOption.EventWords)}",
        "all from sources, none from devices",
        "[\"panic\", \"reboot\"]",
        "events of other kinds are dropped and never reach the cluster"
    ).AsSet(NodeOption.EventWords);

    public static readonly ListOption<ListenSetting> Listen = new NodeOption(
        "listen",
        "--listen DIE=HOST:PORT",
        "the address to listen on for a rail, given by its number",
        "a list of objects with die and address, each DIE once",
        "the addresses in the topology",
        "[ { \"die\": 0, \"address\": \"10.0.0.1:7400\" } ]",
        "peers still connect to the address in the topology, which must lead here"
    ).AsList(NodeOptionKind.Listen, FlagSyntax.Listen);

    public static readonly ListOption<string> ConsoleHosts = new NodeOption(
        "console_hosts",
        "--console-host NAME",
        "a further host name of the web console, such as a proxy's; not needed with TLS",
        "a list of host names",
        "the nodes' names and addresses",
        "[\"ras.example.org\"]",
        "the console answers requests for other names with status 421"
    ).AsList(NodeOptionKind.Texts, host =>
        Uri.CheckHostName(host) == UriHostNameType.Unknown
            ? throw new BadValueException(expected: "a host name without scheme or port")
            : host
    );

    public static readonly ListOption<HandlerSetting> Handlers = new NodeOption(
        "handlers",
        "--handler NAME:KINDS:MS[:required][:idempotent][:silence]=PROGRAM",
        "programs to run for each incident",
        "a list of objects with name, events, deadline_ms and command; required, idempotent and silence default to false",
        "none",
        "[ { \"name\": \"fence\", \"events\": [\"panic\"], \"deadline_ms\": 5000, \"command\": [\"/usr/bin/fence\"] } ]",
        "if a required handler outlasts the window, the ack is sent without its result"
    ).AsList(NodeOptionKind.Handlers, FlagSyntax.Handler, distinctBy: handler => handler.Name.Value);

    public static readonly ValueOption<string?> Notifications = new NodeOption(
        "notifications",
        "--notifications FILE",
        "the file of notification channels; the same on every node that can be master",
        "the path of a file of channels",
        "none",
        "\"/etc/clusterras/notifications.json\"",
        "a master that lacks a channel logs this and does not notify it"
    ).AsOptional(NodeOptionKind.Path);

    public static readonly ValueOption<ImmutableArray<string>> Transports = new NodeOption(
        "wires",
        "--wires TRANSPORTS",
        "transports for links between nodes, in order of preference",
        "a list of some of urma, uvb, grpc that ends with grpc",
        "grpc",
        "[\"urma\", \"grpc\"]",
        "rasd does not start if the topology has no jetty for urma or no CNA for uvb"
    )
    {
        Choices = ["urma", "uvb", "grpc"],
        Aliases = ["--transports"],
    }.AsPreference();

    public static readonly ValueOption<string?> UrmaLibrary = new NodeOption(
        "urma_library",
        "--urma-library FILE",
        "the liburma to load",
        "the path of a shared library",
        "the installed library",
        "\"/usr/lib64/liburma.so.0\"",
        "the urma transport is unavailable if the library cannot be loaded"
    ).AsOptional(NodeOptionKind.Path);

    public static readonly ValueOption<string?> UvbLibrary = new NodeOption(
        "uvb_library",
        "--uvb-library FILE",
        "the libcras_uvb to load (always shown as simulated)",
        "the path of a shared library",
        "the installed library",
        "\"/usr/local/lib/libcras_uvb.so\"",
        "the uvb transport is unavailable if the library cannot be loaded"
    ).AsOptional(NodeOptionKind.Path);

    public static readonly ValueOption<string?> ProbeListen = new NodeOption(
        "probe_listen",
        "--probe-listen IP:PORT",
        "a further address that serves only /livez and /readyz, over HTTP",
        "an IP address of this machine and a port, such as 127.0.0.1:7409",
        "none",
        "\"127.0.0.1:7409\"",
        "rasd does not start if the port is in use"
    ).AsOptional(NodeOptionKind.Text, ParseProbeAddress);

    public static readonly ValueOption<string> BootIdFile = new NodeOption(
        "boot_id_file",
        "--boot-id-file PATH",
        "the file with this boot's id",
        "the path of a file with 8-4-4-4-12 hex digits",
        "/proc/sys/kernel/random/boot_id",
        "\"/proc/sys/kernel/random/boot_id\"",
        "two boots with the same id count as one, and their incidents are merged"
    ).AsPath();

    public static readonly ValueOption<string> KmsgFile = new NodeOption(
        "kmsg_file",
        "--kmsg-file PATH",
        "the kernel log that the kmsg source reads",
        "the path of the kmsg device, or of a file in its format",
        "/dev/kmsg",
        "\"/host/dev/kmsg\"",
        "OOM kills and memory errors are not reported while it cannot be read"
    ).AsPath();

    public static readonly ListOption<string> DoctorSkip = new NodeOption(
        "doctor_skip",
        "--doctor-skip ID",
        "a check that rasctl doctor and the console leave out for this node",
        "a list of check ids",
        "none",
        "[\"KD29\", \"KD34\"]",
        "check CR01 warns about an unknown id"
    ).AsList(NodeOptionKind.Texts);

    public static readonly ValueOption<string> DoctorRoot = new NodeOption(
        "doctor_root",
        "--doctor-root DIR",
        "where rasd finds the host's files if it runs in a container",
        "the path of a directory",
        "/",
        "\"/host\"",
        "the doctor examines the container instead of the host, and the crash-kernel notifier is not found"
    ).AsPath();

    public static readonly ValueOption<string?> Record = new NodeOption(
        "record",
        "--record FILE",
        "a new file that records the protocol core's input for './x replay'; at most 1 GiB",
        "the path of a file that does not exist",
        "none",
        "\"/var/tmp/rasd.recording\"",
        "rasd does not start if the file exists"
    ).AsOptional(NodeOptionKind.Path, Declare.NotEmpty);

    public static readonly ValueOption<bool> Insecure = Declare.Switch(
        "insecure",
        "--insecure",
        "give anyone full access without TLS, also on addresses other than loopback; health warns of it",
        "anyone who can reach such an address can report events and control the cluster"
    );

    public static readonly ValueOption<bool> Verbose = Declare.Switch(
        "verbose",
        "--verbose",
        "enable verbose logging",
        "routine messages make the important ones harder to find"
    );

    /// <summary>All of them, in the order of the file.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [
        Topology,
        Inventory,
        Node,
        Data,
        ArchiveDays,
        ArchiveMib,
        BackupOptions.BackupDir,
        BackupOptions.BackupKeep,
        Vote,
        Sources,
        Tls,
        ClusterKey,
        .. EtcdOptions.All,
        DumpDirs,
        DumpStallSeconds,
        DumpKeep,
        .. DumpAnalysisOptions.All,
        Devices,
        Sentry,
        SentryRoot,
        Xalarm,
        XalarmClient,
        Events,
        Listen,
        ProbeListen,
        ConsoleHosts,
        .. SignInOptions.All,
        Handlers,
        Notifications,
        .. SchedulerOptions.All,
        .. MachineOptions.Declarations,
        .. SerialConsoleOptions.All,
        Transports,
        UrmaLibrary,
        UvbLibrary,
        BootIdFile,
        .. ModuleOptions.All,
        .. KernelLogOptions.All,
        ConditionOptions.ChecksOption,
        ConditionOptions.CollectorsOption,
        ConditionOptions.WatchProcessesOption,
        KmsgFile,
        DoctorSkip,
        DoctorRoot,
        Record,
        Insecure,
        Verbose,
    ];

    // .NET also reads "1:7409" as an address.
    private static string ParseProbeAddress(string text) =>
        IPEndPoint.TryParse(text, out var address)
        && address.Port != 0
        && (text[0] == '[' || text.AsSpan().Count('.') == 3)
            ? text
            : throw new BadValueException();

    private static string ParseSocketDirectory(string path) =>
        Encoding.UTF8.GetByteCount(path) is 0 or > SocketDirectoryBytesMax
            ? throw new BadValueException(
                expected: $"a directory path of 1 to {SocketDirectoryBytesMax} bytes, such as /run/xalarm"
            )
            : path;
}
