using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Node.Attachments;
using ClusterRas.Views.Json;
using Grpc.Core;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that read the texts of attachments.</summary>
internal sealed class ApiAttachments(AttachmentTexts texts) : IApiRoutes
{
    public ApiRoute[] Routes =>
        [
            Direct("GET", "/attachments/{sha256}", "Attachments/GetText", GetAttachmentAsync) with
            {
                TextType = "text/plain",
                IsAlsoUnversioned = true,
            },
            Get("/attachments/{sha256}/frames", "Attachments/GetText", GetFramesAsync),
        ];

    /// <summary>Read the text of an attachment.</summary>
    private async Task GetAttachmentAsync(ApiRequest request)
    {
        var text = await ReadAsync(request);
        request.Http.Response.ContentType = "text/plain; charset=utf-8";
        await request.Http.Response.Body.WriteAsync(text, request.Call.CancellationToken);
    }

    /// <summary>List the top frames of the stack trace in an attachment.</summary>
    private async Task<FramesJson> GetFramesAsync(ApiRequest request) =>
        new(TopFrames.Of(Encoding.UTF8.GetString(await ReadAsync(request))));

    private async Task<byte[]> ReadAsync(ApiRequest request) =>
        await texts.ReadAsync(request.InPath("sha256"), request.Call.CancellationToken)
        ?? throw new RpcException(new(StatusCode.NotFound, AttachmentsService.NotFound));
}
