using ClusterRas.Console;

namespace ClusterRas.Node.HttpApi;

internal static class HttpApiRegistration
{
    /// <summary>The JSON API under <c>/api/v1</c>, on the console's server.</summary>
    public static IServiceCollection AddHttpApi(this IServiceCollection services) =>
        services
            .AddSingleton<ApiQueries>()
            .AddSingleton<ApiNodes>()
            .AddSingleton<ApiFleet>()
            .AddSingleton<ApiActions>()
            .AddSingleton<ApiTriage>()
            .AddSingleton<ApiFreshness>()
            .AddSingleton(provider => new ConsoleRoutes(routes =>
                ApiEndpoints.Map(
                    routes,
                    [
                        .. provider
                            .GetRequiredService<ApiQueries>()
                            .Routes.Concat(provider.GetRequiredService<ApiActions>().Routes)
                            .Concat(provider.GetRequiredService<ApiNodes>().Routes)
                            .Concat(provider.GetRequiredService<ApiFleet>().Routes)
                            .Concat(provider.GetRequiredService<ApiTriage>().Routes)
                            .Select(provider.GetRequiredService<ApiFreshness>().Guard),
                    ]
                )
            ));
}
