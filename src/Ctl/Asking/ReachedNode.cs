using System.Globalization;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Grpc.Net.Client;
using Status = ClusterRas.Wire.V1.Status;

namespace ClusterRas.Ctl.Asking;

/// <summary>A node that has answered, with the connection to it.</summary>
internal sealed class ReachedNode(Door door, GrpcChannel channel, Status status, AskPlan plan) : IDisposable
{
    // A thousand incidents with all their evidence.
    private const int MessageLengthMaxBytes = 64 * 1024 * 1024;

    /// <summary>Where it was asked.</summary>
    public Door Door { get; } = door;

    /// <summary>Its first answer.</summary>
    public Status Status { get; } = status;

    /// <summary>For clients of other services.</summary>
    public GrpcChannel Channel => channel;

    /// <summary>The calls.</summary>
    public Cluster.ClusterClient Client { get; } = new(channel);

    /// <summary>The service that accepts reports.</summary>
    public Events.EventsClient Events { get; } = new(channel);

    /// <summary>The service that tests channels.</summary>
    public Notifications.NotificationsClient Notifications { get; } = new(channel);

    /// <summary>The service for sysSentry driver settings.</summary>
    public SentryDrivers.SentryDriversClient Sentry { get; } = new(channel);

    /// <summary>By its own word.</summary>
    public string Name => Status.NodeName.Length > 0 ? Printable.Of(Status.NodeName) : Door.Address.ToString();

    /// <summary>As messages name it.</summary>
    public string Title => new Door(Name, Door.Address).ToString();

    /// <summary>A channel that connects with its first call, and notices a frozen peer.</summary>
    public static GrpcChannel Open(Door door, AskPlan plan)
    {
        var handler = Wire.DirectChannel.CreateHandler();
        handler.ConnectTimeout = plan.Within;
        handler.KeepAlivePingDelay = TimeSpan.FromSeconds(1);
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;

        // A longer --timeout is also the patience for a server that stalls.
        handler.KeepAlivePingTimeout = TimeSpan.FromSeconds(Math.Max(3, plan.Within.TotalSeconds - 2));
        return GrpcChannel.ForAddress(
            $"http://{door.Address}",
            new GrpcChannelOptions
            {
                MaxReceiveMessageSize = MessageLengthMaxBytes,
                DisposeHttpClient = true,
                HttpHandler = plan.Credentials?.Secure(handler, door.NodeName) ?? handler,
            }
        );
    }

    /// <summary>What a slow change may take beside the default timeout. A --timeout is the whole limit.</summary>
    public TimeSpan UnlessTimeoutGiven(TimeSpan longer) => plan.IsTimeoutGiven ? TimeSpan.Zero : longer;

    /// <summary>One call that only reads.</summary>
    /// <param name="call">Makes it with these options.</param>
    /// <param name="longer">What the node may take beside the usual time.</param>
    /// <param name="advice">What to do when the node says no.</param>
    /// <exception cref="RefusedException">The node says no, or nothing.</exception>
    public Task<T> CallAsync<T>(
        Func<Cluster.ClusterClient, CallOptions, AsyncUnaryCall<T>> call,
        TimeSpan longer,
        string advice,
        CancellationToken stop
    ) => SendAsync(call, longer, failure => Refusal(failure, plan.Within + longer, advice), stop);

    /// <summary>Like <see cref="CallAsync"/>, for a call that changes something: without an answer, its outcome is unknown.</summary>
    public Task<T> ChangeAsync<T>(
        Func<Cluster.ClusterClient, CallOptions, AsyncUnaryCall<T>> call,
        TimeSpan longer,
        string advice,
        CancellationToken stop
    ) =>
        SendAsync(
            call,
            longer,
            failure =>
                FailureWords.IsOfConnection(failure) && !FailureWords.IsDenial(failure)
                    ? Unconfirmed(failure, plan.Within + longer, advice)
                    : Refusal(failure, plan.Within + longer, advice),
            stop
        );

    /// <summary>One incident in full.</summary>
    /// <exception cref="RefusedException">There is none of this number, or no answer.</exception>
    public Task<Incident> IncidentAsync(ulong id, CancellationToken stop)
    {
        var request = new GetIncidentRequest { Id = id };
        return CallAsync(
            (client, options) => client.GetIncidentAsync(request, options),
            TimeSpan.Zero,
            "list incidents with: rasctl events list",
            stop
        );
    }

    /// <summary>The text of an attachment, which the node may have to fetch from a peer.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public async Task<Google.Protobuf.ByteString> TextAsync(Attachment attachment, CancellationToken stop)
    {
        var request = new GetTextRequest { Sha256 = attachment.Sha256 };
        var reply = await CallAsync(
                (_, options) => new Attachments.AttachmentsClient(channel).GetTextAsync(request, options),
                TimeSpan.FromSeconds(15),
                "check for nodes that are down: rasctl status",
                stop
            )
            .ConfigureAwait(false);
        return reply.Text;
    }

    /// <summary>What a failed call means to the operator.</summary>
    public RefusedException Refusal(RpcException failure, TimeSpan waited, string advice) =>
        RefusedException.No(
            failure.StatusCode == StatusCode.DeadlineExceeded
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"{Title} did not answer within {waited.TotalMilliseconds} ms.\n  {advice}"
                )
                : $"{Title} says: {FailureWords.Of(failure)}\n  {(FailureWords.IsDenial(failure) ? ClientCredentials.Advice : advice)}"
        );

    public void Dispose() => channel.Dispose();

    private RefusedException Unconfirmed(RpcException failure, TimeSpan waited, string advice)
    {
        var cause =
            failure.StatusCode == StatusCode.DeadlineExceeded
                ? $"{Title} did not confirm it within {Spans.OfMs((ulong)waited.TotalMilliseconds)}"
                : $"{Title}: {FailureWords.Of(failure)}";
        var master = Status.Master is { HasNode: true }
            ? ""
            : "; it had no master, and the request can be committed when quorum returns";
        return RefusedException.No($"not confirmed; this may still take effect.\n  {cause}{master}\n  {advice}");
    }

    private async Task<T> SendAsync<T>(
        Func<Cluster.ClusterClient, CallOptions, AsyncUnaryCall<T>> call,
        TimeSpan longer,
        Func<RpcException, RefusedException> explain,
        CancellationToken stop
    )
    {
        var options = new CallOptions(deadline: DateTime.UtcNow + plan.Within + longer, cancellationToken: stop);
        try
        {
            return await call(Client, options).ConfigureAwait(false);
        }
        catch (RpcException failure) when (!stop.IsCancellationRequested)
        {
            throw explain(failure);
        }
    }
}
