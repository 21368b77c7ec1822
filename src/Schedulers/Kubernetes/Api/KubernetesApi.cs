using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace ClusterRas.Schedulers;

/// <summary>Sends requests to the API server that the kubeconfig names. Thread-safe.</summary>
/// <remarks>It does not use the client library's Kubernetes class, which has no watch under NativeAOT and links in every model.</remarks>
internal sealed class KubernetesApi(Func<Kubeconfig> read, TimeProvider time) : IKubernetesApi, IDisposable
{
    private const int AttemptsMax = 4;
    private const int RefusalBytesMax = 64 << 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WatchFor = TimeSpan.FromMinutes(5);

    private readonly ApiSessions sessions = new(read, time);

    public KubernetesApi()
        : this(static () => Kubeconfig.Find(Environment.GetEnvironmentVariable), TimeProvider.System) { }

    public async Task<int> ConfigurationRevisionAsync(CancellationToken stop) =>
        (await sessions.GetAsync(stop)).Revision;

    public async Task<JsonDocument> SendAsync(ApiRequest request, CancellationToken stop)
    {
        using var response = await OpenAsync(request, stop);
        return await WithinAsync(
            Timeout,
            async limit =>
                await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(limit), default, limit),
            stop
        );
    }

    public async IAsyncEnumerable<JsonElement> WatchAsync(string path, [EnumeratorCancellation] CancellationToken stop)
    {
        using var response = await OpenAsync(ApiRequest.Get($"{path}&timeoutSeconds={WatchFor.TotalSeconds}"), stop);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(stop));
        while (await WithinAsync(WatchFor + Timeout, ReadAsync, stop) is { } change)
        {
            using (change)
            {
                yield return change.RootElement;
            }
        }

        async Task<JsonDocument?> ReadAsync(CancellationToken limit) =>
            await lines.ReadLineAsync(limit) is { } line ? JsonDocument.Parse(line) : null;
    }

    public void Dispose() => sessions.Dispose();

    private static async Task<T> WithinAsync<T>(
        TimeSpan timeout,
        Func<CancellationToken, Task<T>> call,
        CancellationToken stop
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        try
        {
            return await call(limit.Token);
        }
        catch (Exception error)
            when (error
                    is HttpRequestException
                        or IOException
                        or JsonException
                        or OperationCanceledException
                        or ObjectDisposedException
            )
        {
            stop.ThrowIfCancellationRequested();
            throw new SchedulerException(
                error switch
                {
                    OperationCanceledException => $"the API server did not answer within {timeout.TotalSeconds} s",
                    JsonException => "the API server's answer is not JSON",
                    HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                        $"no TLS connection to the API server; check the kubeconfig's CA and server name: {error.GetBaseException().Message}",
                    HttpRequestException
                    {
                        HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                    } => $"cannot reach the API server: {error.Message}",
                    _ => $"the connection to the API server failed: {error.GetBaseException().Message}",
                }
            );
        }
    }

    private static HttpRequestMessage MessageOf(ApiRequest request, ApiSession session)
    {
        // The server's URL may have a path, as behind Rancher.
        var (endpoint, credential) = (session.Config.Endpoint, session.Credential);
        var message = new HttpRequestMessage(
            request.Method,
            $"{endpoint.Server.AbsoluteUri.TrimEnd('/')}/{request.Path}"
        )
        {
            Version = HttpVersion.Version20,
            Content = request.Body is null
                ? null
                : new StringContent(request.Body.ToJsonString(), new MediaTypeHeaderValue(request.MediaType)),
        };
        try
        {
            message.Headers.Accept.Add(new("application/json"));
            message.Headers.UserAgent.Add(new(KubernetesNode.FieldManager, null));

            // .NET takes the name that it verifies from this header.
            message.Headers.Host = endpoint.TlsServerName;
            message.Headers.Authorization = credential switch
            {
                { Token: { } token } => new("Bearer", token),
                { Basic: { } login } => new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login))),
                _ => null,
            };
            foreach (var (name, value) in session.Config.Impersonation)
            {
                message.Headers.Add(name, value);
            }

            return message;
        }
        catch (FormatException)
        {
            message.Dispose();
            throw new SchedulerException("a token or name in the kubeconfig has characters that HTTP does not allow");
        }
    }

    private static async Task<SchedulerException> RefusalAsync(HttpResponseMessage response, CancellationToken limit)
    {
        try
        {
            await response.Content.LoadIntoBufferAsync(RefusalBytesMax, limit);
            var status = JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(limit));
            return ApiStatus.Refusal(response.StatusCode, status);
        }
        catch (Exception error) when (error is JsonException or HttpRequestException)
        {
            return ApiStatus.Refusal(response.StatusCode, default);
        }
    }

    /// <summary>Returns once the headers of a successful answer have come. Only what the server has refused unseen is repeated.</summary>
    private async Task<HttpResponseMessage> OpenAsync(ApiRequest request, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var session = await sessions.GetAsync(stop);
            using var message = MessageOf(request, session);
            var response = await WithinAsync(Timeout, limit => session.Http.SendAsync(message, limit), stop);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            using (response)
            {
                if (response.StatusCode == HttpStatusCode.Unauthorized && attempt == 1)
                {
                    sessions.Reject(session);
                }
                else if (response.StatusCode == HttpStatusCode.TooManyRequests && attempt < AttemptsMax)
                {
                    var pause = response.Headers.RetryAfter?.Delta;
                    await Task.Delay(pause < RetryAfterMax ? pause.Value : RetryAfterMax, time, stop);
                }
                else
                {
                    throw await WithinAsync(Timeout, limit => RefusalAsync(response, limit), stop);
                }
            }
        }
    }
}
