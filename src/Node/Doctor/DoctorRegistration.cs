using System.Text.Json;
using ClusterRas.Console;
using ClusterRas.Evidence.Doctor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node;

internal static class DoctorRegistration
{
    /// <summary>The Readiness service and <c>/api/readiness</c>. Nothing runs until someone asks.</summary>
    public static IServiceCollection AddDoctor(this IServiceCollection services) =>
        services
            .AddSingleton<LocalDoctor>()
            .AddSingleton(new AgentReadiness(TimeProvider.System))
            .AddSingleton<ReadinessService>()
            .AddSingleton(provider => new ConsoleRoutes(routes =>
                routes.MapGet(
                    "/api/readiness",
                    context => WriteAsync(context, provider.GetRequiredService<ReadinessService>())
                )
            ));

    private static async Task WriteAsync(HttpContext context, ReadinessService service)
    {
        var name = context.Request.Query["node"].ToString();
        var reports = await service.CheckAsync(name, context.RequestAborted).ConfigureAwait(false);
        context.Response.StatusCode = reports.Length > 0 ? StatusCodes.Status200OK : StatusCodes.Status404NotFound;
        context.Response.ContentType = "application/json; charset=utf-8";
        using var json = new Utf8JsonWriter(context.Response.BodyWriter);
        json.WriteStartObject();
        NodeReport.WriteMembers(json, reports);
        json.WriteEndObject();
    }
}
