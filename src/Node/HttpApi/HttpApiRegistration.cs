using ClusterRas.Console;

namespace ClusterRas.Node.HttpApi;

internal static class HttpApiRegistration
{
    /// <summary>The JSON API under <c>/api/v1</c>, on the console's server.</summary>
    public static IServiceCollection AddHttpApi(this IServiceCollection services) =>
        services
            .AddSingleton<IApiRoutes, ApiQueries>()
            .AddSingleton<IApiRoutes, ApiRecords>()
            .AddSingleton<IApiRoutes, ApiNodes>()
            .AddSingleton<IApiRoutes, ApiFleet>()
            .AddSingleton<IApiRoutes, ApiAttachments>()
            .AddSingleton<IApiRoutes, ApiStream>()
            .AddSingleton<IApiRoutes, ApiActions>()
            .AddSingleton<IApiRoutes, ApiTriage>()
            .AddSingleton<IApiRoutes, ApiOutages>()
            .AddSingleton<ApiFreshness>()
            .AddSingleton(provider => new ConsoleRoutes(routes =>
                ApiEndpoints.Map(
                    routes,
                    [
                        .. provider
                            .GetServices<IApiRoutes>()
                            .SelectMany(static part => part.Routes)
                            .Select(provider.GetRequiredService<ApiFreshness>().Guard),
                    ]
                )
            ));
}
