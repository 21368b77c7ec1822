using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>The first stage of validation: all that follows from the configuration files and flags. <see cref="MachineChecks"/> is the second.</summary>
/// <remarks>For an agent, the options that only servers have are not set.</remarks>
public sealed class RasdSettings
{
    private static readonly NodeOption[] Reloadable =
    [
        CoreOptions.Notifications,
        KernelLogOptions.KernelLogRules,
        ConditionOptions.ChecksOption,
        ConditionOptions.CollectorsOption,
        CoreOptions.Handlers,
    ];

    private readonly OptionInput input;
    private readonly Dictionary<string, byte[]> namedFiles = [];

    private RasdSettings(OptionInput input)
    {
        this.input = input;
        Values = new(input.IsAgent ? AgentFile.Options : NodeOption.All, input);
        TopologyPath = input.Topology?.Path ?? Values.Get(CoreOptions.Topology);
        Topology = input.Topology?.Topology ?? ReadTopology();
        Listening = new(
            Values.Get(CoreOptions.Listen),
            Values.Get(CoreOptions.Insecure) || Values.IsSet(CoreOptions.Tls)
        )
        {
            Topology = Topology,
        };
        Node = (Values.Get(CoreOptions.Node) ?? input.HostName) is { } name ? Topology?.FindHost(name) : null;
        Sources = Values.Get(CoreOptions.Sources) ?? DefaultSources();
        Etcd = EtcdSettings.Read(Values);
        if (Etcd is { IsClearText: true } && Values.IsSet(CoreOptions.Tls) && !Values.Get(CoreOptions.Insecure))
        {
            Values.Refuse(
                EtcdOptions.EtcdUrls,
                "uses http, which would send a TLS cluster's kernel lines and job names in clear text",
                "https URLs, or http on a loopback address"
            );
        }

        Serial = SerialConsoleOptions.Read(Values);
        Scheduler = SchedulerOptions.Read(Values);
        Machines = MachineOptions.Read(Values, Topology);
        Handlers = Values.Get(CoreOptions.Handlers);
        Notifications = ReadNamedFile(
            CoreOptions.Notifications,
            (bytes, path) => NotificationFileReader.Read(bytes, path),
            new([])
        );
        KernelLogs = new(
            ReadNamedFile(KernelLogOptions.KernelLogRules, (bytes, path) => SiteRuleFile.Read(bytes, path), []),
            NetconsoleSettings.Read(Values),
            Values.Get(KernelLogOptions.PstoreDirs) is { IsEmpty: false } given ? given : KernelLogOptions.PstoreDefault
        );
        if (Values.Problems.Count == 0)
        {
            // Otherwise the rules may only seem to be missing.
            CollectorMembers.CheckTypes(Values, KernelLogs.Rules);
        }

        SignInOptions.Check(Values);
        Values.Require(BackupOptions.BackupKeep, BackupOptions.BackupDir);
        Values.Require(DumpAnalysisOptions.DumpAnalysis, CoreOptions.DumpDirs);
        if (Values.IsSet(CoreOptions.Xalarm) && Values.IsSet(CoreOptions.XalarmClient))
        {
            Values.Refuse(
                CoreOptions.XalarmClient,
                "is set together with xalarm",
                "xalarm to replace xalarmd, or xalarm_client to use it"
            );
        }

        if (Topology is not null)
        {
            CheckAgainst(Topology);
        }
    }

    public OptionValues Values { get; }

    public OptionInput Input => input;

    public bool IsAgent => input.IsAgent;

    public string? HostName => input.HostName;

    public string? DataFolder => IsAgent ? Values.Get(AgentFile.Data) : Values.Get(CoreOptions.Data);

    public string? TopologyPath { get; }

    /// <summary>Null: none is named, or <see cref="TopologyProblems"/> says why it is refused.</summary>
    public Topology? Topology { get; }

    /// <summary>Those of the topology file itself; only warnings if there is a <see cref="Topology"/>.</summary>
    public ImmutableArray<TopologyProblem> TopologyProblems { get; private set; } = [];

    /// <summary>Problems of the options and their files that do not keep rasd from starting.</summary>
    public ImmutableArray<TopologyProblem> Warnings { get; private set; } = [];

    public TopologyNode? Node { get; }

    public ListenPlan Listening { get; }

    /// <summary>The names of the enabled event sources.</summary>
    public ImmutableArray<string> Sources { get; }

    public EtcdSettings? Etcd { get; }

    public SerialConsoleOptions Serial { get; }

    public SchedulerOptions? Scheduler { get; }

    public MachineOptions Machines { get; }

    public ImmutableArray<HandlerSetting> Handlers { get; }

    public NotificationFile Notifications { get; }

    public KernelLogSettings KernelLogs { get; }

    public bool SendsNetconsole =>
        IsAgent ? Values.Get(AgentFile.NetconsoleSend) : KernelLogs.Netconsole is { Sends: true };

    /// <summary>Used by rasd, rasd agent, rasctl config check and the doctor. The settings are valid if there are no problems.</summary>
    public static RasdSettings Read(OptionInput input) => new(input);

    /// <summary>Why rasd does not start, one line each.</summary>
    public List<string> Errors() =>
        [
            .. (Topology is null ? TopologyProblems : [])
                .Concat(Values.Problems)
                .Select(Describe)
                .Select(line => line.Any(char.IsControl) ? Spelling.Plain(line, int.MaxValue) : line),
        ];

