using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Makes each call at whichever server takes it. Thread-safe.</summary>
internal sealed class ServerClient(
    AgentOptions options,
    CurrentSession session,
    ServerNames names,
    AgentRails rails,
    ServerContact contact,
    ServerConnections connections
)
{
    /// <summary>A report that waits longer for its handlers goes on waiting at the next server.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Longer than an election. The kernel of a frozen server still accepts connections.</summary>
    private static readonly TimeSpan HurriedTimeout = TimeSpan.FromSeconds(4);

    private volatile IPEndPoint? lastAnswered;

    // Shared by all calls, so that a caller that gives up and calls again does not restart the back-off.
    private int failures;
    private long notBeforeMs;

    public CallRecord Calls { get; } = new();

    /// <summary>The call would fail again at any server.</summary>
    public static bool IsRefusal(RpcException error) =>
        error.StatusCode
            is StatusCode.Unauthenticated
                or StatusCode.PermissionDenied
                or StatusCode.FailedPrecondition
                or StatusCode.InvalidArgument
                or StatusCode.NotFound;

    /// <summary>How long a call waits for one server. The last one always gets the full time, because all may only be slow.</summary>
    public static TimeSpan TimeoutOf(bool isHurried, int serversLeft) =>
        isHurried && serversLeft > 0 ? HurriedTimeout : AttemptTimeout;

    /// <summary>Calls with the agent's credential until a server answers, waiting for a join if need be.</summary>
    /// <param name="isUrgent">Something waits for it, so it is retried at short intervals.</param>
    /// <param name="isHurried">Its first round leaves a server that does not answer early.</param>
    /// <exception cref="RpcException">The request was refused.</exception>
    public async Task<T> CallAsync<T>(
        Func<V1.Agents.AgentsClient, CallOptions, AsyncUnaryCall<T>> call,
        CancellationToken stop,
        bool isUrgent = false,
        bool isHurried = false
    )
    {
        for (var attempt = 0; ; attempt++)
        {
            var waitMs =
                !isUrgent ? Volatile.Read(ref notBeforeMs) - ServerContact.NowMs
                : attempt == 0 ? 0
                : RetryDelay.Ms(attempt, 200, 2000);
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, waitMs)), stop);
            var joined = await session.WaitAsync(stop);
            try
            {
                var reply = await TryEachAsync(
                    joined.Reply.Credential,
                    call,
                    stop,
                    isHurried: isHurried && attempt == 0
                );
                Volatile.Write(ref failures, 0);
                return reply;
            }
            catch (RpcException error) when (!IsRefusal(error) || error.StatusCode == StatusCode.Unauthenticated)
            {
                if (error.StatusCode == StatusCode.Unauthenticated)
                {
                    session.Reject(joined);
                }

                var delayMs = RetryDelay.Ms(Interlocked.Increment(ref failures), 250, 30_000);
                Volatile.Write(ref notBeforeMs, ServerContact.NowMs + delayMs);
            }
        }
    }

    /// <summary>Tries each address of each server once.</summary>
    /// <param name="only">No other server is tried.</param>
    /// <exception cref="RpcException">A server refused the request, or none answered; its detail says why.</exception>
    public async Task<T> TryEachAsync<T>(
        string bearer,
        Func<V1.Agents.AgentsClient, CallOptions, AsyncUnaryCall<T>> call,
        CancellationToken stop,
        NodeId? only = null,
        bool isHurried = false
    )
    {
        var reasons = new SortedSet<string>(StringComparer.Ordinal);
        var isAllRefused = only is null;
        var candidates = Candidates(only);
        foreach (var (at, (server, source)) in candidates.Index())
        {
            var timeout = TimeoutOf(isHurried, candidates.Count - at - 1);
            try
            {
                var reply = await SendAsync(server, source, bearer, call, timeout, stop);
                lastAnswered = server;
                Calls.NoteSuccess();
                return reply;
            }
            catch (RpcException error)
            {
                stop.ThrowIfCancellationRequested();
                lastAnswered = null;
                if (IsRefusal(error))
                {
                    throw;
                }

                var cause = error.Status.DebugException?.GetBaseException();
                isAllRefused &= cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
                reasons.Add($"{server}: {Explain(error, cause, source)}");
            }
        }

        if (isAllRefused && reasons.Count > 0)
        {
            contact.NoteAllRefused();
        }

        var failure =
            reasons.Count > 0 ? string.Join("; ", reasons) : "no server's name resolves to an address that has a route";
        Calls.NoteFailure(failure);
        throw new RpcException(new(StatusCode.Unavailable, failure));
    }

    /// <summary>Whether one of the configured addresses takes the call. An agent without stored state knows no others.</summary>
    public async Task<bool> AnswersAsConfiguredAsync<T>(
        string bearer,
        Func<V1.Agents.AgentsClient, CallOptions, AsyncUnaryCall<T>> call,
        CancellationToken stop
    )
    {
        var configured =
            from server in options.Servers
            from address in names.Of(server)
            let rail = rails.Towards(address)
            where rail is not null
            select (new IPEndPoint(address, server.Port), rail.Ip);
        foreach (var (server, source) in configured)
        {
            try
            {
                await SendAsync(server, source, bearer, call, AttemptTimeout, stop);
                return true;
            }
            catch (RpcException)
            {
                stop.ThrowIfCancellationRequested();
            }
        }

        return false;
    }

    private static string Explain(RpcException error, Exception? cause, IPAddress source) =>
        cause is SocketException { SocketErrorCode: SocketError.AddressNotAvailable }
            ? $"{source} is not an address of this machine"
        : cause is TimeoutException || error.StatusCode == StatusCode.DeadlineExceeded ? "no answer"
        : (cause?.Message ?? error.Status.Detail).TrimEnd('.');

    private async Task<T> SendAsync<T>(
        IPEndPoint server,
        IPAddress source,
        string bearer,
        Func<V1.Agents.AgentsClient, CallOptions, AsyncUnaryCall<T>> call,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        using var running = call(
            new V1.Agents.AgentsClient(connections.To(server, source)),
            new(new() { { "authorization", $"Bearer {bearer}" } }, DateTime.UtcNow + timeout, stop)
        );
        return await running.ResponseAsync;
    }

    /// <summary>Those that answer heartbeats first, then the one that may still be connected, and otherwise in random order.</summary>
    private List<(IPEndPoint Server, IPAddress Source)> Candidates(NodeId? only)
    {
        var own = rails.All;
        var learned =
            from server in session.Last?.Servers ?? []
            where server.Id == (only ?? server.Id)
            from die in server.Dies
            select (
                die.Grpc,
                Rail: own.ElementAtOrDefault(die.Die.Value),
                IsHeard: contact.IsHeard(server.Id, die.Die)
            );
        var announced = contact
            .Announced.Select(static address => Options.AgentFile.ParseAddress(address.ToString()))
            .OfType<HostPort>();
        var candidates =
            from known in learned.Concat(
                (only is null ? options.Servers.Concat(announced) : []).Select(static server =>
                    (Grpc: server, Rail: (Rail?)null, IsHeard: false)
                )
            )
            from address in names.Of(known.Grpc)
            let rail = known.Rail?.Ip.AddressFamily == address.AddressFamily ? known.Rail : rails.Towards(address)
            where rail is not null
            select (Server: new IPEndPoint(address, known.Grpc.Port), Source: rail.Ip, known.IsHeard);
        return
        [
            .. candidates
                .DistinctBy(static one => one.Server)
                .Shuffle()
                .OrderBy(one => (!one.IsHeard, !one.Server.Equals(lastAnswered)))
                .Select(static one => (one.Server, one.Source)),
        ];
    }
}
