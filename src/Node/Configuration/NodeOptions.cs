using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Master.Notifications;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Security;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Node;

/// <summary>A server's startup options, validated by <see cref="NodeOptionsReader"/>.</summary>
internal sealed record NodeOptions : LocalOptions
{
    public NodeOptions() { }

    public NodeOptions(RasdSettings settings, Guid bootId)
        : base(settings, bootId) { }

    /// <summary>The topology from the file. The ledger may hold a newer one.</summary>
    public required Topology Topology { get; init; }

    /// <summary>Validation warnings, which are logged but do not prevent startup.</summary>
    public ImmutableArray<TopologyProblem> TopologyWarnings { get; init; } = [];

    public required string TopologyPath { get; init; }

    public required TopologyNode Node { get; init; }

    /// <summary>From <c>--vote</c> and the storage.</summary>
    public VotePreference VotePreference { get; init; } = VotePreference.Voter;

    /// <summary>The listen address of each rail: the one in the topology file, unless an option overrides it.</summary>
    public required ImmutableArray<HostPort> Listen { get; init; }

    /// <summary>The addresses of this process's previous core; null for the first core. They change only when rasd restarts.</summary>
    public ImmutableArray<HostPort>? ListensAlready { get; init; }

    /// <summary>Computes the listen addresses for any topology, since the ledger's may be newer than the file.</summary>
    public required ListenPlan Listening { get; init; }

    public ArchiveLimits ArchiveLimits { get; init; } = new(int.MaxValue, long.MaxValue);

    /// <summary>Null: this server makes no daily backup.</summary>
    public Backups.BackupSettings? Backup { get; init; }

    public ImmutableArray<Evidence.Dumps.DumpStoreOptions> DumpStores { get; init; } = [];

    /// <summary>Null: this node does not analyze vmcores.</summary>
    public Evidence.DumpAnalysis.AnalysisSettings? DumpAnalysis { get; init; }

    /// <summary>Null: this node does not run the controller for Slurm or Kubernetes.</summary>
    public SchedulerOptions? Scheduler { get; init; }

    /// <summary>Devices or FIFOs that give kernel records.</summary>
    public ImmutableArray<string> Devices { get; init; } = [];

    /// <summary>Kinds that are raised; all others are counted and dropped. None by default, as in sysSentry.</summary>
    public ImmutableHashSet<EventKind> EventsOn { get; init; } = [];

    /// <summary>Driver arming and xalarm.</summary>
    public Sources.SentryOptions Sentry { get; init; } = new();

    /// <summary>Up to two cluster keys of 32 bytes. The first signs, and both verify.</summary>
    public ImmutableArray<ImmutableArray<byte>> ClusterKeys { get; init; } = [];

    /// <summary>The TLS files as they were at the start; null: no TLS.</summary>
    public NodeCertificate? Tls { get; init; }

    /// <summary>The lifetime of a console session that began with a token.</summary>
    public TimeSpan SessionLifetime { get; init; } = SignInOptions.SessionLifetime.Default;

    /// <summary>Null: no single sign-on.</summary>
    public Security.OidcSettings? Oidc { get; init; }

    /// <summary>Callers without TLS have full access, on any address.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>Further host names of the console.</summary>
    public ImmutableArray<string> ConsoleHosts { get; init; } = [];

    /// <summary>Programs that react to events on this node.</summary>
    public ImmutableArray<ExecutableHandlerOptions> Handlers { get; init; } = [];

    /// <summary>The notification channels that this node delivers to while it is master.</summary>
    public ImmutableArray<ChannelOptions> Channels { get; init; } = [];

    /// <summary>QMP, fence_kdump and the watchdog's boot status.</summary>
    public MachineOptions Machines { get; init; } = MachineOptions.None;

    public override bool HasHostSources => base.HasHostSources || Sentry.ManagesDrivers;

    /// <summary>Keeps the boot counter outside the data directory, so that it survives the loss of that directory.</summary>
    public required string BootCounterPath { get; init; }

    /// <summary>A new file in which to record the core's inputs and effects; null disables recording.</summary>
    public string? RecordPath { get; init; }

    public string? InventoryPath { get; init; }

    /// <summary>The transports that links may use, in order of preference. gRPC is always last.</summary>
    public ImmutableArray<TransportKind> Transports { get; init; } = [TransportKind.Grpc];

    /// <summary>Null: the embedded Raft.</summary>
    public EtcdSettings? Etcd { get; init; }

    /// <summary>The path of liburma; null uses the distribution's default.</summary>
    public string? UrmaLibrary { get; init; }

    /// <summary>Serial consoles and the hang policy.</summary>
    public SerialConsoleOptions Serial { get; init; } = SerialConsoleOptions.None;

    /// <summary>The path of libcras_uvb; null uses the loader's search path.</summary>
    public string? UvbLibrary { get; init; }

    public ProtocolOptions Protocol { get; init; } = new();

    public override NodeOptions Reloaded(LocalOptions read)
    {
        var next = (NodeOptions)read;
        return (NodeOptions)base.Reloaded(read) with
        {
            Handlers = next.Handlers,
            Channels = next.Channels,
            TopologyWarnings = next.TopologyWarnings,
        };
    }

    public override IEnumerable<string> NeedingRestart(LocalOptions read)
    {
        var keys = ((NodeOptions)read).ClusterKeys.SelectMany(key => key);
        return ClusterKeys.SelectMany(key => key).SequenceEqual(keys)
            ? base.NeedingRestart(read)
            : base.NeedingRestart(read).Union([CoreOptions.ClusterKey.Declaration.Name]);
    }
}

/// <summary>A program that is started for events.</summary>
/// <param name="Declaration">What is declared in the ledger.</param>
/// <param name="Command">The program and its arguments; no shell.</param>
internal sealed record ExecutableHandlerOptions(HandlerDeclaration Declaration, ImmutableArray<string> Command);

/// <summary>A notification channel: a webhook or a program.</summary>
/// <param name="Kinds">The incident kinds to notify.</param>
/// <param name="TellsEnd">Also notify when an incident closes.</param>
/// <param name="Webhook">Null for a program.</param>
/// <param name="Command">The program and its arguments, without a shell. Empty for a webhook.</param>
/// <param name="Timeout">The limit for one attempt.</param>
internal sealed record ChannelOptions(
    string Name,
    ImmutableHashSet<EventKind> Kinds,
    bool TellsEnd,
    WebhookOptions? Webhook,
    ImmutableArray<string> Command,
    TimeSpan Timeout
)
{
    public ChannelPolicy Policy { get; init; } = new();

    /// <summary>See <see cref="SettingsDigests.ChannelDefinitions"/>. Never shown.</summary>
    public string Definition { get; init; } = "";
}
