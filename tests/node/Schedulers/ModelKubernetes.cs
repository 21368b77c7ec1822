using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>Node objects with a domain, that take merge patches. tests/schedulers checks the real API server.</summary>
internal sealed class ModelKubernetes(IEnumerable<string> names) : ModelScheduler
{
    private readonly List<Node> nodes = [.. names.Select(name => new Node($"{name}.lab.example"))];

    public override IReadOnlyList<ModelNode> Nodes => nodes;

    public override IScheduler Adapt(Client client) => new KubernetesScheduler(new Api(client), TimeProvider.System);

    public override string Run(IReadOnlyList<string> arguments, string input) =>
        arguments.ToArray() switch
        {
            ["GET", "api", "v1", "nodes"] =>
                $$"""{"metadata": {"resourceVersion": "1"}, "items": [{{string.Join(',', nodes.Select(node => node.Show()))}}]}""",
            ["GET", "api", "v1", "nodes", var name] => Find(name).Show(),
            ["PATCH", "api", "v1", "nodes", var name, ..] => Find(name).Patch(JsonNode.Parse(input)!.AsObject()),
            ["taint", "node", var name, [.. var key, '-']] => Find(name).Untaint(key),
            _ => throw new ArgumentException(string.Join(' ', arguments)),
        };

    private Node Find(string name) => nodes.Single(node => node.Name == name);

    /// <summary>Passes each request on as words. It allows no watch, so that every list is as new as the model.</summary>
    private sealed class Api(Client client) : IKubernetesApi
    {
        public Task<int> ConfigurationRevisionAsync(CancellationToken stop) => Task.FromResult(1);

        public async Task<JsonDocument> SendAsync(ApiRequest request, CancellationToken stop)
        {
            string[] words = [request.Method.Method, .. request.Path.Split('?')[0].Split('/')];
            return JsonDocument.Parse(await client(words, request.Body?.ToJsonString() ?? "", stop));
        }

        public IAsyncEnumerable<JsonElement> WatchAsync(string path, CancellationToken stop) =>
            throw ApiStatus.Refusal(HttpStatusCode.Forbidden, default);
    }

    private sealed class Node(string name) : ModelNode(name)
    {
        private readonly JsonObject state = JsonNode
            .Parse("""{"metadata": {"labels": {}, "annotations": {}}, "spec": {"taints": []}}""")!
            .AsObject();
        private readonly Dictionary<string, string> conditions = [];
        private int version;
        private bool hasSiteTaint;

        public override bool TakesWork => !IsHeld && !Taints.Any(taint => (string?)taint!["key"] != "site");

        public override string? Mark =>
            state["metadata"]!["annotations"]!
                .AsObject()
                .Select(one => one.Key.Split('/')[1])
                .SingleOrDefault(key => key is "incident" or "condition");

        private JsonArray Taints => state["spec"]!["taints"]!.AsArray();

        public string Show()
        {
            var shown = state.DeepClone();
            shown["metadata"]!["name"] = Name;
            shown["metadata"]!["resourceVersion"] = $"{version}";
            shown["status"] = JsonNode.Parse($$"""{"conditions": [{{string.Join(',', conditions.Values)}}]}""");
            return shown.ToJsonString();
        }

        public string Patch(JsonObject patch)
        {
            ((string?)patch["metadata"]!["resourceVersion"]).ShouldBe($"{version++}");
            foreach (var condition in patch["status"]?["conditions"]?.AsArray() ?? [])
            {
                conditions[(string)condition!["type"]!] = condition.ToJsonString();
            }

            Merge(state, patch);
            ((bool?)state["spec"]!["unschedulable"] ?? false).ShouldBe(IsHeld, "the cordon is the administrator's");
            Taints.Count(taint => (string?)taint!["key"] == "site").ShouldBe(hasSiteTaint ? 1 : 0);
            return Show();
        }

        public string Untaint(string key)
        {
            Taints.RemoveAll(taint => (string?)taint!["key"] == key).ShouldBe(1, "kubectl finds no such taint");
            return $"{++version}";
        }

        public override string Disturb(Random random)
        {
            version++;
            switch (random.Next(5))
            {
                case 0 when !hasSiteTaint:
                    hasSiteTaint = true;
                    Taints.Add(new JsonObject { ["key"] = "site", ["effect"] = "PreferNoSchedule" });
                    return "taint";
                case 1:
                    Taints.RemoveAll(taint => (string?)taint!["key"] != "site");
                    return "remove our taint";
                case 2:
                    conditions["Ready"] =
                        """{"type": "Ready", "status": "True", "lastTransitionTime": "1970-01-01T08:00:00Z"}""";
                    return "ready, by a clock that is ahead";
                default:
                    state["spec"]!["unschedulable"] = IsHeld = !IsHeld;
                    return IsHeld ? "drain" : "uncordon";
            }
        }

        public override void Settle() { }

        private static void Merge(JsonObject target, JsonObject patch)
        {
            foreach (var (key, value) in patch)
            {
                if (value is null)
                {
                    target.Remove(key);
                }
                else if (value is JsonObject inner && target[key] is JsonObject existing)
                {
                    Merge(existing, inner);
                }
                else
                {
                    target[key] = value.DeepClone();
                }
            }
        }
    }
}
