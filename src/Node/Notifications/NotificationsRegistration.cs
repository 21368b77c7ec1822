namespace ClusterRas.Node;

internal static class NotificationsRegistration
{
    /// <summary>Webhooks and notification programs. Scoped, because each core derives what is owed from the log.</summary>
    public static IServiceCollection AddNotifications(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton<NotificationsService>()
            .AddScoped(provider =>
            {
                var requests = provider.GetRequiredService<WishDesk>();
                var core = provider.GetRequiredService<CoreGateway>();
                return new Notifier(
                    options.Channels,
                    provider.GetRequiredService<StatusFeed>().ReadAsync,
                    (entry, stop) => requests.AskAsync(entry, core.Post, stop),
                    provider.Logger("notify"),
                    TimeProvider.System
                );
            })
            .AddScoped(provider =>
            {
                var notifier = provider.GetRequiredService<Notifier>();
                return new CoreObserver(
                    notifier.Note,
                    stop =>
                    {
                        notifier.Start(stop);
                        return notifier.EndAsync();
                    }
                );
            });
}
