using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e;

/// <summary>A test that gets a cluster with a joined guest and ends that guest's boot.</summary>
internal sealed record Scenario(string Name, string Summary, Func<Cluster, Task<Outcome>> RunAsync)
{
    public GuestSpec Guest { get; init; } = new();
    public ClusterSpec Cluster { get; init; } = new();
    public bool Quick { get; init; }

    /// <summary>The scenario does its own rebooting, if any. The runner discards the cluster after it.</summary>
    public bool EndsCluster { get; init; }

    /// <summary>Runs instead of <see cref="RunAsync"/>, on a site of agents that it starts itself. Returns its result line.</summary>
    public Func<Agents.Site, GuestSpec, Task<string>>? OnSiteAsync { get; private init; }

    /// <summary>A scenario whose guest is an agent.</summary>
    public static Scenario OnSite(string name, string summary, Func<Agents.Site, GuestSpec, Task<string>> run) =>
        new(name, summary, _ => throw new InvalidOperationException($"{name} needs a site")) { OnSiteAsync = run };
}

/// <summary>The incident that ended the boot, and the ack time that the guest kernel printed, if any.</summary>
internal sealed record Outcome(Incident Incident, TimeSpan? AckTime = null)
{
    /// <summary>From the panic until the master had committed its stack trace.</summary>
    public TimeSpan? TraceTime { get; init; }

    /// <summary>What arrived of a panic that may be lost.</summary>
    public Panic.Delivery? Delivery { get; init; }
}
