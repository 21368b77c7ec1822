using Grpc.Core;
using Grpc.Core.Interceptors;

namespace ClusterRas.Node.Services;

/// <summary>Turns the exceptions of gRPC methods into statuses, and logs those that are not just a caller going away.</summary>
internal sealed partial class FailureInterceptor(ILoggerFactory logs) : Interceptor
{
    private readonly ILogger log = logs.CreateLogger("rasd");

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request,
        ServerCallContext context,
        UnaryServerMethod<TRequest, TResponse> continuation
    )
    {
        try
        {
            return await continuation(request, context);
        }
        catch (Exception error) when (error is not RpcException)
        {
            throw new RpcException(StatusOf(error, context));
        }
    }

    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        try
        {
            await continuation(request, responseStream, context);
        }
        catch (Exception error) when (error is not RpcException)
        {
            throw new RpcException(StatusOf(error, context));
        }
    }

    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        try
        {
            await continuation(requestStream, responseStream, context);
        }
        catch (Exception error) when (error is not RpcException)
        {
            throw new RpcException(StatusOf(error, context));
        }
    }

    private Status StatusOf(Exception error, ServerCallContext context)
    {
        if (error is CoreRestartedException)
        {
            return new Status(StatusCode.Unavailable, error.Message);
        }

        if (error is Google.Protobuf.InvalidProtocolBufferException)
        {
            return new Status(StatusCode.Internal, "The request is not a valid message.");
        }

        // A read can fail before the call's token is cancelled.
        if (context.CancellationToken.IsCancellationRequested || error is IOException or OperationCanceledException)
        {
            return new Status(StatusCode.Cancelled, "The client went away.");
        }

        LogFailure(log, error, context.Method);
        return new Status(StatusCode.Unknown, "Internal error; see grpc.handler-failed in the node's log.");
    }

    /// <summary group="Incidents">An API call failed unexpectedly. Only that call is affected.</summary>
    /// <remarks>This is a bug in rasd. Report it with the preceding log lines.</remarks>
    [LoggerMessage(Level = LogLevel.Error, EventName = "grpc.handler-failed", Message = "RPC {Method} failed")]
    private static partial void LogFailure(ILogger log, Exception failure, string method);
}
