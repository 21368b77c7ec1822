namespace ClusterRas.Node.HttpApi;

/// <summary>One operation of the HTTP API. schemas/openapi.json describes it.</summary>
/// <param name="Path">Below <see cref="Prefix"/>.</param>
/// <param name="Rpc">The RPC that it calls, such as <c>Cluster/GetStatus</c>. It needs the same role.</param>
/// <param name="Parameters">The names, separated by spaces: of the query for GET, and of the body's members for POST.</param>
/// <param name="Answer">Returns the JSON of the reply.</param>
internal sealed record ApiRoute(
    string Method,
    string Path,
    string Rpc,
    string Parameters,
    Func<ApiRequest, Task<string>> Answer
)
{
    public const string Prefix = "/api/v1";

    public string[] ParameterNames { get; } = Parameters.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
