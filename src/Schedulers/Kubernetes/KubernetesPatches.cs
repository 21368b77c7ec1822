using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Options;
using static ClusterRas.Schedulers.KubernetesNode;

namespace ClusterRas.Schedulers;

/// <summary>The documents that we send. A patch with a resource version fails if somebody has changed the node since.</summary>
internal static class KubernetesPatches
{
    private const string CrashReason = "NodeCrashed";

    /// <summary>Replaces our mark. A taint and not a cordon, because kubectl drain leaves no trace on a cordoned node.</summary>
    public static JsonObject Mark(KubernetesNode node, Step step, SchedulerSettings settings)
    {
        var isFailure = step.Kind == StepKind.Mark;
        var (key, id) = (isFailure ? Failed : Drained, $"{step.Incident}");
        var patch = Unmarked(node, Taint(key, id, isFailure && settings.Evict ? "NoExecute" : "NoSchedule"));
        patch["metadata"]!["labels"]![key] = step.Node;
        patch["metadata"]!["annotations"]![isFailure ? IncidentAnnotation : ConditionAnnotation] = id;
        patch["metadata"]!["annotations"]![CauseAnnotation] = step.Text;
        patch["metadata"]!["annotations"]![HistoryAnnotation] = $"{step.History}";
        patch["metadata"]!["annotations"]![ReplacedAnnotation] = step.KeepsLostMark ? step.From!.Cause : null;
        if (settings.Cordon)
        {
            patch["spec"]!["unschedulable"] = true;
        }

        return patch;
    }

    public static JsonObject Release(KubernetesNode node)
    {
        var patch = Unmarked(node);
        if (node.HasOurCordon)
        {
            patch["spec"]!["unschedulable"] = null;
        }

        return patch;
    }

    public static JsonObject Evict(KubernetesNode node, Step step)
    {
        var patch = WithTaints(node, node.Taints, Taint(OutOfService, EvictionPrefix + step.Incident, "NoExecute"));
        patch["metadata"]!["annotations"] = new JsonObject
        {
            [DeadBootAnnotation] = node.BootId.Length > 0 ? node.BootId : null,
        };
        return patch;
    }

    public static JsonObject EndEviction(KubernetesNode node) =>
        WithTaints(node, node.Taints.Where(static taint => !IsOurEviction(taint)));

    /// <summary>For the status, which is merged by the conditions' types.</summary>
    public static JsonObject NotReady(KubernetesNode node, Step step)
    {
        var ready = Condition("Ready", "Unknown", "ClusterRasNodeDead", $"ClusterRas incident {step.Incident}");
        ready["lastTransitionTime"] = Now();
        return Status(node, [ready]);
    }

    public static JsonObject Publish(KubernetesNode node, Step step) =>
        Status(
            node,
            step.Conditions.Select(wanted =>
            {
                var condition = Condition(wanted.Type, wanted.IsTrue ? "True" : "False", wanted.Reason, wanted.Message);
                condition["lastHeartbeatTime"] = Now();
                if (!node.Published!.Value.Any(old => old.Type == wanted.Type && old.IsTrue == wanted.IsTrue))
                {
                    condition["lastTransitionTime"] = Now();
                }

                return condition;
            })
        );

    /// <summary>Deletes all our conditions.</summary>
    public static JsonObject Unpublish(KubernetesNode node) =>
        Status(
            node,
            node.Published!.Value.Select(static one => new JsonObject { ["type"] = one.Type, ["$patch"] = "delete" })
        );

    /// <summary>Their names make second copies fail. The node's is last, so that it exists only once the pods have theirs.</summary>
    public static List<JsonObject> CrashEvents(KubernetesNode node, Step step)
    {
        var events = new List<JsonObject>();
        foreach (var pod in step.Lost?.Listed ?? [])
        {
            if (pod.Name.Split('/') is [var space, var name])
            {
                var involved = new JsonObject
                {
                    ["apiVersion"] = "v1",
                    ["kind"] = "Pod",
                    ["namespace"] = space,
                    ["name"] = name,
                    ["uid"] = pod.Id,
                };
                events.Add(CrashEvent($"{pod.Id}.clusterras-{step.Incident}", space, involved, PodMessage(step)));
            }
        }

        // Like a kubelet, it gives the node's name as the uid.
        var ofNode = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Node",
            ["name"] = node.Name,
            ["uid"] = node.Name,
        };
        var message = $"ClusterRas incident {step.Incident}: {step.Text}";
        events.Add(CrashEvent($"{step.Node}.clusterras-{step.Incident}", "default", ofNode, message));
        return events;
    }

    /// <summary>For a pod's status. It is refused if the name now belongs to another pod.</summary>
    public static JsonObject FailPod(string uid, Step step)
    {
        var disruption = Condition("DisruptionTarget", "True", CrashReason, PodMessage(step));
        disruption["lastTransitionTime"] = Now();
        return new()
        {
            ["metadata"] = new JsonObject { ["uid"] = uid },
            ["status"] = new JsonObject
            {
                ["phase"] = "Failed",
                ["reason"] = CrashReason,
                ["message"] = PodMessage(step),
                ["conditions"] = new JsonArray(disruption),
            },
        };
    }

    public static JsonObject ForceDelete(string uid) =>
        new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "DeleteOptions",
            ["gracePeriodSeconds"] = 0,
            ["preconditions"] = new JsonObject { ["uid"] = uid },
        };

    private static string PodMessage(Step step) => $"ClusterRas incident {step.Incident} on {step.Name}: {step.Text}";

    private static JsonObject CrashEvent(string name, string space, JsonObject involved, string message) =>
        new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Event",
            ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = space },
            ["involvedObject"] = involved,
            ["type"] = "Warning",
            ["reason"] = CrashReason,
            ["message"] = message,
            ["source"] = new JsonObject { ["component"] = FieldManager },
            ["firstTimestamp"] = Now(),
            ["lastTimestamp"] = Now(),
            ["count"] = 1,
        };

    private static JsonObject Unmarked(KubernetesNode node, params JsonNode[] taints)
    {
        var patch = WithTaints(node, node.Taints.Where(static taint => !IsOurs(taint)), taints);
        patch["metadata"]!["labels"] = Removed(MarkLabels);
        patch["metadata"]!["annotations"] = Removed(MarkAnnotations);
        return patch;
    }

    private static JsonObject Removed(string[] keys) =>
        new(keys.Select(static key => KeyValuePair.Create(key, (JsonNode?)null)));

    private static JsonObject WithTaints(KubernetesNode node, IEnumerable<JsonElement> kept, params JsonNode[] added) =>
        Patch(
            node,
            "spec",
            new() { ["taints"] = new JsonArray([.. kept.Select(static one => JsonObject.Create(one)), .. added]) }
        );

    private static JsonObject Status(KubernetesNode node, IEnumerable<JsonObject> conditions) =>
        Patch(node, "status", new() { ["conditions"] = new JsonArray([.. conditions]) });

    private static JsonObject Patch(KubernetesNode node, string part, JsonObject changes) =>
        new()
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = node.Version },
            [part] = changes,
        };

    private static JsonObject Taint(string key, string value, string effect) =>
        new()
        {
            ["key"] = key,
            ["value"] = value,
            ["effect"] = effect,
        };

    private static JsonObject Condition(string type, string status, string reason, string message) =>
        new()
        {
            ["type"] = type,
            ["status"] = status,
            ["reason"] = reason,
            ["message"] = message,
        };

    private static string Now() => DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
