using System.Text.Json;

namespace ClusterRas.Schedulers;

/// <summary>Lists objects page by page, so that only one page of whole objects is in memory.</summary>
internal static class ApiPages
{
    // A Node with many labels and images has 20 kB.
    private const int ItemsPerPage = 100;

    /// <param name="read">Copies what is needed of an object.</param>
    /// <returns>With the resource version from which a watch continues.</returns>
    public static async Task<(List<T> Items, string Version)> ListAsync<T>(
        this IKubernetesApi api,
        string resource,
        string fieldSelector,
        Func<JsonElement, T> read,
        CancellationToken stop
    )
    {
        var first = $"api/v1/{resource}?limit={ItemsPerPage}{Parameter("fieldSelector", fieldSelector)}";
        var (items, next) = (new List<T>(), "");
        while (true)
        {
            using var page = await api.SendAsync(ApiRequest.Get(first + Parameter("continue", next)), stop);
            var metadata = page.RootElement.Field("metadata");

            // Otherwise any JSON from a wrong address would mean that all Nodes are gone.
            var version = metadata.Text("resourceVersion")
                ?? throw new SchedulerException($"the API server's answer is not a list of {resource}");
            items.AddRange(page.RootElement.Items("items").Select(read));
            next = metadata.Text("continue") ?? "";
            if (next.Length == 0)
            {
                return (items, version);
            }
        }
    }

    private static string Parameter(string name, string value) =>
        value.Length == 0 ? "" : $"&{name}={Uri.EscapeDataString(value)}";
}
