using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The settings of rasd that the doctor needs.</summary>
/// <param name="TlsDirectory">A real path; null: no TLS.</param>
public sealed record AgentSettings(
    string Cluster,
    string Node,
    BlockingTimeouts Windows,
    bool UsesModule,
    bool UsesLogind,
    string? TlsDirectory
)
{
    /// <summary>The running rasd knows a master.</summary>
    public bool HasMaster { get; init; }

    /// <summary>How many cluster keys the running rasd has loaded.</summary>
    public int KeyCount { get; init; }

    /// <summary>The running rasd's own verdict on the kernel module.</summary>
    public Finding? Arming { get; init; }

    /// <summary>The running rasd's health judgement; null: the settings come from its file.</summary>
    public IReadOnlyList<HealthProblem>? Problems { get; init; }

    /// <summary>Ids of checks that the node's configuration turns off.</summary>
    public IReadOnlyCollection<string> Skip { get; init; } = [];

    /// <summary>The topology has an agent port.</summary>
    public bool TakesAgents { get; init; }

    /// <summary>How many addresses the cluster's agents have; null: not known.</summary>
    public int? AgentAddresses { get; init; }

    /// <summary>The node's first rail is IPv6.</summary>
    public bool UsesIPv6 { get; init; }

    /// <summary>rasd has CAP_NET_ADMIN, as it has under its systemd unit.</summary>
    public bool HasNetAdmin { get; init; } = true;

    /// <summary>The machine runs <c>rasd agent</c>.</summary>
    public bool IsAgent { get; init; }

    /// <summary>Null: no agent has run in this boot.</summary>
    internal AgentStatusFile? AgentStatus { get; init; }

    internal string? KeyPath { get; init; }

    /// <summary>Reads rasd.json and its topology, or agent.json; null if rasd must be getting its settings elsewhere.</summary>
    /// <exception cref="InvalidDataException">rasd would not start with them.</exception>
    internal static AgentSettings? Read(Machine machine)
    {
        var files = machine.Files;
        var filePath = AgentFile.PathInUse(files.Exists);
        var isAgent = filePath == AgentFile.PathDefault;
        if (files.Bytes(filePath) is not { } bytes)
        {
            return null;
        }

        var (file, problems) = isAgent
            ? NodeFileReader.ReadAgent(bytes, filePath)
            : NodeFileReader.Read(bytes, filePath);
        if (problems.FirstOrDefault(problem => problem.Severity >= TopologySeverity.Error) is { } invalid)
        {
            throw new InvalidDataException(invalid.ToString());
        }

        string[] Values(string name) =>
            file.Values.TryGetValue(name, out var values) ? [.. values.Select(said => said.Value)] : [];
        string? PathOf(string name) =>
            Values(name) is [var path] ? Path.Combine(Path.GetDirectoryName(filePath)!, path) : null;
        bool Has(string name, string word) => Values(name).Any(value => value == word || value == "all");
        bool Reports(string source, string kind) =>
            Has("sources", source) && (!file.Values.ContainsKey("events") || Has("events", kind));

        if (isAgent)
        {
            if (AgentFile.Problems(Values).FirstOrDefault() is { Name: not null } wrong)
            {
                throw new InvalidDataException($"{filePath}: {wrong.Name} {wrong.Fault}; expected {wrong.Expected}");
            }

            var status = ReadStatus(files, PathOf("data") ?? AgentFile.DataDefault);
            return new(
                status?.Cluster ?? "",
                status?.Name ?? machine.HostName,
                new(status?.PanicMs, status?.KernelRebootMs),
                Reports("module", "panic"),
                Reports("logind", "reboot"),
                null
            )
            {
                IsAgent = true,
                AgentStatus = status,
                Skip = Values("doctor_skip"),
            };
        }

        if (PathOf("topology") is not { } topologyPath)
        {
            return null;
        }

        var reading = TopologyFile.Read(
            files.Bytes(topologyPath) ?? throw new InvalidDataException($"{topologyPath} is missing"),
            topologyPath,
            new() { NodeCountMax = Limits.NodeCountMax }
        );
        if (reading is not TopologyReading.Accepted { Topology: var topology })
        {
            throw new InvalidDataException(reading.All[0].ToString());
        }

        var name = Values("node").FirstOrDefault() ?? machine.HostName;
        var node = topology.FindHost(name) ?? throw new InvalidDataException($"{topologyPath} has no node \"{name}\"");
        return new(
            topology.Cluster,
            node.Name,
            topology.TimeoutsOf(node),
            Reports("module", "panic"),
            Reports("logind", "reboot"),
            PathOf("tls") is { } tls ? files.Resolve(tls) : null
        )
        {
            KeyPath = PathOf("cluster_key") ?? ClusterKeyFile.PathDefault,
            Skip = Values("doctor_skip"),
            TakesAgents = topology.Tuning[ClusterOption.AgentPort] != 0,
            UsesIPv6 = node.Dies[0].Grpc.Host.Contains(':', StringComparison.Ordinal),
        };
    }

    private static AgentStatusFile? ReadStatus(HostFiles files, string data) =>
        files.Bytes(Path.Join(data, AgentStatusFile.FileName)) is { } bytes
        && AgentStatusFile.Parse(bytes) is { } status
        && status.Boot == files.Text("/proc/sys/kernel/random/boot_id")?.Replace("-", "", StringComparison.Ordinal)
            ? status
            : null;
}
