using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterRas.Console;

/// <summary>Kestrel drops the connection after a request whose body no handler has admitted, such as a refused POST.</summary>
internal static class UnreadBody
{
    /// <summary>Says so in the response. Otherwise the client would send its next request on that connection, and lose it.</summary>
    public static Task AnnounceCloseAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true })
        {
            context.Response.OnStarting(() =>
            {
                if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { MaxRequestBodySize: 0 })
                {
                    context.Response.Headers.Connection = "close";
                }

                return Task.CompletedTask;
            });
        }

        return next(context);
    }
}
