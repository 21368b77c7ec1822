using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Master.Notifications;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Security;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Node;

/// <summary>What one <c>rasd</c> is told at its start; checked, with every mistake at once, by <see cref="NodeOptionsReader"/>.</summary>
internal sealed record NodeOptions : LocalOptions
{
    public NodeOptions() { }

    public NodeOptions(RasdSettings settings, Guid bootId)
        : base(settings, bootId) { }

    /// <summary>The map; the same on every node.</summary>
    public required Topology Topology { get; init; }

    /// <summary>What the rules of maps have to say about it all the same: told at the start, and no reason not to.</summary>
    public ImmutableArray<TopologyProblem> TopologyWarnings { get; init; } = [];

    /// <summary>Where the map was read from, for messages.</summary>
    public required string TopologyPath { get; init; }

    /// <summary>This node.</summary>
    public required TopologyNode Node { get; init; }

    /// <summary>From <c>--vote</c> and the storage.</summary>
    public VotePreference VotePreference { get; init; } = VotePreference.Voter;

    /// <summary>Where to listen by the file, per DIE: its address unless overridden.</summary>
    public required ImmutableArray<HostPort> Listen { get; init; }

    /// <summary>Where an earlier core of this process has listened, which the next one keeps to: a machine moves when rasd is started there. Null: this is the first.</summary>
    public ImmutableArray<HostPort>? ListensAlready { get; init; }

    /// <summary>Where to listen by another map: the ledger's may be newer than the file.</summary>
    public required ListenPlan Listening { get; init; }

    /// <summary>What this server's archive keeps.</summary>
    public ArchiveLimits ArchiveLimits { get; init; } = new(int.MaxValue, long.MaxValue);

    /// <summary>Null: this server makes no daily backup.</summary>
    public Backups.BackupSettings? Backup { get; init; }

    /// <summary>The dump directories to watch.</summary>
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

    /// <summary>Up to two cluster keys of 32 bytes. The first signs; both verify.</summary>
    public ImmutableArray<ImmutableArray<byte>> ClusterKeys { get; init; } = [];

    /// <summary>The TLS files as they were at the start; null: no TLS.</summary>
    public NodeCertificate? Tls { get; init; }

    /// <summary>Of a console session that began with a token.</summary>
    public TimeSpan SessionLifetime { get; init; } = SignInOptions.SessionLifetime.Default;

    /// <summary>Null: no single sign-on.</summary>
    public Security.OidcSettings? Oidc { get; init; }

    /// <summary>Callers without TLS have full access, on any address.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>Further host names of the console.</summary>
    public ImmutableArray<string> ConsoleHosts { get; init; } = [];

    /// <summary>Programs that react to events on this node.</summary>
    public ImmutableArray<ExecutableHandlerOptions> Handlers { get; init; } = [];

    /// <summary>By which people are told of incidents, while this node is master.</summary>
    public ImmutableArray<ChannelOptions> Channels { get; init; } = [];

    /// <summary>QMP, fence_kdump and the watchdog's boot status.</summary>
    public MachineOptions Machines { get; init; } = MachineOptions.None;

    public override bool HasHostSources => base.HasHostSources || Sentry.ManagesDrivers;

    /// <summary>The file that keeps this boot's tag, whatever becomes of the data folder.</summary>
    public required string BootCounterPath { get; init; }

    /// <summary>New file that receives what the core was given and decided; null: none.</summary>
    public string? RecordPath { get; init; }

    /// <summary>The file of the site's nodes; null: none.</summary>
    public string? InventoryPath { get; init; }

    /// <summary>Wires that may carry links, best first; gRPC is the last of them.</summary>
    public ImmutableArray<TransportKind> Transports { get; init; } = [TransportKind.Grpc];

    /// <summary>Null: the embedded Raft.</summary>
    public EtcdSettings? Etcd { get; init; }

    /// <summary>The file of liburma; null: as distributions install it.</summary>
    public string? UrmaLibrary { get; init; }

    /// <summary>Serial consoles and the hang policy.</summary>
    public SerialConsoleOptions Serial { get; init; } = SerialConsoleOptions.None;

    /// <summary>The file of libcras_uvb; null: where the loader looks.</summary>
    public string? UvbLibrary { get; init; }

    /// <summary>Rhythms and limits.</summary>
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
/// <param name="Declaration">What the ledger is to know of it.</param>
/// <param name="Command">The program and its arguments; no shell.</param>
internal sealed record ExecutableHandlerOptions(HandlerDeclaration Declaration, ImmutableArray<string> Command);

/// <summary>A channel that people are told by: a webhook or a program.</summary>
/// <param name="Kinds">Incidents of these kinds.</param>
/// <param name="TellsEnd">Also when they are over.</param>
/// <param name="Webhook">Null: a program.</param>
/// <param name="Command">The program and its arguments; no shell. Empty: a webhook.</param>
/// <param name="Timeout">Of one try.</param>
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
