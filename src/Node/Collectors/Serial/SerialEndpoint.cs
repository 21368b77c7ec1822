using System.Globalization;
using System.Text.Json;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>ReadConsole as JSON, for the web console.</summary>
internal static class SerialEndpoint
{
    public static async Task GetAsync(HttpContext http, SerialConsolesService consoles)
    {
        if (
            !long.TryParse(
                http.Request.Query["cursor"].LastOrDefault() ?? "0",
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var cursor
            )
        )
        {
            await FailAsync(
                    http,
                    StatusCodes.Status400BadRequest,
                    "The parameter \"cursor\" must come from an earlier reply."
                )
                .ConfigureAwait(false);
            return;
        }

        try
        {
            var node = http.Request.RouteValues["node"] as string ?? "";
            var reply = await consoles
                .ReadAsync(new() { NodeName = node, Cursor = cursor }, http.RequestAborted)
                .ConfigureAwait(false);
            http.Response.ContentType = "application/json; charset=utf-8";
            using var json = new Utf8JsonWriter(http.Response.BodyWriter);
            json.WriteStartObject();
            json.WriteString("text", reply.Text);
            json.WriteNumber("cursor", reply.Cursor);
            json.WriteBoolean("gap", reply.Gap);
            json.WriteString("location", reply.Location);
            json.WriteString("problem", reply.Problem);
            json.WriteEndObject();
        }
        catch (RpcException error)
        {
            var status =
                error.StatusCode == StatusCode.NotFound
                    ? StatusCodes.Status404NotFound
                    : StatusCodes.Status503ServiceUnavailable;
            await FailAsync(http, status, error.Status.Detail).ConfigureAwait(false);
        }
    }

    private static Task FailAsync(HttpContext http, int status, string message)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, "text/plain; charset=utf-8");
        return http.Response.WriteAsync(message + "\n");
    }
}
