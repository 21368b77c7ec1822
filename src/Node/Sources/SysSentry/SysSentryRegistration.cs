using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources;

internal static class SysSentryRegistration
{
    /// <summary>The configured sysSentry devices, and the messages that sysSentry kernels send over URMA.</summary>
    public static IServiceCollection AddSysSentry(this IServiceCollection services, NodeOptions options)
    {
        foreach (var path in options.Devices)
        {
            services.AddEventSource(
                (provider, number) =>
                    new SentryDevice(
                        new SentryDeviceOptions
                        {
                            Path = path,
                            Number = number,
                            Kinds = options.EventsOn,
                        },
                        provider.GetRequiredService<Witness>(),
                        () => MonotonicClock.Now,
                        provider.Logger("source")
                    )
            );
        }

        return options.Wires.Contains(TransportKind.Urma) ? services.AddEventSource(NewUrmaSource) : services;
    }

    private static KernelMessages NewUrmaSource(IServiceProvider provider, int number)
    {
        var links = provider.GetRequiredService<NodeLinks>();
        var source = new KernelMessages(
            number,
            provider.GetRequiredService<NodeOptions>().EventsOn,
            provider.GetRequiredService<Witness>(),
            () => MonotonicClock.Now,
            TimeProvider.System,
            (die, to, message) => links.Current.Urma!.Answer(die, to, message),
            provider.Logger("source")
        );
        links.UrmaMessages = source.Hear;
        return source;
    }
}
