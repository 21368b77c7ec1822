using System.Globalization;
using System.Net.Http.Headers;
using ClusterRas.Master.Http;

namespace ClusterRas.Master.Notifications;

/// <summary>Posts notifications to an HTTP address. Any 2xx status is success.</summary>
/// <remarks><c>Idempotency-Key</c> is the same for each attempt of one notification, and <c>Clusterras-Attempt</c> counts them.</remarks>
public sealed class Webhook(WebhookOptions options, HttpClient http, TimeProvider time) : INotificationDelivery
{
    // A receiver that asks for a day must not silence the channel for that long.
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private (long Since, TimeSpan For) retryAfter;

    /// <inheritdoc />
    public TimeSpan Patience => options.Timeout;

    /// <summary>Null unless the receiver is an Alertmanager.</summary>
    internal AlertTiming? Alerts => options.Format == WebhookFormat.Alertmanager ? options.Alerts : null;

    /// <inheritdoc />
    public TimeSpan PauseLeft
    {
        get
        {
            lock (gate)
            {
                return Longer(retryAfter.For - time.GetElapsedTime(retryAfter.Since), TimeSpan.Zero);
            }
        }
    }

    /// <inheritdoc />
    public Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop) =>
        PostAsync(
            redact => WebhookBody.Of(redact(notification), options.Format, time.GetUtcNow()),
            notification.Key,
            notification.Attempt,
            notification.TestId is not null,
            stop
        );

    /// <summary>Updates alerts in Alertmanager. The key is fresh, or a deduplicating gateway would drop the request.</summary>
    internal Task<DeliveryOutcome> ResendAsync(IReadOnlyList<Notification> alerts, CancellationToken stop) =>
        PostAsync(
            redact => AlertBody.Of(alerts.Select(redact), time.GetUtcNow()),
            Guid.NewGuid().ToString(),
            1,
            isTest: false,
            stop
        );

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <returns>A suffix for the failure's description.</returns>
    private string ApplyRetryAfter(HttpResponseHeaders headers)
    {
        // A date is relative to the receiver's clock.
        var requested = headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - (headers.Date ?? time.GetUtcNow()));
        if (requested is not { Ticks: > 0 } pause)
        {
            return "";
        }

        lock (gate)
        {
            retryAfter = (time.GetTimestamp(), Longer(PauseLeft, pause < RetryAfterMax ? pause : RetryAfterMax));
        }

        return string.Create(CultureInfo.InvariantCulture, $" (Retry-After {pause.TotalSeconds:F0} s)");
    }

    /// <summary>Decided for each request, because a <c>webhook_file</c> may change.</summary>
    private bool IsConfidential()
    {
        try
        {
            return Uri.TryCreate(
                    options.Http.Url?.ReadLine() ?? options.Address.AbsoluteUri,
                    UriKind.Absolute,
                    out var url
                ) && options.Http.IsConfidential(url);
        }
        catch (HttpRequestException)
        {
            // The request fails for the same reason, and reports it.
            return false;
        }
    }

    /// <param name="write">Makes the body. It must pass each notification through the function that it is given.</param>
    private async Task<DeliveryOutcome> PostAsync(
        Func<Func<Notification, Notification>, byte[]> write,
        string key,
        int attempt,
        bool isTest,
        CancellationToken stop
    )
    {
        var isRedacted = options.KernelLogNeedsTls && !IsConfidential();
        using var request = new HttpRequestMessage(HttpMethod.Post, options.Address)
        {
            Content = new ByteArrayContent(write(one => isRedacted ? one.WithoutKernelLog() : one)),
        };
        request.Options.Set(ConfiguredHttpHandler.NeedsConfidentiality, options.KernelLogNeedsTls && !isRedacted);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        request.Headers.Add("Idempotency-Key", key);
        request.Headers.Add("User-Agent", "ClusterRas");
        request.Headers.Add("Clusterras-Attempt", attempt.ToString(CultureInfo.InvariantCulture));
        if (options.Token is { Length: > 0 } token)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }

        using var timeout = new CancellationTokenSource(options.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            var code = (int)response.StatusCode;
            var pause = response.IsSuccessStatusCode ? "" : ApplyRetryAfter(response.Headers);
            return new DeliveryOutcome(
                response.IsSuccessStatusCode,
                string.Create(CultureInfo.InvariantCulture, $"HTTP {code}{pause}{HttpFailure.Route(request)}")
            )
            {
                Response =
                    isTest && !response.IsSuccessStatusCode
                        ? await ErrorText.OfAsync(request, response, either.Token)
                        : "",
            };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new DeliveryOutcome(
                false,
                $"no answer within {options.Timeout.TotalMilliseconds:F0} ms{HttpFailure.Route(request)}"
            );
        }
        catch (HttpRequestException error)
        {
            return new DeliveryOutcome(false, HttpFailure.Cause(error) + HttpFailure.Route(request));
        }
    }
}

/// <summary>Of one webhook.</summary>
/// <param name="Timeout">Of one try.</param>
/// <param name="Token">Sent as a bearer token; null: none.</param>
public sealed record WebhookOptions(Uri Address, WebhookFormat Format, TimeSpan Timeout, string? Token)
{
    /// <summary>For the <see cref="ConfiguredHttpHandler"/> of the webhook's client.</summary>
    public HttpClientSettings Http { get; init; } = new();

    /// <summary>Applies to the Alertmanager format only.</summary>
    public AlertTiming Alerts { get; init; } = AlertTiming.Default;

    /// <summary>Applies <see cref="Notification.WithoutKernelLog"/> where the request would cross a network unencrypted.</summary>
    public bool KernelLogNeedsTls { get; init; }
}
