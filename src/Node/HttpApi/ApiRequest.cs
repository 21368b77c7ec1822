using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.HttpApi;

/// <summary>One request, as a route's handler sees it.</summary>
internal sealed class ApiRequest(HttpContext http, Dictionary<string, string[]> given, CancellationToken stop)
{
    public HttpContext Http => http;

    /// <summary>For calling an RPC method.</summary>
    public ServerCallContext Call { get; } = new ConsoleCall(http, stop);

    /// <summary>The query or the body.</summary>
    public ApiValues Values { get; } = new(given);

    /// <summary>The content type of the reply.</summary>
    public string ReplyType { get; set; } = ApiError.JsonType;

    /// <summary>The path's <c>{id}</c>.</summary>
    public ulong Id => ApiValues.ParseNumber("id", InPath("id"));

    public string InPath(string name) => http.Request.RouteValues[name] as string ?? "";
}
