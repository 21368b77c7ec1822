using ClusterRas.Local;
using ClusterRas.Master.Handlers;
using ClusterRas.Node.Agents;
using ClusterRas.Transport.Grpc;
using ClusterRas.Views;
using Grpc.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterRas.Node.Services;

internal static class ApiRegistration
{
    /// <summary>The Cluster and Events services, health checking and server reflection.</summary>
    public static IServiceCollection AddGrpcApi(this IServiceCollection services)
    {
        services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = GrpcTransport.MessageBytesMax;
            grpc.CompressionProviders = [];
            grpc.Interceptors.Add<FailureInterceptor>();
        });
        return services
            .AddSingleton<FailureInterceptor>()
            .AddSingleton(provider => new StatusView(
                provider.GetRequiredService<CurrentTopology>().Name,
                RasdHost.Version,
                provider.GetRequiredService<NodeLinks>().Describe
            ))
            .AddSingleton<Commands.CommandExecutor>()
            .AddSingleton<Commands.CommandLookup>()
            .AddSingleton<Commands.MasterClock>()
            .AddSingleton<Commands.UntrackedCommands>()
            .AddSingleton<Drain>()
            .AddSingleton<Drills>()
            .AddSingleton<IncidentCommands>()
            .AddSingleton<TopologyOperations>()
            .AddSingleton<MuteOperations>()
            .AddSingleton<DeathQuestions>()
            .AddSingleton<RecoveryOperations>()
            .AddSingleton<ClusterService>()
            .AddSingleton<NodesService>()
            .AddSingleton<Triage.TriageService>()
            .AddSingleton<Triage.SiteRuleNotes>()
            .AddSingleton<Restoring.RestoreService>()
            .AddSingleton<Security.TokensService>()
            .AddSingleton(provider => new EventsService(
                provider.GetRequiredService<NodeOptions>().Node.Id,
                provider.GetRequiredService<CurrentTopology>(),
                provider.GetRequiredService<StatusView>(),
                provider.GetRequiredService<ReportSubmitter>(),
                provider.GetRequiredService<ClusterClient>(),
                provider.GetRequiredService<HandlerRoster>(),
                new SubscribedHandlers(TimeProvider.System)
            ))
            .AddAgentIdentity()
            .AddSingleton<Agents.AgentReports>()
            .AddSingleton<Agents.AgentEvidence>()
            .AddSingleton<HealthService>()
            .AddSingleton(_ => new ReflectionServiceImpl(Descriptors()))
            .AddSingleton(_ => new ReflectionV1ServiceImpl(Descriptors()));
    }

    public static void MapGrpcApi(this IEndpointRouteBuilder routes)
    {
        routes.MapGrpcService<Agents.AgentsService>();
        routes.MapGrpcService<Attachments.AttachmentsService>();
        routes.MapGrpcService<ClusterService>();
        routes.MapGrpcService<Collectors.DumpAnalysis.DumpAnalysisService>();
        routes.MapGrpcService<EventsService>();
        routes.MapGrpcService<NodesService>();
        routes.MapGrpcService<ReadinessService>();
        routes.MapGrpcService<NotificationsService>();
        routes.MapGrpcService<Reloading.ConfigurationsService>();
        routes.MapGrpcService<Restoring.RestoreService>();
        routes.MapGrpcService<Schedulers.SchedulerService>();
        routes.MapGrpcService<Sources.SentryDriversService>();
        routes.MapGrpcService<LinkService>();
        routes.MapGrpcService<Collectors.Serial.SerialConsolesService>();
        routes.MapGrpcService<Collectors.Serial.LocalConsoles>();
        routes.MapGrpcService<Stats.StatsService>();
        routes.MapGrpcService<Security.TokensService>();
        routes.MapGrpcService<Triage.TriageService>();
        routes.MapGrpcService<HealthService>();
        routes.MapGrpcService<ReflectionServiceImpl>();
        routes.MapGrpcService<ReflectionV1ServiceImpl>();
    }

    // Listed rather than discovered at run time, so that NativeAOT keeps them.
    private static Google.Protobuf.Reflection.ServiceDescriptor[] Descriptors() =>
        [
            Wire.V1.Agents.Descriptor,
            Wire.V1.Attachments.Descriptor,
            Wire.V1.Cluster.Descriptor,
            Wire.V1.Configurations.Descriptor,
            Wire.V1.DumpAnalysis.Descriptor,
            Wire.V1.Events.Descriptor,
            Wire.V1.Link.Descriptor,
            Wire.V1.Nodes.Descriptor,
            Wire.V1.Readiness.Descriptor,
            Wire.V1.Notifications.Descriptor,
            Wire.V1.Restore.Descriptor,
            Wire.V1.Scheduler.Descriptor,
            Wire.V1.SentryDrivers.Descriptor,
            Wire.V1.SerialConsoles.Descriptor,
            Wire.V1.SerialRelay.Descriptor,
            Wire.V1.Statistics.Descriptor,
            Wire.V1.Tokens.Descriptor,
            Wire.V1.Triage.Descriptor,
            Grpc.Health.V1.Health.Descriptor,
        ];
}
