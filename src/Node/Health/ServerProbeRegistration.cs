using ClusterRas.Console;
using ClusterRas.Local;
using ClusterRas.Local.Probes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node;

internal static class ServerProbeRegistration
{
    /// <summary><c>/livez</c> and <c>/readyz</c>, beside the console and on the port of <c>probe_listen</c>.</summary>
    public static IServiceCollection AddProbes(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton(CreateAnswers)
            .AddProbeListener(options)
            .AddSingleton(provider => new ConsoleRoutes(routes =>
            {
                foreach (var path in (string[])[ProbeAnswers.LivePath, ProbeAnswers.ReadyPath])
                {
                    routes
                        .MapGet(path, context => WriteAsync(context, provider.GetRequiredService<ProbeAnswers>(), path))
                        .AllowAnonymous();
                }
            }));

    private static ProbeAnswers CreateAnswers(IServiceProvider provider)
    {
        var (core, signal) = (provider.GetRequiredService<CoreGateway>(), provider.GetRequiredService<StopSignal>());
        var readiness = new ServerReadiness();
        return new(
            () =>
                core.AskAsync(
                    (machine, now) =>
                        signal.Received.IsCompleted ? "it is stopping" : readiness.WhyNot(machine.Status(now))
                ),
            TimeProvider.System,
            provider.Logger("rasd")
        );
    }

    private static async Task WriteAsync(HttpContext context, ProbeAnswers probes, string path)
    {
        var answer = (await probes.AnswerAsync(path))!;
        context.Response.StatusCode = (int)answer.Status;
        context.Response.ContentType = answer.ContentType;
        await context.Response.WriteAsync(answer.Body, context.RequestAborted);
    }
}
