using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>The status without its lists, which a watch sends one item at a time.</summary>
/// <param name="Node">The server that answered.</param>
/// <param name="Cluster">The cluster id.</param>
/// <param name="Role">follower, pre_candidate, candidate or leader.</param>
/// <param name="AgeMs">How long ago this server was last in sync with the master. Null: it knows no master, or is still catching up.</param>
/// <param name="Storage">sound or stalled.</param>
/// <param name="OutboxCount">Reports that are not committed yet.</param>
/// <param name="PendingReports">The failures among them: the oldest 20, one for each node and kind.</param>
/// <param name="OutReason">Why this server is excluded from the cluster.</param>
/// <param name="FirstStartWaits">What a new cluster waits for.</param>
/// <param name="MapVersion">The version of the topology.</param>
/// <param name="MapFile">How the topology file compares with the cluster's: in_force, outdated, unknown, removed or leaving.</param>
/// <param name="Mutes">The first 64 active mutes and maintenance windows. Long host lists are shortened.</param>
/// <param name="MuteCount">The number of all.</param>
public record OwnStatusJson(
    string? Node,
    string? Cluster,
    BootJson? Life,
    string? Role,
    string? Master,
    ulong? Term,
    ulong CommitIndex,
    ulong? AgeMs,
    string? Storage,
    string? StorageReason,
    ulong OutboxCount,
    IEnumerable<PendingReportJson> PendingReports,
    string? OutReason,
    string? FirstStartWaits,
    [property: JsonIgnore(Condition = WhenWritingNull)] EtcdJson? Etcd,
    string? TopologyDigest,
    ulong MapVersion,
    string? MapFile,
    string? Version,
    ulong? FeatureLevel,
    ulong? SupportedFeatureLevel,
    IEnumerable<string> FeatureLevelHeldBackBy,
    [property: JsonIgnore(Condition = WhenWritingNull)] AgentsJson? Agents,
    [property: JsonIgnore(Condition = WhenWritingNull)] CoverageJson? Coverage,
    IEnumerable<ConditionGroupJson> Conditions,
    IEnumerable<MuteJson> Mutes,
    ulong MuteCount
)
{
    public static OwnStatusJson Of(Status status, NodeNames names) =>
        new(
            Node: (status.HasNode ? names.Of(status.Node, status.NodeName) : status.NodeName).OrNull(),
            Cluster: status.Cluster.OrNull(),
            Life: BootJson.Of(status.Life),
            Role: status.Role.Word(),
            Master: names.Of(status.Master),
            Term: status.Master?.Term,
            CommitIndex: status.CommitIndex,
            AgeMs: status.HasAgeMs ? status.AgeMs : null,
            Storage: status.Storage.Word(),
            StorageReason: status.StorageReason.OrNull(),
            OutboxCount: status.OutboxCount,
            PendingReports: status.PendingReports.Select(PendingReportJson.Of),
            OutReason: status.OutReason.OrNull(),
            FirstStartWaits: status.FirstStartWaits.OrNull(),
            Etcd: status.Etcd is { } etcd ? new(etcd.Problem.OrNull()) : null,
            TopologyDigest: status.TopologyDigest.OrNull(),
            MapVersion: status.MapVersion,
            MapFile: status.MapFile.Word(),
            Version: status.Version.OrNull(),
            FeatureLevel: status.FeatureLevel?.Level,
            SupportedFeatureLevel: status.FeatureLevel?.Supported,
            FeatureLevelHeldBackBy: status.FeatureLevel?.HeldBackByNodeNames ?? [],
            Agents: AgentsJson.Of(status.Agents),
            Coverage: CoverageJson.Of(status.Coverage),
            Conditions: status.Conditions.Select(ConditionGroupJson.Of),
            Mutes: status.Mutes.Select(MuteJson.Of),
            MuteCount: status.MuteCount
        );
}

/// <summary>What rasctl status prints.</summary>
public sealed record StatusJson : OwnStatusJson, IReply
{
    private StatusJson(Status status, NodeNames names, bool withLinks)
        : base(OwnStatusJson.Of(status, names))
    {
        Members = status.Members.Select(MemberJson.Of);
        Handlers = status.Handlers.Select(handler => HandlerJson.Of(handler, names));
        Group = VoterChangeJson.Of(status.Group, names);
        Links = withLinks ? status.Links.Select(link => LinkJson.Of(link, names)) : null;
    }

    // Without an order, these would be written before the inherited members.
    [JsonPropertyOrder(1)]
    public IEnumerable<MemberJson> Members { get; }

    [JsonPropertyOrder(2)]
    public IEnumerable<HandlerJson> Handlers { get; }

    [JsonPropertyOrder(3)]
    public VoterChangeJson? Group { get; }

    /// <summary>Only with links=true.</summary>
    [JsonPropertyOrder(4), JsonIgnore(Condition = WhenWritingNull)]
    public IEnumerable<LinkJson>? Links { get; }

    public static StatusJson Of(Status status, NodeNames names, bool withLinks) => new(status, names, withLinks);
}

/// <summary>One boot of a node.</summary>
/// <param name="Boot">The kernel's boot id.</param>
/// <param name="Tag">The boot counter.</param>
public sealed record BootJson(string? Boot, ulong Tag)
{
    public static BootJson? Of(LifeView? boot) => boot is null ? null : new(boot.Boot.OrNull(), boot.Tag);
}

/// <summary>Present if the cluster runs on etcd.</summary>
/// <param name="Problem">Why this server cannot use etcd.</param>
public sealed record EtcdJson(string? Problem);

/// <summary>A failure that this server holds until a master records it.</summary>
/// <param name="Victim">Null: the report names no node of this cluster.</param>
/// <param name="Kind">An EventKind.</param>
/// <param name="Title">For people.</param>
/// <param name="AgeMs">How long ago it happened, at least.</param>
public sealed record PendingReportJson(string? Victim, string? Kind, bool Drill, string Title, ulong AgeMs)
{
    public static PendingReportJson Of(PendingReport one) =>
        new(one.VictimNodeName.OrNull(), one.Kind.Word(), one.Drill, IncidentAccount.TitleOf(one), one.AgeMs);
}

/// <summary>The last change of the voters.</summary>
/// <param name="Seated">The node became a voter.</param>
public sealed record VoterChangeJson(ulong LogIndex, string? Cause, string Node, bool Seated, ulong? Incident)
{
    public static VoterChangeJson? Of(GroupView? group, NodeNames names) =>
        group is null
            ? null
            : new(
                group.LogIndex,
                group.Cause.Word(),
                names.Of(group.Node, group.NodeName),
                group.Seated,
                group.HasIncident ? group.Incident : null
            );
}

/// <summary>A declared handler.</summary>
public sealed record HandlerJson(
    string Name,
    IEnumerable<string> Kinds,
    ulong DeadlineMs,
    bool Required,
    bool Idempotent,
    bool NeedsSilence,
    IEnumerable<string> ConnectedAtNodes
)
{
    public static HandlerJson Of(HandlerView handler, NodeNames names)
    {
        var declared = handler.Declaration ?? new();
        return new(
            Name: declared.Name,
            Kinds: declared.Kinds.Select(EnumNames.Word),
            DeadlineMs: declared.DeadlineMs,
            Required: declared.Required,
            Idempotent: declared.Idempotent,
            NeedsSilence: declared.NeedsSilence,
            ConnectedAtNodes: handler.ConnectedAtNodes.Select(node => names.Of(node))
        );
    }
}
