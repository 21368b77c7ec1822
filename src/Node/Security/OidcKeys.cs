using System.Text.Json;
using ClusterRas.Fabric;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace ClusterRas.Node.Security;

/// <summary>The provider's signing keys. The last ones stay in use while it is down.</summary>
/// <remarks>The library's own cache refuses the first tokens of a new key, keeps a withdrawn key for hours, and reports no failure.</remarks>
internal sealed class OidcKeys(string issuer, HttpMessageHandler handler, TimeProvider time, ILogger log) : IDisposable
{
    /// <summary>Anybody can send a token with an unknown key, and must not make us flood the provider.</summary>
    public static readonly TimeSpan FetchSpacing = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FetchEvery = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryEvery = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FetchWithin = TimeSpan.FromSeconds(4);

    private readonly HttpClient http = new(handler) { MaxResponseContentBufferSize = 1 << 20 };
    private readonly Lock gate = new();
    private (Task Task, long Began)? latest;
    private volatile SecurityKey[] keys = [];
    private volatile string? failure;

    /// <summary>Empty: the provider has not answered since rasd started.</summary>
    public IReadOnlyList<SecurityKey> Current => keys;

    /// <summary>Fetches the keys, unless that has just been done or is under way.</summary>
    public Task RefreshAsync()
    {
        lock (gate)
        {
            if (latest is not var (task, began) || (task.IsCompleted && time.GetElapsedTime(began) >= FetchSpacing))
            {
                latest = (Task.Run(FetchAsync), time.GetTimestamp());
            }

            return latest.Value.Task;
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await RefreshAsync().WaitAsync(stop);
            await Task.Delay(failure is null ? FetchEvery : RetryEvery, time, stop);
        }
    }

    public IEnumerable<HealthProblem> Problems(string node)
    {
        if (failure is { } reason)
        {
            yield return HealthProblem.Warning(
                "oidc_unreachable",
                node,
                $"{node} cannot fetch the keys of {issuer}, and {(keys.Length == 0 ? "refuses its tokens" : "uses the last ones")}: {reason}",
                "check the provider, and the options oidc_issuer and oidc_ca_file. The cluster's own tokens still work"
            );
        }
    }

    public void Dispose() => http.Dispose();

    private async Task FetchAsync()
    {
        var reason = await TryFetchAsync() is { } text ? Spelling.Plain(text, 300) : null;
        if (reason is not null && reason != failure)
        {
            log.OidcKeysFailed(issuer, reason);
        }

        failure = reason;
    }

    /// <returns>Why the keys stay as they are; null: they are current.</returns>
    private async Task<string?> TryFetchAsync()
    {
        using var deadline = new CancellationTokenSource(FetchWithin);
        try
        {
            var documents = new HttpDocumentRetriever(http)
            {
                RequireHttps = new Uri(issuer).Scheme == Uri.UriSchemeHttps,
            };
            var found = await OpenIdConnectConfigurationRetriever.GetAsync(
                $"{issuer.TrimEnd('/')}/.well-known/openid-configuration",
                documents,
                deadline.Token
            );
            if (found.Issuer != issuer)
            {
                return $"the provider calls itself \"{found.Issuer}\"";
            }

            if (found.SigningKeys.Count == 0)
            {
                return "the provider publishes no signing keys";
            }

            keys = [.. found.SigningKeys];
            return null;
        }
        catch (Exception error)
            when (error
                    is IOException
                        or ArgumentException
                        or JsonException
                        or InvalidOperationException
                        or OperationCanceledException
            )
        {
            return error switch
            {
                _ when deadline.IsCancellationRequested => $"no answer within {FetchWithin.TotalSeconds} s",
                _ when error.Data[HttpDocumentRetriever.StatusCode] is System.Net.HttpStatusCode code =>
                    $"HTTP {(int)code}",
                IOException { InnerException: { } cause } => cause.GetBaseException().Message,
                _ => "its answer is no OpenID configuration with a set of keys at an https URL",
            };
        }
    }
}
