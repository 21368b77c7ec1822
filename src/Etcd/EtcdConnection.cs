using ClusterRas.Options;
using Etcdserverpb;
using Grpc.Core;

namespace ClusterRas.Etcd;

/// <summary>A thread-safe etcd client that logs in when needed and stays with one endpoint until it fails.</summary>
/// <remarks>A request tries each endpoint once and then throws <see cref="EtcdException"/>. An attempt without an answer may
/// still be applied, so writes must be idempotent or conditional.</remarks>
public sealed class EtcdConnection(EtcdSettings settings) : IDisposable
{
    // etcd checks passwords with bcrypt, and all nodes may log in at once.
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NextLoginAfter = TimeSpan.FromSeconds(1);

    private readonly EtcdEndpoint[] endpoints = [.. settings.Endpoints.Select(url => new EtcdEndpoint(url, settings))];
    private readonly Lock gate = new();
    private Task<string>? login;
    private int current = Random.Shared.Next(settings.Endpoints.Length);

    private event Action<int>? EndpointFailed;

    /// <summary>What it was created with.</summary>
    public EtcdSettings Settings => settings;

    /// <summary>The time allowed for one attempt at one endpoint.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Reads keys.</summary>
    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken stop) =>
        CallAsync((kv, options) => kv.RangeAsync(request, options), Timeout, stop);

    /// <summary>Writes a key.</summary>
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken stop) =>
        CallAsync((kv, options) => kv.PutAsync(request, options), Timeout, stop);

    /// <summary>Runs a transaction. Its condition may fail because an earlier attempt of the same call was applied.</summary>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken stop) =>
        CallAsync((kv, options) => kv.TxnAsync(request, options), Timeout, stop);

    /// <summary>Makes any key-value call, with a timeout per attempt.</summary>
    public Task<T> CallAsync<T>(
        Func<KV.KVClient, CallOptions, AsyncUnaryCall<T>> send,
        TimeSpan timeout,
        CancellationToken stop
    ) => SendAsync((endpoint, options) => send(endpoint.Kv, options), timeout, stop);

    /// <summary>Makes a call of another etcd service.</summary>
    internal Task<T> InvokeAsync<T>(Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> send, CancellationToken stop) =>
        SendAsync((endpoint, options) => send(endpoint.Invoker, options), Timeout, stop);

    private async Task<T> SendAsync<T>(
        Func<EtcdEndpoint, CallOptions, AsyncUnaryCall<T>> send,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var (failures, mayLogIn) = (0, settings.User is not null);
        while (true)
        {
            var token = TokenAsync();
            var headers = Headers(await token.WaitAsync(stop));
            var at = Volatile.Read(ref current);
            try
            {
                using var call = send(endpoints[at], new CallOptions(headers, DateTime.UtcNow + timeout, stop));
                return await call.ResponseAsync;
            }
            catch (RpcException error)
            {
                stop.ThrowIfCancellationRequested();
                if (mayLogIn && IsTokenRejected(error))
                {
                    mayLogIn = false;
                    Forget(token);
                }
                else if (!LeaveIfUnavailable(at, error) || ++failures == endpoints.Length)
                {
                    throw EtcdException.From(endpoints[at].Url, error);
                }
            }
        }
    }

    /// <summary>Passes on a watch's responses. Returns when etcd cancels it, as it does if the revision was compacted.</summary>
    public async Task WatchAsync(WatchCreateRequest request, Action<WatchResponse> receive, CancellationToken stop)
    {
        var headers = Headers(await TokenAsync().WaitAsync(stop));
        var at = Volatile.Read(ref current);
        Action<int>? abandon = null;
        try
        {
            using var call = endpoints[at].Watch.Watch(headers, cancellationToken: stop);

            // A watch on a hung member would stay silent until the keep-alive fails.
            EndpointFailed += abandon = failed => (failed == at ? call : null)?.Dispose();
            await call.RequestStream.WriteAsync(new() { CreateRequest = request }, stop);
            while (await call.ResponseStream.MoveNext(stop) && !call.ResponseStream.Current.Canceled)
            {
                receive(call.ResponseStream.Current);
            }
        }
        catch (RpcException error)
        {
            stop.ThrowIfCancellationRequested();
            LeaveIfUnavailable(at, error);
            throw EtcdException.From(endpoints[at].Url, error);
        }
        catch (Exception error) when (error is IOException or HttpRequestException or ObjectDisposedException)
        {
            throw new EtcdException($"etcd at {endpoints[at].Url.Authority}: {error.Message}", StatusCode.Unavailable);
        }
        finally
        {
            EndpointFailed -= abandon;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var endpoint in endpoints)
        {
            endpoint.Dispose();
        }
    }

    // With hasleader, a member without a leader fails at once instead of letting the request time out.
    private static Metadata Headers(string token) =>
        token.Length == 0 ? [new("hasleader", "true")] : [new("hasleader", "true"), new("token", token)];

    private static bool IsTokenRejected(RpcException error) =>
        error.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied
        || error.Status.Detail.EndsWith(" is old", StringComparison.Ordinal)
        || error.Status.Detail.EndsWith("user name is empty", StringComparison.Ordinal);

    /// <summary>Another member may answer. A learner refuses with UNAVAILABLE up to etcd 3.5, and with FAILED_PRECONDITION from 3.6.</summary>
    private static bool IsMemberFault(RpcException error) =>
        error.StatusCode
            is StatusCode.Unavailable
                or StatusCode.DeadlineExceeded
                or StatusCode.Internal
                or StatusCode.Cancelled
                or StatusCode.Unknown
                or StatusCode.Unimplemented
                or StatusCode.DataLoss
        || error.Status.Detail.EndsWith("not supported for learner", StringComparison.Ordinal);

    private bool LeaveIfUnavailable(int at, RpcException error)
    {
        var isUnavailable = IsMemberFault(error);
        if (isUnavailable)
        {
            Interlocked.CompareExchange(ref current, (at + 1) % endpoints.Length, at);
            EndpointFailed?.Invoke(at);
        }

        return isUnavailable;
    }

    private Task<string> TokenAsync()
    {
        lock (gate)
        {
            return login = login is { IsFaulted: false } ? login : LogInAsync();
        }
    }

    private void Forget(Task<string> token)
    {
        lock (gate)
        {
            login = login == token ? null : login;
        }
    }

    /// <summary>A slow login looks like a hung member, so the next endpoint is asked as well, and the first token wins.</summary>
    private async Task<string> LogInAsync()
    {
        if (settings.User is null)
        {
            return "";
        }

        using var done = new CancellationTokenSource();
        var attempts = new Dictionary<Task, int>();
        var first = Volatile.Read(ref current);
        for (var asked = 0; ; )
        {
            if (asked < endpoints.Length)
            {
                var next = (first + asked++) % endpoints.Length;
                attempts.Add(LogInAsync(endpoints[next], done.Token), next);
            }

            var pause = Task.Delay(asked < endpoints.Length ? NextLoginAfter : LoginTimeout, done.Token);
            var ended = await Task.WhenAny([.. attempts.Keys, pause]);
            if (!attempts.Remove(ended, out var at))
            {
                continue;
            }

            try
            {
                var token = await ((Task<string>)ended);
                Interlocked.CompareExchange(ref current, at, first);
                await done.CancelAsync();
                return token;
            }
            catch (RpcException error)
                when (!IsMemberFault(error) || (asked == endpoints.Length && attempts.Count == 0))
            {
                await done.CancelAsync();
                throw EtcdException.From(endpoints[at].Url, error);
            }
            catch (RpcException)
            {
                // Another endpoint may still answer.
            }
        }
    }

    private async Task<string> LogInAsync(EtcdEndpoint endpoint, CancellationToken stop)
    {
        // Attempts that end at once would otherwise share one cached task.
        await Task.Yield();
        try
        {
            var request = new AuthenticateRequest
            {
                Name = settings.User!,
                Password = EtcdCredentials.Password(settings),
            };
            using var call = endpoint.Auth.AuthenticateAsync(
                request,
                Headers(""),
                DateTime.UtcNow + LoginTimeout,
                stop
            );
            return (await call.ResponseAsync).Token;
        }
        catch (RpcException error) when (error.Status.Detail.EndsWith("is not enabled", StringComparison.Ordinal))
        {
            // Credentials can be rolled out before authentication is turned on.
            return "";
        }
    }
}
