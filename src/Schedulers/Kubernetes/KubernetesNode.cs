using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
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
    public IReadOnlyList<JsonNode> Taints { get; private init; } = [];

    public string BootId { get; private init; } = "";

    public bool IsReady { get; private init; }

    /// <summary>We alone have set spec.unschedulable. Known only if the managed fields were read.</summary>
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

    /// <summary>A line for each node, which is far smaller than the objects. kubectl prints maps and lists as JSON.</summary>
    public static string Template(bool withManagedFields)
    {
        string[] fields =
        [
            "{.metadata.name}",
            "{.metadata.resourceVersion}",
            "{.metadata.labels}",
            "{.metadata.annotations}",
            "{.spec}",
            "{.status.conditions}",
            "{.status.nodeInfo}",
            withManagedFields ? "{.metadata.managedFields}" : "",
        ];
        return $"jsonpath={{range .items[*]}}{string.Join("""{"\t"}""", fields)}{{\"\\n\"}}{{end}}";
    }

    /// <exception cref="SchedulerException">The output is not that of <see cref="Template"/>.</exception>
    public static IReadOnlyList<KubernetesNode> Parse(string output)
    {
        try
        {
            return [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(ParseLine)];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new SchedulerException($"cannot read kubectl's output, which needs 1.21 or later: {error.Message}");
        }
    }

    public static bool IsOurs(JsonNode taint) => Text(taint, "key") is Failed or Drained || IsOurEviction(taint);

    public static bool IsOurEviction(JsonNode taint) =>
        Text(taint, "key") == OutOfService
        && Text(taint, "value")?.StartsWith(EvictionPrefix, StringComparison.Ordinal) == true;

    private static KubernetesNode ParseLine(string line)
    {
        var fields = line.Split('\t');
        if (fields.Length != 8)
        {
            throw new JsonException($"a line has {fields.Length} fields");
        }

        var (name, labels, annotations, spec) = (fields[0], Json(2), Json(3), Json(4));
        var (taints, conditions) = (Items(spec?["taints"]), Items(Json(5)));
        var ready = conditions.Find(static one => Text(one, "type") == "Ready" && Text(one, "status") == "True");
        var bootId = Text(Json(6), "bootID") ?? "";
        var cordoners = Items(Json(7))
            .Where(static entry => entry["fieldsV1"]?["f:spec"]?["f:unschedulable"] is not null)
            .Select(static entry => Text(entry, "manager"));
        var mark = MarkOf(annotations);
        return new(name, fields[1])
        {
            Alias = Text(labels, AliasLabel),
            ShortName = HostName.NodeName(name),
            Mark = mark,
            MarkedFor = Text(labels, Failed) ?? Text(labels, Drained),
            IsOutOfService = taints.Exists(IsOurs),
            WasMarked = mark is null && taints.Exists(IsOurs),
            UpSinceUnixMs = UnixMs(Text(ready, "lastTransitionTime")),
            Boot = Guid.TryParse(bootId, out var boot) ? boot.ToString("N") : null,
            AwaitsEviction =
                taints.Exists(static taint => Text(taint, "key") == Failed && Text(taint, "effect") == "NoExecute")
                && !taints.Exists(static taint => Text(taint, "key") == OutOfService),
            IsEvicted = taints.Exists(IsOurEviction),
            HasRebooted = (Text(annotations, DeadBootAnnotation) ?? bootId) != bootId,
            Published = [.. conditions.Select(PublishedOf).OfType<PublishedCondition>()],
            Taints = taints,
            BootId = bootId,
            IsReady = ready is not null,
            HasOurCordon = cordoners.ToList() is [FieldManager],
            HasOurMetadata =
                MarkLabels.Any(key => labels?[key] is not null)
                || MarkAnnotations.Any(key => annotations?[key] is not null),
        };

        JsonNode? Json(int at) => fields[at].Length == 0 ? null : JsonNode.Parse(fields[at]);
    }

    private static Mark? MarkOf(JsonNode? annotations)
    {
        var incident = Text(annotations, IncidentAnnotation);
        var number = incident ?? Text(annotations, ConditionAnnotation);
        return ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? new(incident is not null, id, Text(annotations, CauseAnnotation) ?? "")
            {
                History = Protocol.HistoryId.Parse(Text(annotations, HistoryAnnotation)),
                Replaced = Text(annotations, ReplacedAnnotation),
            }
            : null;
    }

    private static PublishedCondition? PublishedOf(JsonNode condition) =>
        Text(condition, "type") is { } type && type.StartsWith(NodeConditions.Prefix, StringComparison.Ordinal)
            ? new(
                type,
                Text(condition, "status") == "True",
                Text(condition, "reason") ?? "",
                Text(condition, "message") ?? ""
            )
            : null;

    private static long? UnixMs(string? time) =>
        DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var parsed)
            ? parsed.ToUnixTimeMilliseconds()
            : null;

    private static string? Text(JsonNode? owner, string key) => (string?)owner?[key];

    private static List<JsonNode> Items(JsonNode? array) => [.. array?.AsArray().OfType<JsonNode>() ?? []];
}
