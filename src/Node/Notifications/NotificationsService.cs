using ClusterRas.Local;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node;

/// <summary>Serves <c>rasctl notify test</c>, with the daemon's own files, environment and network.</summary>
internal sealed class NotificationsService(LiveOptions live, StatusFeed feed, TimeProvider time, ILoggerFactory logs)
    : V1.Notifications.NotificationsBase
{
    private const int RunningMax = 4;
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromSeconds(60);

    private readonly ILogger log = logs.CreateLogger("notify");
    private int running;

    public override async Task<V1.TestChannelReply> Test(V1.TestChannelRequest request, ServerCallContext context)
    {
        var channel = Find(request.Channel);
        try
        {
            if (Interlocked.Increment(ref running) > RunningMax)
            {
                throw new RpcException(
                    new Status(StatusCode.ResourceExhausted, "too many tests are running; try again later")
                );
            }

            var status = await feed.ReadAsync().WaitAsync(context.CancellationToken);
            using var deliveries = new DeliveryFactory();
            var once = new DeliveryRetries(deliveries.Create(WithTimeLimit(channel), time), TimeSpan.Zero, time);
            var outcome = await once.DeliverAsync(
                Message(channel, status),
                static () => false,
                static () => true,
                static _ => { },
                context.CancellationToken
            );
            log.ChannelTested(channel.Name, outcome!.Detail);
            return new V1.TestChannelReply
            {
                Delivered = outcome.IsTaken,
                Detail = outcome.Detail,
                Response = outcome.Response,
            };
        }
        finally
        {
            Interlocked.Decrement(ref running);
        }
    }

    private static ChannelOptions WithTimeLimit(ChannelOptions channel)
    {
        var timeout = channel.Timeout < TimeoutMax ? channel.Timeout : TimeoutMax;
        return channel with
        {
            Timeout = timeout,
            Webhook = channel.Webhook is { } webhook ? webhook with { Timeout = timeout } : null,
        };
    }

    private ChannelOptions Find(string name)
    {
        var options = (NodeOptions)live.Current;
        var known = options.Channels.IsEmpty ? "none" : string.Join(", ", options.Channels.Select(one => one.Name));
        return NotificationsRegistration.ChannelsOf(options).FirstOrDefault(one => one.Name == name)
            ?? throw new RpcException(new Status(StatusCode.NotFound, $"no such channel; this node has {known}"));
    }

    private Notification Message(ChannelOptions channel, NodeStatus status) =>
        new()
        {
            TestId = $"test-{Guid.NewGuid():N}",
            Channel = channel.Name,
            Moment = NotificationMoment.Opened,
            ClusterId = status.Cluster,
            Cluster = status.TopologyStatus.Topology.Cluster,
            Incident = default,
            Node = status.OwnName(),
            Master = status.Master is { } master
                ? FormerNode.NameOf(master, status.TopologyStatus.Topology, status.TopologyStatus.Former)
                : "",

            // A real kind, so that the message takes the route of a real incident.
            Kind = channel.Kinds.Contains(EventKind.Panic) ? EventKind.Panic : channel.Kinds.DefaultIfEmpty().Min(),
            Audit = channel.Kinds.IsEmpty
                ? new AuditEvent(default, "test", Security.Caller.AuditName ?? "operator", "", "")
                : null,
            IsDrill = true,
            ConsoleUrl = channel.Policy.ConsoleUrl,
            At = time.GetUtcNow(),
            Ended = CloseReason.Noted,
            FiresFor =
                channel.Webhook?.Alerts.MinFiring is { } firing && firing > AlertTiming.Default.MinFiring
                    ? firing
                    : AlertTiming.Default.MinFiring,
        };
}
