using ClusterRas.Master.Http;
using ClusterRas.Master.Notifications;

namespace ClusterRas.Node;

/// <summary>Creates the senders of channels and owns their HTTP clients.</summary>
internal sealed class DeliveryFactory : IDisposable
{
    private readonly List<HttpClient> clients = [];

    public INotificationDelivery Create(ChannelOptions channel, TimeProvider time)
    {
        if (channel.Webhook is not { } webhook)
        {
            return new NotifyProgram(channel.Command, channel.Timeout, time);
        }

        clients.Add(new HttpClient(new ConfiguredHttpHandler(webhook.Http)) { Timeout = Timeout.InfiniteTimeSpan });
        return new Webhook(webhook, clients[^1], time);
    }

    public void Dispose() => clients.ForEach(client => client.Dispose());
}
