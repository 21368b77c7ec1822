using System.Globalization;
using System.Text.Json;
using ClusterRas.Fabric;

namespace ClusterRas.Schedulers;

/// <summary>The parts of a Node object that we use.</summary>
internal sealed record KubernetesNode(string Name, string Version) : SchedulerNode(Name)
{
    public const string AliasLabel = "clusterras/node";
    public const string Failed = "clusterras/failed";
    public const string Drained = "clusterras/drained";
    public const string IncidentAnnotation = "clusterras/incident";
    public const string ConditionAnnotation = "clusterras/condition";
    public const string CauseAnnotation = "clusterras/cause";
    public const string HistoryAnnotation = "clusterras/cluster";
    public const string ReplacedAnnotation = "clusterras/lost-mark";
    public const string DeadBootAnnotation = "clusterras/dead-boot";
    public const string OutOfService = "node.kubernetes.io/out-of-service";
    public const string FieldManager = "clusterras";

    /// <summary>Begins the value of our out-of-service taint, which tells it from someone else's.</summary>
    public const string EvictionPrefix = "clusterras-";

    /// <summary>Everybody's taints, as JSON.</summary>
    public IReadOnlyList<JsonElement> Taints { get; private init; } = [];

    public string BootId { get; private init; } = "";

    public bool IsReady { get; private init; }

    /// <summary>We alone have set spec.unschedulable.</summary>
    public bool HasOurCordon { get; private init; }

    /// <summary>It has a label or annotation that belongs to a mark.</summary>
    public bool HasOurMetadata { get; private init; }

    public static string[] MarkLabels => [Failed, Drained];

    public static string[] MarkAnnotations =>
        [
            IncidentAnnotation,
            ConditionAnnotation,
            CauseAnnotation,
            HistoryAnnotation,
            ReplacedAnnotation,
            DeadBootAnnotation,
        ];

    /// <summary>Copies what we use, so that the object itself can be freed.</summary>
    /// <exception cref="SchedulerException">It is not a Node.</exception>
    public static KubernetesNode Parse(JsonElement item)
    {
        var (metadata, status) = (item.Field("metadata"), item.Field("status"));
        if ((metadata.Text("name"), metadata.Text("resourceVersion")) is not ({ } name, { } version))
        {
            throw new SchedulerException("the API server's answer is not a Node");
        }

        var (labels, annotations) = (metadata.Field("labels"), metadata.Field("annotations"));
        var (taints, conditions) = (
            item.Field("spec").Items("taints").ConvertAll(static one => one.Clone()),
            status.Items("conditions")
        );
        var ready = conditions.Find(static one => one.Text("type") == "Ready" && one.Text("status") == "True");
        var bootId = status.Field("nodeInfo").Text("bootID") ?? "";
        var cordoners = metadata
            .Items("managedFields")
            .Where(static entry => entry.Field("fieldsV1").Field("f:spec").Field("f:unschedulable").Exists)
            .Select(static entry => entry.Text("manager"));
        var mark = MarkOf(annotations);
        var hasOurCordon = cordoners.ToList() is [FieldManager];
        var isCordoned = item.Field("spec").Field("unschedulable").ValueKind == JsonValueKind.True;
        var unready = conditions.Find(static one => one.Text("type") == "Ready" && one.Text("status") != "True");
        var (foreignStatus, foreign) =
            isCordoned && !(hasOurCordon && mark is not null)
                ? ("cordoned", new ForeignHold("", $"kubectl uncordon {name}"))
            : taints.Exists(static taint => taint.Text("key") == OutOfService && !IsOurEviction(taint))
                ? ("tainted", new ForeignHold(OutOfService, $"kubectl taint node {name} {OutOfService}-"))
            : unready.Exists && !taints.Exists(IsOurs)
                ? (
                    "not ready",
                    new ForeignHold(PlainText.Of(unready.Text("message") ?? ""), "")
                    {
                        MayEndByItself = true,
                        FollowsDowntime = true,
                    }
                )
            : (null, null);
        return new(name, version)
        {
            Alias = labels.Text(AliasLabel),
            ShortName = HostName.NodeName(name),
            Mark = mark,
            MarkedFor = labels.Text(Failed) ?? labels.Text(Drained),
            IsOutOfService = taints.Exists(IsOurs),
            WasMarked = mark is null && taints.Exists(IsOurs),
            UpSinceUnixMs = UnixMs(ready.Text("lastTransitionTime")),
            Boot = Guid.TryParse(bootId, out var boot) ? boot.ToString("N") : null,
            AwaitsEviction =
                taints.Exists(static taint => taint.Text("key") == Failed && taint.Text("effect") == "NoExecute")
                && !taints.Exists(static taint => taint.Text("key") == OutOfService),
            IsEvicted = taints.Exists(IsOurEviction),
            HasRebooted = (annotations.Text(DeadBootAnnotation) ?? bootId) != bootId,
            Published = [.. conditions.Select(PublishedOf).OfType<PublishedCondition>()],
            Taints = taints,
            BootId = bootId,
            IsReady = ready.Exists,
            HasOurCordon = hasOurCordon,
            Status = foreignStatus ?? "tainted",
            Foreign = foreign,
            ReleaseCommand =
                $"kubectl taint node {name} {(taints.Exists(static taint => taint.Text("key") == Failed) ? Failed : Drained)}-",
            HasOurMetadata =
                MarkLabels.Any(key => labels.Field(key).Exists)
                || MarkAnnotations.Any(key => annotations.Field(key).Exists),
        };
    }

    public static bool IsOurs(JsonElement taint) => taint.Text("key") is Failed or Drained || IsOurEviction(taint);

    public static bool IsOurEviction(JsonElement taint) =>
        taint.Text("key") == OutOfService
        && taint.Text("value")?.StartsWith(EvictionPrefix, StringComparison.Ordinal) == true;

    private static Mark? MarkOf(JsonElement annotations)
    {
        var incident = annotations.Text(IncidentAnnotation);
        var number = incident ?? annotations.Text(ConditionAnnotation);
        return ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? new(incident is not null, id, annotations.Text(CauseAnnotation) ?? "")
            {
                History = Protocol.HistoryId.Parse(annotations.Text(HistoryAnnotation)),
                Replaced = annotations.Text(ReplacedAnnotation),
            }
            : null;
    }

    private static PublishedCondition? PublishedOf(JsonElement condition) =>
        condition.Text("type") is { } type && type.StartsWith(NodeConditions.Prefix, StringComparison.Ordinal)
            ? new(
                type,
                condition.Text("status") == "True",
                condition.Text("reason") ?? "",
                condition.Text("message") ?? ""
            )
            : null;

    private static long? UnixMs(string? time) =>
        DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var parsed)
            ? parsed.ToUnixTimeMilliseconds()
            : null;
}
