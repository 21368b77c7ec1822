using ClusterRas.Master.Http;

namespace ClusterRas.Node.Telemetry;

/// <summary>Logs when exports start or stop failing. The SDK reports failures only to an EventSource.</summary>
internal sealed class OtlpFailureLogger(string signal, ILogger log) : DelegatingHandler
{
    private string? lastFailure;

    // The SDK calls this on its own export thread.
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken).GetAwaiter().GetResult();

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            Report(request, FailureOf(response));
            return response;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            Report(
                request,
                error is HttpRequestException failure ? HttpFailure.Cause(failure) : "the request timed out"
            );
            throw;
        }
    }

    private static string? FailureOf(HttpResponseMessage response) =>
        !response.IsSuccessStatusCode ? $"HTTP {(int)response.StatusCode}"
        : response.Headers.TryGetValues("grpc-status", out var values)
        && Enum.TryParse<Grpc.Core.StatusCode>(values.First(), out var status)
        && status != Grpc.Core.StatusCode.OK
            ? $"gRPC status {status}"
        : null;

    private void Report(HttpRequestMessage request, string? failure)
    {
        if (Interlocked.Exchange(ref lastFailure, failure) == failure)
        {
            return;
        }

        if (failure is null)
        {
            log.OtlpResumed(signal);
        }
        else
        {
            log.OtlpFailed(signal, request.RequestUri!.Authority + HttpFailure.Route(request), failure);
        }
    }
}
