using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>The node options of the controller for Slurm and Kubernetes.</summary>
/// <param name="Name">slurm or kubernetes.</param>
/// <param name="SettingsPath">Null: that of the environment, or the default.</param>
public sealed record SchedulerOptions(string Name, bool IsDryRun, string? SettingsPath)
{
    private static readonly ValueOption<string> Scheduler = Declare.Choice(
        "scheduler",
        "--scheduler NAME",
        "as master, take failed and unhealthy nodes out of this scheduler, and return them",
        ["off", "slurm", "kubernetes"],
        "rasctl health shows scheduler_unavailable, or scheduler_differs if the servers disagree"
    );

    private static readonly ValueOption<bool> DryRun = Declare.Switch(
        "scheduler_dry_run",
        "--scheduler-dry-run",
        "change nothing in the scheduler; rasctl scheduler status shows the plan",
        "failed nodes keep getting work"
    );

    private static readonly ValueOption<string?> Config = new NodeOption(
        "scheduler_config",
        "--scheduler-config FILE",
        "the scheduler's settings, which are read again while rasd runs",
        "a path",
        "/etc/clusterras/schedulers.json, if it exists",
        "\"schedulers.json\"",
        "rasctl health shows scheduler_settings; the last valid settings stay; without any, failed nodes are only marked"
    ).AsOptional(NodeOptionKind.Path, Declare.NotEmpty);

    public static ImmutableArray<NodeOption> All { get; } = [Scheduler, DryRun, Config];

    /// <returns>Null: the controller is off.</returns>
    public static SchedulerOptions? Read(OptionValues values)
    {
        values.Require(DryRun, Scheduler);
        values.Require(Config, Scheduler);
        return values.Get(Scheduler) is not "off" and var name
            ? new(name, values.Get(DryRun), values.Get(Config))
            : null;
    }
}
