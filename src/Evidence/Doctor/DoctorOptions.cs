namespace ClusterRas.Evidence.Doctor;

/// <summary>What to examine, and how.</summary>
public sealed record DoctorOptions
{
    /// <summary>The default time limit of a run.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The machine's root directory.</summary>
    public string Root { get; init; } = "/";

    /// <summary>The root is the running system: its programs may be run and its dump server contacted.</summary>
    public bool IsLive { get; init; }

    /// <summary>Mount an NFS target, and create and remove a file on the target.</summary>
    public bool Probe { get; init; }

    /// <summary>The sysctl profile to compare with; null: the installed one, or production.</summary>
    public string? Profile { get; init; }

    /// <summary>Ids of checks not to run.</summary>
    public IReadOnlyCollection<string> Skip { get; init; } = [];

    /// <summary>The settings of the rasd that runs the checks; null: read its configuration file.</summary>
    public AgentSettings? Agent { get; init; }

    /// <summary>Checks that take longer are reported as unknown.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    internal int NfsPort { get; init; } = 2049;
}
