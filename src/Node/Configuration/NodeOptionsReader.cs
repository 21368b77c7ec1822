using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node;

/// <summary>Turns a command line and a file into options, or into the full list of what is wrong with them.</summary>
internal sealed class NodeOptionsReader
{
    private const int NodeNameShownMax = Limits.NodeCountMax;
    private readonly List<string> problems = [];
    private ImmutableArray<TopologyProblem> warnings = [];

    private NodeOptionsReader() { }

    /// <returns>The options; or null and at least one problem, each of one line.</returns>
    public static (NodeOptions? Options, IReadOnlyList<string> Problems) Read(RawOptions raw)
    {
        var reader = new NodeOptionsReader();
        raw = raw.WithFile(reader.problems);

        // A file that cannot be read or parsed would make every option look missing.
        var options =
            reader.problems.Count > 0 && raw.File is null or { Values.IsEmpty: true } ? null : reader.ReadAll(raw);
        return reader.problems.Count == 0 ? (options, []) : (null, reader.problems);
    }

    private enum Vote
    {
        Auto,
        Always,
        Never,
    }

    private VotePreference ReadVote(RawOptions raw, bool isVolatile) =>
        raw.Choice<Vote>("vote", problems) switch
        {
            Vote.Never => VotePreference.Never,
            Vote.Auto when isVolatile => VotePreference.Fallback,
            _ => VotePreference.Voter,
        };

