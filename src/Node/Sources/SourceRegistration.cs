using ClusterRas.Local;
using ClusterRas.Local.Sources;

namespace ClusterRas.Node.Sources;

/// <summary>A source that <see cref="CoreService"/> starts and disposes. The wrapper keeps the container from disposing it again.</summary>
internal sealed record RegisteredSource(IEventSource Source);

internal static class SourceRegistration
{
    /// <summary>What logind and the kernel module share about a shutdown.</summary>
    public static IServiceCollection AddShutdownWait(this IServiceCollection services, StopSignal signal)
    {
        var shutdown = new ShutdownWait();
        return services
            .AddSingleton(shutdown)
            .AddSingleton(new CoreObserver("quorum check for shutdowns", diagnostic =>
                {
                    // After the signal, this node closes its own links.
                    if (!signal.Received.IsCompleted)
                    {
                        shutdown.Note(diagnostic);
                    }
                }));
    }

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
