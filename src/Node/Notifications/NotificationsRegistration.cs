using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Attachments;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

internal static class NotificationsRegistration
{
    private const string Feature = "notifier";

    /// <summary>Webhooks and notification programs. Scoped, because each core derives what is owed from the log.</summary>
    public static IServiceCollection AddNotifications(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton<NotificationsService>()
            .AddSingleton<AuditReader>()
            .AddSingleton(new ChannelHealth(ClusterTime.Clock))
            .AddProblemSource(provider => provider.GetRequiredService<ChannelHealth>().Problems)
            .AddScoped(provider =>
            {
                var cluster = provider.GetRequiredService<ClusterClient>();
                var texts = provider.GetRequiredService<AttachmentTexts>();
                var classifier = provider.GetRequiredService<KernelLogClassifier>();
                var evidence = provider.GetRequiredService<KernelEvidence>();
                var supervisor = provider.GetRequiredService<FeatureSupervisor>();
                return new Notifier(
                    ChannelsOf((NodeOptions)provider.GetRequiredService<LiveOptions>().Current),
                    provider.GetRequiredService<StatusFeed>().ReadAsync,
                    (entry, stop) => RecordAsync(cluster, entry, stop),
                    async (digest, stop) =>
                        await texts.ReadAsync(digest, stop) is { } trace
                            ? classifier.Analyze(Encoding.UTF8.GetString(trace)).Frames
                            : null,
                    provider.GetRequiredService<AuditReader>().ReadAsync,
                    () => evidence.IsPaused,
                    provider.GetRequiredService<ConfigurationBoard>().MayPeerHaveChannel,
                    task => supervisor.Observe(Feature, task),
                    provider.GetRequiredService<ChannelHealth>(),
                    provider.Logger("notify"),
                    ClusterTime.Clock,
                    awaitsCasualties: options.Scheduler is { IsDryRun: false }
                );
            })
            .AddScoped(provider =>
            {
                var notifier = provider.GetRequiredService<Notifier>();
                var live = provider.GetRequiredService<LiveOptions>();
                return new CoreObserver(Feature, notifier.Note, stop => RunAsync(notifier, live, stop));
            });

    /// <summary>The channels with the defaults that depend on this node: its console, and whether the cluster uses TLS.</summary>
    public static IEnumerable<ChannelOptions> ChannelsOf(NodeOptions options) =>
        options.Channels.Select(channel =>
            channel with
            {
                Webhook =
                    options.Tls is null && channel.Webhook is { } webhook
                        ? webhook with
                        {
                            KernelLogNeedsTls = false,
                        }
                        : channel.Webhook,
                Policy =
                    channel.Policy.ConsoleUrl.Length > 0
                        ? channel.Policy
                        : channel.Policy with
                        {
                            ConsoleUrl = $"{(options.Tls is null ? "http" : "https")}://{options.Node.Dies[0].Grpc}",
                        },
            }
        );

    private static async Task RunAsync(Notifier notifier, LiveOptions live, CancellationToken stop)
    {
        using var following = live.Follow(options => notifier.Use(ChannelsOf((NodeOptions)options)));
        await notifier.RunAsync(stop);
    }

    /// <returns>Why the entry is not known to be committed; empty: it is.</returns>
    private static async Task<string> RecordAsync(ClusterClient cluster, EntryPayload entry, CancellationToken stop)
    {
        try
        {
            return (await cluster.CommitAsync(entry, CommitPolicy.Once, stop)).Reason;
        }
        catch (CoreRestartedException error)
        {
            // Not a failure: the next core's notifier continues from the log.
            return error.Message;
        }
    }
}
