namespace ClusterRas.Node.Sources;

/// <summary>A source that <see cref="CoreService"/> starts and disposes. The wrapper keeps the container from disposing it again.</summary>
internal sealed record RegisteredSource(IEventSource Source);

internal static class SourceRegistration
{
    /// <summary>Adds a source that returns acks itself. The factory is given its <see cref="IEventSource.Number"/>.</summary>
    public static IServiceCollection AddEventSource(
        this IServiceCollection services,
        Func<IServiceProvider, int, IEventSource> create
    )
    {
        var number = services.Count(service => service.ServiceType == typeof(RegisteredSource));
        return services.AddSingleton(provider => new RegisteredSource(create(provider, number)));
    }
}