    private NodeOptions? ReadAll(RawOptions raw)
    {
        var topology = ReadTopology(raw.Text("topology"));
        var node = topology is null ? null : FindNode(topology, raw);
        var listening = new ListenPlan(raw.List("listen"), raw.IsOn("insecure") || raw.Text("tls") is not null)
        {
            Topology = topology,
        };
        var listen = node is null ? [] : listening.For(node, problems);
        var sentry = Sources.SentryOptions.Read(raw, problems);
        var events = raw.Set("events", problems);
        var sources = LocalOptions.ReadSources(raw, problems);
        var keys = ReadKeys(
            raw,
            sources.Contains(HostSource.Module) ? $"{raw.NameOf("sources")}: module"
                : sources.Contains(HostSource.Kdump) ? $"{raw.NameOf("sources")}: kdump"
                : raw.Text("tls") is null ? null
                : raw.NameOf("tls")
        );
        var tls = ReadTls(raw, topology, node);
        var etcd = EtcdOptionsReader.Read(raw, problems);
        problems.AddRange(
            raw.List("console_hosts")
                .Where(host => Uri.CheckHostName(host) == UriHostNameType.Unknown)
                .Select(host =>
                    $"{raw.NameOf("console_hosts")} {Spelling.Shown(host)}: expected a host name without scheme or port"
                )
        );
        var serial = SerialConsoleOptions.Read(
            name => raw.List(name),
            (name, fault, expected) => problems.Add($"{raw.NameOf(name)} {fault}; expected {expected}")
        );
        var handlers = raw.File is { Handlers.IsEmpty: false } file
            ? HandlerOptionsReader.Of(file.Handlers, problems)
            : HandlerOptionsReader.Read(raw.List("handlers"), problems);
        var channels = ChannelOptionsReader.Read(raw.Text("notifications"), raw.NameOf("notifications"), problems);
        CheckFile(topology, raw);
        var bootIdPath = raw.Text("boot_id_file") ?? NodeOption.Of("boot_id_file").Default;
        var boot = LocalOptions.ReadBootId(bootIdPath, problems);
        var machines = MachineOptions.Read(
            name => raw.List(name),
            topology,
            (name, value, expected) => problems.Add($"{raw.NameOf(name)} {Spelling.Shown(value)}: expected {expected}")
        );
        var kernelLogs = Collectors.KernelLogs.KernelLogSettings.Read(raw, problems);
        var conditions = Conditions.ConditionSettings.Read(raw, problems);
        var panicWait = raw.Choice<Sources.KernelModule.PanicWait>("panic_wait", problems);
        var panicLogKib = raw.Number("panic_log_kib", problems) ?? ModuleOptions.LogKibDefault;
        var wires = ReadWires(raw, topology, node);
        var dumpStores = Collectors.Dumps.DumpRegistration.ReadOptions(raw, problems);
        var dumpAnalysis = Collectors.DumpAnalysis.DumpAnalysisRegistration.ReadOptions(raw, problems);
        var data = raw.Text("data");
        if (data is null)
        {
            problems.Add(
                "--data is missing: expected a directory for this node's ledger, e.g. --data /var/lib/clusterras, or \"data\" in the file"
            );
        }

        if (data is "" || File.Exists(data))
        {
            problems.Add(
                $"--data \"{data}\" is {(data is "" ? "empty" : "a file")}; expected a directory for this node's ledger"
            );
        }

        var volatileStorage = string.IsNullOrEmpty(data) ? null : VolatileStorage.Of(data);
        var vote = ReadVote(raw, isVolatile: volatileStorage is not null);
        foreach (var device in raw.List("devices").GroupBy(path => path).Where(group => group.Count() > 1))
        {
            problems.Add(
                $"{raw.NameOf("devices")} {device.Key} is given {device.Count()} times; expected once: a kernel has one reader"
            );
        }

        if (raw.Text("record") is { } record && Path.Exists(record))
        {
            problems.Add($"{raw.NameOf("record")} {record}: the file already exists; name a new one");
        }

        return topology is null || node is null || data is null || problems.Count > 0
            ? null
            : new NodeOptions
            {
                Topology = topology,
                TopologyWarnings = warnings,
                TopologyPath = raw.Text("topology")!,
                Node = node,
                DataFolder = data,
                VolatileStorage = volatileStorage,
                VotePreference = vote,
                DumpStores = dumpStores,
                DumpAnalysis = dumpAnalysis,
                Listen = listen,
                Listening = listening,
                Sentry = sentry,
                Devices =
                    sentry.ManagesDrivers && raw.List("devices").IsEmpty ? [sentry.DevicePath] : raw.List("devices"),
                EventsOn = LocalOptions.KindsOf(events ?? (sentry.ManagesDrivers ? NodeOption.EventWords : [])),
                HostEvents = LocalOptions.KindsOf(events ?? NodeOption.EventWords),
                Sources = sources,
                PanicWait = panicWait,
                PanicLogKib = panicLogKib,
                KmsgPath = raw.Text("kmsg_file") ?? NodeOption.Of("kmsg_file").Default,
                ClusterKeys = keys,
                Tls = tls,
                Etcd = etcd,
                IsInsecure = raw.IsOn("insecure"),
                DoctorSkip = raw.List("doctor_skip"),
                DoctorRoot = raw.Text("doctor_root") ?? "/",
                ConsoleHosts = raw.List("console_hosts"),
                Handlers = handlers,
                Channels = channels,
                Conditions = conditions,
                KernelLogs = kernelLogs,
                Serial = serial,
                Boot = boot,
                TagPath = BootTag.PathOf(bootIdPath, topology.Cluster, node.Name),
                Protocol = TunedProtocol.Of(topology),
                RecordPath = raw.Text("record"),
                Machines = machines,
                Wires = wires,
                UrmaLibrary = raw.Text("urma_library"),
                UvbLibrary = raw.Text("uvb_library"),
                IsVerbose = raw.IsOn("verbose"),
            };
    }

    // What the file says of its own is held against the map; what the command line overrides is not asked any more.
    private void CheckFile(Topology? topology, RawOptions raw)
    {
        if (topology is not null && raw.File is { } file)
        {
            var found = NodeFileRule.Check(file, topology, raw.Text("topology")!);
            problems.AddRange(
                found.Where(problem => problem.Severity >= TopologySeverity.Error).Select(problem => problem.ToString())
            );
            warnings = [.. warnings, .. found.Where(problem => problem.Severity < TopologySeverity.Error)];
        }
    }

