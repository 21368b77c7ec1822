using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Node.Attachments;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node;

/// <summary><c>GET /api/attachments/{sha256}/frames</c>: the top frames of a stack trace.</summary>
internal static class FramesEndpoint
{
    public static async Task GetAsync(HttpContext context, AttachmentTexts texts)
    {
        var (response, stop) = (context.Response, context.RequestAborted);
        var digest = context.Request.RouteValues["sha256"] as string ?? "";
        if (await texts.ReadAsync(digest, stop) is not { } text)
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            await response.WriteAsync(AttachmentsService.NotFound + "\n", stop);
            return;
        }

        var frames = TopFrames.Of(Encoding.UTF8.GetString(text)).Select(static frame => (JsonNode?)frame);
        response.ContentType = "application/json; charset=utf-8";
        await response.WriteAsync(new JsonArray(frames.ToArray()).ToJsonString(), stop);
    }
}
