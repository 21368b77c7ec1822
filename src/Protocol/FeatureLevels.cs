namespace ClusterRas.Protocol;

/// <summary>Cluster feature levels. A format is written only once the cluster has committed the level that introduces it.</summary>
public static class FeatureLevels
{
    /// <summary>The formats of release 0.1.0.</summary>
    public const int Initial = 1;

    /// <summary>Reports name the kernel module, logind or the kernel log as their origin.</summary>
    public const int HostOrigins = 2;

    /// <summary>Entries carry the master's wall clock.</summary>
    public const int EntryTimes = 3;

    /// <summary>Every node replaces a disk id that is declared lost, so that of a non-voter may be declared lost too.</summary>
    public const int DiskRenewal = 3;

    /// <summary>Attachments, audit records of actions on nodes, and the crash kernel as an origin.</summary>
    public const int Attachments = 4;

    /// <summary>The formats added after release 0.2.0; docs/guides/upgrading.md lists them.</summary>
    public const int Safeguards = 5;

    /// <summary>Agents, node labels and mutes of host lists.</summary>
    public const int Agents = 6;

    /// <summary>Conditions and quarantine.</summary>
    public const int Conditions = 7;

    /// <summary>The inventory, and the other formats added after release 0.3.0; docs/guides/upgrading.md lists them.</summary>
    public const int Inventory = 8;

    /// <summary>The highest level that this build supports.</summary>
    public const int Supported = Inventory;

    /// <summary>The level that a node supports if it can read a topology with these options.</summary>
    public static int NeededBy(Fabric.Tuning tuning)
    {
        return tuning switch
        {
            _ when Sets(
                    Fabric.ClusterOption.NodesMaySleep,
                    Fabric.ClusterOption.QuarantineBoots,
                    Fabric.ClusterOption.QuarantineMaxPercent
                ) => Inventory,
            _ when Sets(Fabric.ClusterOption.QuarantineFailures, Fabric.ClusterOption.QuarantineHours) => Conditions,
            _ when tuning[Fabric.ClusterOption.AgentPort] != 0 => Agents,
            _ when Sets(Fabric.ClusterOption.SilentNodesMax, Fabric.ClusterOption.HandlerCallsMax) => Safeguards,
            _ => Initial,
        };

        bool Sets(params Fabric.ClusterOption[] options) => tuning.Said.Any(said => options.Contains(said.Option));
    }

    /// <summary>A master below <see cref="Conditions"/> could not even decode this request.</summary>
    internal static bool NeedsConditions(EntryPayload request) =>
        request switch
        {
            EntryPayload.ConditionRequested or EntryPayload.Audited { MoreNodes.Count: > 0 } => true,
            EntryPayload.HandlerDeclared declared => declared.Handler.Kinds.Contains(EventKind.Condition),
            EntryPayload.Muted muted => muted.Kinds.Contains(EventKind.Condition),
            _ => false,
        };

    /// <summary>The refusal of a request that the cluster's level does not allow.</summary>
    public static string Refusal(int needed) =>
        $"this needs feature level {needed}; start or upgrade the nodes that rasctl status names";

    /// <summary>The origin to record at a cluster level: itself, or the one that every release accepts.</summary>
    public static ReportDoor AtLevel(this ReportDoor origin, int level) =>
        origin > ReportDoor.Drill && level < (origin == ReportDoor.CrashKernel ? Attachments : HostOrigins)
            ? ReportDoor.Said
            : origin;
}
