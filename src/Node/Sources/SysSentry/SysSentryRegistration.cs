using ClusterRas.Evidence.Conditions;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Conditions;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources;

internal static class SysSentryRegistration
{
    /// <summary>The configured sysSentry devices, and the messages that sysSentry kernels send over URMA.</summary>
    public static IServiceCollection AddSysSentry(this IServiceCollection services, NodeOptions options)
    {
        services.AddDriverArming(options).AddXalarm(options).AddMonitorDuties(options);
        services.AddSingleton(provider => new MonitorStatus(
            DevicesOf(provider).FirstOrDefault(device => device.Name == options.Sentry.DevicePath)
                ?? DevicesOf(provider).FirstOrDefault(),
            provider.GetService<AlarmEndpoint>()
        ));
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
                            RecordRead = NewRecordObserver(provider, options),
                            Neighbours = NewNeighbourRelay(provider),
                            Heard = NewReportObserver(provider),
                            Released = provider.GetService<BmcReporter>() is { } bmc ? bmc.Note : null,
                        },
                        provider.GetRequiredService<Witness>(),
                        () => MonotonicClock.Now,
                        provider.Logger("source")
                    )
            );
        }

        services.AddProblemSource(provider => status => UnreadableDevices(provider, status.OwnName()));
        return options.Transports.Contains(TransportKind.Urma) ? services.AddEventSource(NewUrmaSource) : services;
    }

    private static IEnumerable<SentryDevice> DevicesOf(IServiceProvider provider) =>
        provider.GetServices<RegisteredSource>().Select(one => one.Source).OfType<SentryDevice>();

    private static IEnumerable<HealthProblem> UnreadableDevices(IServiceProvider provider, string node) =>
        from device in DevicesOf(provider)
        let refusal = device.Refusal
        where refusal.Length > 0
        select HealthProblem.Warning(
            "device_unreadable",
            node,
            $"{node} cannot read events from {device.Name}: {refusal}",
            "load the sysSentry drivers, and stop any other reader of the device"
        );

    private static void AddMonitorDuties(this IServiceCollection services, NodeOptions options)
    {
        if (options.Sentry.ManagesDrivers)
        {
            services
                .AddSingleton(provider => new BmcReporter(options.Sentry, provider.Logger("source")))
                .AddWorker("BMC reporter", (provider, stop) =>
                    provider.GetRequiredService<BmcReporter>().RunAsync(stop)
                );
        }

        if (options.Sentry.ManagesDrivers || options.Sentry.XalarmDirectory is not null)
        {
            services
                .AddSingleton(provider =>
                {
                    var hub = options.EventsOn.Contains(EventKind.MemoryFault) ? provider.GetService<AlarmHub>() : null;
                    return new MemoryFaults(options.Sentry, alarm => hub?.Publish(alarm), provider.Logger("source"));
                })
                .AddWorker("memory fault handling", (provider, stop) =>
                    OwnThread.RunAsync(() => provider.GetRequiredService<MemoryFaults>().Run(stop), stop)
                );
        }
    }

    /// <summary>Events that take no ack reach subscribers as they are read, with or without a quorum.</summary>
    private static Action<DeviceRecord> NewRecordObserver(IServiceProvider provider, NodeOptions options)
    {
        var (hub, faults) = (provider.GetService<AlarmHub>(), provider.GetService<MemoryFaults>());
        var conditions = provider.GetRequiredService<ConditionTracker>();
        return record =>
        {
            if (record is DeviceRecord.MemoryFault fault)
            {
                faults?.Add(fault);
            }
            else if (record is DeviceRecord.LinkError error)
            {
                conditions.Report(FaultOf(error));
            }
            else if (
                record is DeviceRecord.LinkChange or DeviceRecord.OutOfMemory { IsSync: false }
                && options.EventsOn.Contains(Witness.KindOf(record))
            )
            {
                hub?.Publish(AlarmText.OfEvent(record)!);
            }
        };
    }

    /// <summary>So do the panics and reboots of members, although their ack waits for the commit.</summary>
    private static Action<Report> NewReportObserver(IServiceProvider provider)
    {
        var handlers = provider.GetService<List<RemoteAlarmHandler>>() ?? [];
        return report => handlers.ForEach(handler => handler.Hear(report));
    }

    private static NeighbourRelay NewNeighbourRelay(IServiceProvider provider)
    {
        var currentTopology = provider.GetRequiredService<CurrentTopology>();
        return new(
            () => currentTopology.Nodes,
            provider.GetService<AlarmHub>(),
            () => MonotonicClock.Now,
            provider.Logger("source")
        );
    }

    private static Fault FaultOf(DeviceRecord.LinkError error) =>
        new(
            "hardware-error",
            $"ub-port-{error.Socket}.{error.Nimbus}.{error.Port}",
            $"link credit timeout in {Spelling.Plain(error.SubModule, 100)} (socket {error.Socket}, nimbus {error.Nimbus}, port {error.Port})"
        );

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
        )
        {
            Heard = NewReportObserver(provider),
        };
        links.UrmaMessages = source.Hear;
        return source;
    }
}
