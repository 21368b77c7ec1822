using ClusterRas.Views.Json;

namespace ClusterRas.Node.HttpApi;

/// <summary>One operation of the HTTP API. schemas/openapi.json is generated from these.</summary>
/// <param name="Path">Below <see cref="Prefix"/>.</param>
/// <param name="Rpc">The RPC that it calls, such as <c>Cluster/GetStatus</c>. It needs the same role.</param>
/// <param name="Bind">Makes the typed parameters: from the query for GET, and from the body for POST.</param>
/// <param name="Handler">A method. Its name is the operation's id, and its documentation comment the summary.</param>
/// <param name="Answer">Returns the text of the reply.</param>
internal sealed record ApiRoute(
    string Method,
    string Path,
    string Rpc,
    Func<ApiValues, object> Bind,
    Delegate Handler,
    Func<ApiRequest, Task<string>> Answer
)
{
    public const string Prefix = "/api/v1";

    /// <summary>The record of its JSON reply; null: it has none.</summary>
    public Type? Reply { get; init; }

    /// <summary>The media type of its reply, where that is not JSON.</summary>
    public string? TextType { get; init; }

    /// <summary>The handler writes the response itself. It has no body to read and no deadline, and also runs on a server that is out of sync.</summary>
    public bool IsDirect { get; private init; }

    /// <summary>It is also served below <c>/api</c>, where programs have used it since before it was part of this API.</summary>
    public bool IsAlsoUnversioned { get; init; }

    public IReadOnlyList<ApiParameter> Parameters => ApiValues.DeclaredBy(Bind);

    public string[] ParameterNames => [.. Parameters.Select(static parameter => parameter.Name)];

    public static ApiRoute Get<TReply>(string path, string rpc, Func<ApiRequest, Task<TReply>> handler)
        where TReply : IReply =>
        Get(path, rpc, static given => given, (_, request) => handler(request)) with
        {
            Handler = handler,
        };

    public static ApiRoute Get<TQuery, TReply>(
        string path,
        string rpc,
        Func<ApiValues, TQuery> bind,
        Func<TQuery, ApiRequest, Task<TReply>> handler
    )
        where TQuery : class
        where TReply : IReply => Get(path, rpc, bind, handler, static (_, reply) => reply.ToJson());

    /// <param name="write">Makes the text of the reply.</param>
    public static ApiRoute Get<TQuery, TReply>(
        string path,
        string rpc,
        Func<ApiValues, TQuery> bind,
        Func<TQuery, ApiRequest, Task<TReply>> handler,
        Func<TQuery, TReply, string> write
    )
        where TQuery : class
    {
        return new("GET", path, rpc, bind, handler, AnswerAsync) { Reply = typeof(TReply) };

        async Task<string> AnswerAsync(ApiRequest request)
        {
            var query = bind(request.Values);
            return write(query, await handler(query, request));
        }
    }

    public static ApiRoute Post<TBody, TReply>(
        string path,
        string rpc,
        Func<ApiValues, TBody> bind,
        Func<TBody, ApiRequest, Task<TReply>> handler
    )
        where TBody : class
        where TReply : IReply => Get(path, rpc, bind, handler) with { Method = "POST" };

    /// <summary>See <see cref="IsDirect"/>.</summary>
    public static ApiRoute Direct(string method, string path, string rpc, Func<ApiRequest, Task> handler) =>
        Direct(method, path, rpc, static given => given, (_, request) => handler(request)) with
        {
            Handler = handler,
        };

    /// <summary>See <see cref="IsDirect"/>.</summary>
    public static ApiRoute Direct<TQuery>(
        string method,
        string path,
        string rpc,
        Func<ApiValues, TQuery> bind,
        Func<TQuery, ApiRequest, Task> handler
    )
        where TQuery : class
    {
        return new(method, path, rpc, bind, handler, AnswerAsync) { IsDirect = true };

        async Task<string> AnswerAsync(ApiRequest request)
        {
            await handler(bind(request.Values), request);
            return "";
        }
    }
}
