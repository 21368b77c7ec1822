using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterRas.Schedulers;

/// <param name="Path">With its query, such as api/v1/nodes?limit=1.</param>
internal sealed record ApiRequest(HttpMethod Method, string Path, JsonObject? Body = null)
{
    public string MediaType { get; init; } = "application/json";

    public static ApiRequest Get(string path) => new(HttpMethod.Get, path);

    /// <summary>A patch of the status goes to that subresource, where conditions are merged by their types.</summary>
    public static ApiRequest Patch(string path, JsonObject patch)
    {
        var (subresource, kind) = patch.ContainsKey("status") ? ("/status", "strategic-merge") : ("", "merge");
        return new(HttpMethod.Patch, $"{path}{subresource}?fieldManager={KubernetesNode.FieldManager}", patch)
        {
            MediaType = $"application/{kind}-patch+json",
        };
    }
}

/// <summary>An API server. Failures are a <see cref="SchedulerException"/>.</summary>
internal interface IKubernetesApi
{
    /// <summary>A number that changes with the kubeconfig, which may then name another cluster or user.</summary>
    Task<int> ConfigurationRevisionAsync(CancellationToken stop);

    Task<JsonDocument> SendAsync(ApiRequest request, CancellationToken stop);

    /// <summary>The events of a watch, until the server ends it. Each is valid only until the next.</summary>
    IAsyncEnumerable<JsonElement> WatchAsync(string path, CancellationToken stop);
}
