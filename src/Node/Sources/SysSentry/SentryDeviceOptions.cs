using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>How a <see cref="SentryDevice"/> reads.</summary>
internal sealed record SentryDeviceOptions
{
    /// <summary>A character device, a FIFO, or a free name outside of <c>/dev</c> for a FIFO to be made.</summary>
    public required string Path { get; init; }

    /// <summary><see cref="DeviceRef.Source"/> of its words.</summary>
    public required int Number { get; init; }

    /// <summary>The kinds that are on. Default: none, as in sysSentry.</summary>
    public IReadOnlySet<EventKind> Kinds { get; init; } = new HashSet<EventKind>();

    /// <summary>How often a FIFO's read is interrupted, and how soon after a record the driver's is. Default 250 ms.</summary>
    public TimeSpan KickEvery { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How often an idle driver's read is interrupted. Each time it prints a kernel error. Default 1 h.</summary>
    public TimeSpan IdleKickEvery { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Called with every record, whether or not its kind is on; must not block.</summary>
    public Action<DeviceRecord>? RecordRead { get; init; }

    /// <summary>Takes the reports about machines outside the topology, in place of the core.</summary>
    public NeighbourRelay? Neighbours { get; init; }

    /// <summary>Called with each copy of a report that goes to the core; must not block.</summary>
    public Action<Report>? Heard { get; init; }

    /// <summary>Called with the outcome of each ack that the cluster decided; must not block.</summary>
    public Action<Effect.Release, ReleaseOutcome>? Released { get; init; }

    /// <summary>Between two attempts at a device that is missing, refused, gone or taken. Default 3 s.</summary>
    public TimeSpan RetryEvery { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Answers that wait for the writer's thread. Default 256.</summary>
    public int ReleasesMax { get; init; } = 256;

    /// <summary>Msgids whose last record is kept for an answer. Default 4,096: the kernel's longest queue.</summary>
    public int HeldMax { get; init; } = 4096;

    /// <summary>For tests without hardware: takes a FIFO for the driver.</summary>
    public bool OpenAsDevice { get; init; }
}