    /// <summary>A problem as rasd states it: on the node itself, a missing flag or file is no mere warning or note.</summary>
    public static string Describe(TopologyProblem problem)
    {
        var advice = problem.Code == CheckOnNode || problem.Advice is "" ? "" : $"; {problem.Advice}";
        var text = $"{problem.Found}; expected {problem.Expected}{advice}";
        return problem switch
        {
            { Path: "" } => text,
            { Code: NeedsFlag or CheckOnNode } => $"{problem.Path}:{problem.Line}: {text}",
            _ => problem.ToString(),
        };
    }

    /// <summary>The names of the options that differ in <paramref name="later"/>, and that a reload does not apply.</summary>
    public IEnumerable<string> NeedingRestart(RasdSettings later) =>
        (IsAgent ? AgentFile.Options : NodeOption.All)
            .Except(Reloadable)
            .Where(option => !Values.HasSame(option, later.Values))
            .Select(option => option.Name);

    /// <summary>The paths of the files whose changes a reload applies.</summary>
    public IEnumerable<string> ReloadedFiles()
    {
        string?[] named =
        [
            input.FilePath,
            Values.Get(CoreOptions.Notifications),
            Values.Get(KernelLogOptions.KernelLogRules),
        ];
        return named.OfType<string>().Concat(SettingsDigests.ChannelFiles(this));
    }

    /// <summary>The file that an option names, as it was validated; null: there is none.</summary>
    internal JsonTree? JsonOf(NodeOption option) =>
        namedFiles.TryGetValue(option.Name, out var bytes)
        && JsonTree.TryParse(new SourceText("", bytes), out var root, out _)
            ? root
            : null;

    /// <summary>The installed service watches its machine with every source that can work. A trial or a second daemon leaves it alone.</summary>
    private ImmutableArray<string> DefaultSources()
    {
        var installed = IsAgent ? AgentFile.PathDefault : NodeFile.PathDefault;
        if (input.FilePath is not { Length: > 0 } path || Path.GetFullPath(path) != installed)
        {
            return [];
        }

        var hasKey =
            IsAgent
            || Values.IsSet(CoreOptions.ClusterKey)
            || Values.IsSet(CoreOptions.Tls)
            || input.ReadFile(ClusterKeyFile.PathDefault, out _) is null;
        var hasDrivers = Values.IsSet(CoreOptions.Sentry) || Values.IsSet(CoreOptions.Devices);
        return CoreOptions.Sources.Declaration.Choices.RemoveAll(source =>
            (source is "module" or "kdump" && !hasKey) || (source is "module" && hasDrivers)
        );
    }

    private Topology? ReadTopology()
    {
        if (TopologyPath is not { } path)
        {
            return null;
        }

        if (input.ReadFile(path, out var bytes) is { } refusal)
        {
            TopologyProblems =
            [
                new(
                    path,
                    1,
                    1,
                    Unreadable,
                    $"the file cannot be read: {refusal}",
                    "the cluster's topology file",
                    "check the path and its permissions"
                ),
            ];
            return null;
        }

        var reading = TopologyFile.Read(bytes, path, new() { Limit = Limits.NodeCountMax });
        TopologyProblems = reading.All;
        return (reading as TopologyReading.Accepted)?.Topology;
    }

    private T ReadNamedFile<T>(
        ValueOption<string?> option,
        Func<byte[], string, (T, ImmutableArray<TopologyProblem>)> parse,
        T none
    )
    {
        if (Values.Get(option) is not { } path)
        {
            return none;
        }

        if (input.ReadFile(path, out var bytes) is { } refusal)
        {
            Values.RefuseHere(option, $"\"{path}\" cannot be read: {refusal}");
            return none;
        }

        namedFiles[option.Declaration.Name] = bytes;
        var (content, problems) = parse(bytes, path);
        Warnings = Warnings.AddRange(problems.Where(problem => problem.Code == TopologyProblemCode.IneffectiveRule));
        Values.Problems.AddRange(problems.Where(problem => problem.Code != TopologyProblemCode.IneffectiveRule));
        return content;
    }

    private void CheckAgainst(Topology topology)
    {
        var found = NodeFileRule.Check(
            Values,
            Values.IsFlag(CoreOptions.Handlers) ? [] : Handlers,
            topology,
            TopologyPath!
        );
        Warnings = Warnings.AddRange(found.Where(problem => problem.Severity < TopologySeverity.Error));
        Values.Problems.AddRange(found.Except(Warnings));

        var isForEveryNode = Values.TextOf(CoreOptions.Node) is null && HostName is null;
        List<TopologyNode> nodes = [.. topology.Nodes.Where(node => isForEveryNode || node == Node)];
        Listening.Check(Values, nodes, canResolve: HostName is not null);
        var transports = Values.Get(CoreOptions.Transports);
        if (transports.Contains("urma") && topology.Ub.Jetty is null)
        {
            Values.Refuse(
                CoreOptions.Transports,
                "has urma, but the topology has no jetty",
                "\"jetty\" in the topology"
            );
        }

        if (transports.Contains("uvb") && nodes.Find(node => node.Cna is null) is { } lacking)
        {
            Values.Refuse(
                CoreOptions.Transports,
                $"has uvb, but {lacking.Name} has no CNA",
                "\"cna\" on each node of the topology"
            );
        }
    }
}
