using System.Globalization;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Status = ClusterRas.Wire.V1.Status;

namespace ClusterRas.Ctl.Asking;

/// <summary>A node that has answered, with the connection to it.</summary>
internal sealed class ReachedNode(NodeEndpoint endpoint, GrpcChannel channel, Status status, AskPlan plan) : IDisposable
{
    /// <summary>The advice for a call that has none of its own.</summary>
    public const string CheckCluster = "check the cluster: rasctl status";

    // A thousand incidents with all their evidence.
    private const int MessageLengthMaxBytes = 64 * 1024 * 1024;

    private readonly long reachedAt = Environment.TickCount64;

    /// <summary>How it was found, and how to find another server.</summary>
    public AskPlan Plan => plan;

    /// <summary>The master's time, which deadlines use whatever this machine's clock says.</summary>
    public DateTimeOffset Now =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Status.NowUnixMs + Environment.TickCount64 - reachedAt);

    /// <summary>Where it was asked.</summary>
    public NodeEndpoint Endpoint { get; } = endpoint;

    /// <summary>Its first answer.</summary>
    public Status Status { get; } = status;

    public Cluster.ClusterClient Cluster => new(Invoker);

    public Attachments.AttachmentsClient Attachments => new(Invoker);

    public Configurations.ConfigurationsClient Configurations => new(Invoker);

    public Wire.V1.DumpAnalysis.DumpAnalysisClient DumpAnalysis => new(Invoker);

    public Events.EventsClient Events => new(Invoker);

    public Nodes.NodesClient Nodes => new(Invoker);

    public Notifications.NotificationsClient Notifications => new(Invoker);

    public Readiness.ReadinessClient Readiness => new(Invoker);

    public Restore.RestoreClient Restore => new(Invoker);

    public Scheduler.SchedulerClient Scheduler => new(Invoker);

    public SentryDrivers.SentryDriversClient Sentry => new(Invoker);

    public SerialConsoles.SerialConsolesClient SerialConsoles => new(Invoker);

    public Statistics.StatisticsClient Statistics => new(Invoker);

    public Tokens.TokensClient Tokens => new(Invoker);

    public Triage.TriageClient Triage => new(Invoker);

    /// <summary>By its own word.</summary>
    public string Name => Status.NodeName.Length > 0 ? Printable.Of(Status.NodeName) : Endpoint.Address.ToString();

    /// <summary>As messages name it.</summary>
    public string Title => new NodeEndpoint(Name, Endpoint.Address).ToString();

    private CallInvoker Invoker =>
        plan.OnBehalfOf is { } person
            ? channel.Intercept(headers =>
                [.. headers, new(Wire.CommandHeaders.OnBehalfOf, Uri.EscapeDataString(person))]
            )
            : channel.CreateCallInvoker();

    /// <summary>A channel that connects with its first call, and notices a frozen peer.</summary>
    public static GrpcChannel Open(NodeEndpoint endpoint, AskPlan plan)
    {
        var handler = Wire.DirectChannel.CreateHandler();
        handler.ConnectTimeout = plan.Within;
        handler.KeepAlivePingDelay = TimeSpan.FromSeconds(1);
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;

        // A longer --timeout is also the patience for a server that stalls.
        handler.KeepAlivePingTimeout = TimeSpan.FromSeconds(Math.Max(3, plan.Within.TotalSeconds - 2));
        return GrpcChannel.ForAddress(
            $"http://{endpoint.Address}",
            new GrpcChannelOptions
            {
                MaxReceiveMessageSize = MessageLengthMaxBytes,
                DisposeHttpClient = true,
                HttpHandler = plan.Credentials?.Secure(handler, endpoint.NodeName) ?? handler,
            }
        );
    }

    /// <summary>What a slow change may take beside the default timeout. A --timeout is the whole limit.</summary>
    public TimeSpan UnlessTimeoutGiven(TimeSpan longer) => plan.IsTimeoutGiven ? TimeSpan.Zero : longer;

    /// <summary>One call that only reads.</summary>
    /// <param name="rpc">A method of one of this node's clients, such as <c>Cluster.ListActsAsync</c>.</param>
    /// <param name="advice">What to do when the call fails.</param>
    /// <param name="longer">Added to the timeout.</param>
    /// <exception cref="RefusedException">The node refuses or does not answer. The inner exception has the gRPC status.</exception>
    public Task<TReply> ReadAsync<TRequest, TReply>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TReply>> rpc,
        TRequest request,
        string advice,
        CancellationToken stop,
        TimeSpan longer = default
    ) => SendAsync(options => rpc(request, options), Refusal, advice, plan.Within + longer, stop);

    /// <summary>Like <see cref="ReadAsync"/>, for a change that is not a command: without an answer, its outcome is unknown.</summary>
    public Task<TReply> ChangeAsync<TRequest, TReply>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TReply>> rpc,
        TRequest request,
        string advice,
        CancellationToken stop,
        TimeSpan longer = default
    ) => SendAsync(options => rpc(request, options), ChangeFailure, advice, plan.Within + longer, stop);

    /// <summary>One incident in full.</summary>
    /// <exception cref="RefusedException">There is none of this number, or no answer.</exception>
    public Task<Incident> IncidentAsync(ulong id, CancellationToken stop)
    {
        var request = new GetIncidentRequest { Id = id };
        return ReadAsync(Cluster.GetIncidentAsync, request, "list incidents with: rasctl events list", stop);
    }

    /// <summary>The text of an attachment, which the node may have to fetch from a peer.</summary>
    /// <exception cref="RefusedException">It is not available.</exception>
    public async Task<Google.Protobuf.ByteString> TextAsync(Attachment attachment, CancellationToken stop)
    {
        var request = new GetTextRequest { Sha256 = attachment.Sha256 };
        var advice = "check for nodes that are down: rasctl status";
        var reply = await ReadAsync(Attachments.GetTextAsync, request, advice, stop, TimeSpan.FromSeconds(15));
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
                : $"{Title} says: {FailureText.Of(failure)}\n  {(FailureText.IsDenial(failure) ? plan.DenialAdvice : advice)}",
            failure
        );

    public void Dispose() => channel.Dispose();

    /// <summary>Like <see cref="Refusal"/>, for a call that changes something.</summary>
    public RefusedException ChangeFailure(RpcException failure, TimeSpan waited, string advice)
    {
        if (!FailureText.IsOfConnection(failure) || FailureText.IsDenial(failure) || FailureText.IsUnsent(failure))
        {
            return Refusal(failure, waited, advice);
        }

        var cause =
            failure.StatusCode == StatusCode.DeadlineExceeded
                ? $"{Title} did not confirm it within {Spans.OfMs((ulong)waited.TotalMilliseconds)}"
                : $"{Title}: {FailureText.Of(failure)}";
        var master = Status.Master is { HasNode: true }
            ? ""
            : "; it had no master, and the request can be committed when quorum returns";
        return RefusedException.No(
            $"not confirmed; this may still take effect.\n  {cause}{master}\n  {advice}",
            failure
        );
    }

    private static async Task<T> SendAsync<T>(
        Func<CallOptions, AsyncUnaryCall<T>> call,
        Func<RpcException, TimeSpan, string, RefusedException> explain,
        string advice,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        try
        {
            return await call(new(deadline: DateTime.UtcNow + timeout, cancellationToken: stop));
        }
        catch (RpcException failure) when (!stop.IsCancellationRequested)
        {
            throw explain(failure, timeout, advice);
        }
    }
}