    private Topology? ReadTopology(string? path)
    {
        if (path is null)
        {
            problems.Add(
                "--topology is missing: expected the topology file, e.g. --topology /etc/clusterras/topology.json, or \"topology\" in the file"
            );
            return null;
        }

        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            problems.Add(
                $"the topology \"{Spelling.Plain(path, int.MaxValue)}\" cannot be read: {refusal}; expected the cluster's topology file"
            );
            return null;
        }

        switch (TopologyFile.Read(bytes, path, new TopologyReadOptions { NodeCountMax = Limits.NodeCountMax }))
        {
            case TopologyReading.Accepted accepted:
                warnings = accepted.Warnings;
                return accepted.Topology;
            case TopologyReading.Refused refused:
                problems.AddRange(refused.Problems.Select(problem => problem.ToString()));
                return null;
            default:
                throw new InvalidOperationException("a topology is accepted or refused");
        }
    }

    private TopologyNode? FindNode(Topology topology, RawOptions raw)
    {
        var name = raw.Text("node") ?? Dns.GetHostName();
        if (topology.FindHost(name) is { } node)
        {
            return node;
        }

        if (raw.File?.Node is not null)
        {
            // Told with its place, beside everything else that the file has against the map.
            return null;
        }

        var known = string.Join(", ", topology.Nodes.Take(NodeNameShownMax).Select(known => known.Name));
        problems.Add(
            raw.Text("node") is null
                ? $"this machine's name \"{name}\" is not in {raw.Text("topology")}; choose one with --node: {known}"
                : $"{raw.NameOf("node")} {name}: not in {raw.Text("topology")}; expected one of: {known}"
        );
        return null;
    }

    private NodeCertificate? ReadTls(RawOptions raw, Topology? topology, TopologyNode? node)
    {
        try
        {
            return raw.Text("tls") is { } directory && node is not null
                ? NodeCertificate.Load(directory, topology!.Cluster, node.Name)
                : null;
        }
        catch (CredentialException error)
        {
            problems.Add($"{raw.NameOf("tls")}: {Spelling.Plain(error.Message, int.MaxValue)}");
            return null;
        }
    }

    private ImmutableArray<ImmutableArray<byte>> ReadKeys(RawOptions raw, string? neededBy)
    {
        var path = raw.Text("cluster_key");
        if (path is null && !Path.Exists(ClusterKeyFile.PathDefault))
        {
            if (neededBy is not null)
            {
                problems.Add(
                    $"{neededBy} needs a cluster key; run \"rasctl key create {ClusterKeyFile.PathDefault}\" once and copy the file to every node, or name one with --cluster-key"
                );
            }

            return [];
        }

        var (keys, error) = ClusterKeyFile.Read(path ?? ClusterKeyFile.PathDefault);
        if (error is not null)
        {
            problems.Add($"{raw.NameOf("cluster_key")}: {error}");
        }

        return keys;
    }

    private ImmutableArray<TransportKind> ReadWires(RawOptions raw, Topology? topology, TopologyNode? node)
    {
        var option = NodeOption.Of("wires");
        var text = raw.Text(option.Name) ?? option.Default;
        var words = text.Split(',');
        if (!option.IsValidPreference(words))
        {
            problems.Add(
                $"{raw.NameOf(option.Name)} {text}: expected grpc, or urma,grpc, uvb,grpc or urma,uvb,grpc: grpc is the fallback and must come last"
            );
            return [];
        }

        var before = problems.Count;
        if (words.Contains("urma") && topology is { Ub.Jetty: null })
        {
            problems.Add($"{raw.NameOf(option.Name)} {text}: the topology has no jetty; add \"jetty\" to it");
        }

        if (words.Contains("uvb") && node is { Cna: null })
        {
            problems.Add(
                $"{raw.NameOf(option.Name)} {text}: the topology has no CNA for {node.Name}; add \"cna\" to each node"
            );
        }

        return problems.Count > before
            ? []
            :
            [
                .. words.Select(word =>
                    word switch
                    {
                        "urma" => TransportKind.Urma,
                        "uvb" => TransportKind.Uvb,
                        _ => TransportKind.Grpc,
                    }
                ),
            ];
    }
}
