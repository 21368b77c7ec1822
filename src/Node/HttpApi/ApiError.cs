using ClusterRas.Views.Json;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.HttpApi;

/// <summary>The reply to every request of the HTTP API that fails.</summary>
internal static class ApiError
{
    public const string JsonType = "application/json; charset=utf-8";

    public static RpcException Invalid(string why) => new(new Status(StatusCode.InvalidArgument, why));

    public static (int Status, string Word) Of(StatusCode code) =>
        code switch
        {
            StatusCode.InvalidArgument => (StatusCodes.Status400BadRequest, "invalid_argument"),
            StatusCode.Unauthenticated => (StatusCodes.Status401Unauthorized, "unauthenticated"),
            StatusCode.PermissionDenied => (StatusCodes.Status403Forbidden, "permission_denied"),
            StatusCode.NotFound => (StatusCodes.Status404NotFound, "not_found"),
            StatusCode.Unimplemented => (StatusCodes.Status405MethodNotAllowed, "method_not_allowed"),
            StatusCode.Aborted => (StatusCodes.Status409Conflict, "replaced"),
            StatusCode.ResourceExhausted => (StatusCodes.Status429TooManyRequests, "too_many_requests"),
            StatusCode.Unavailable or StatusCode.Unknown => (StatusCodes.Status503ServiceUnavailable, "unavailable"),
            _ => (StatusCodes.Status409Conflict, "refused"),
        };

    public static Task WriteAsync(HttpResponse response, StatusCode code, string message)
    {
        var (status, word) = Of(code);
        (response.StatusCode, response.ContentType) = (status, JsonType);
        return response.WriteAsync(new ErrorJson(word, message).ToJson() + "\n");
    }
}
