using System.Buffers.Text;
using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Master.Notifications;

/// <summary>What a receiver says about a failed test.</summary>
internal static class ErrorText
{
    private const int ReadMax = 16 * 1024;

    // Shorter parts of a URL are words such as "api" or "alerts".
    private const int TokenLengthMin = 12;

    private static readonly string[] OwnHeaders = ["Idempotency-Key", "User-Agent", "Clusterras-Attempt", "Host"];

    /// <summary>The start of the body. Error pages echo the request, so its URL and credentials are masked.</summary>
    public static async Task<string> OfAsync(
        HttpRequestMessage request,
        HttpResponseMessage response,
        CancellationToken limit
    )
    {
        var body = await response.Content.ReadAsStreamAsync(CancellationToken.None);
        var text = await ReadAsync(body, limit);
        foreach (
            var secret in SecretsOf(request)
                .Where(static one => one.Length > 1)
                .OrderByDescending(static one => one.Length)
        )
        {
            text = text.Replace(secret, "***", StringComparison.Ordinal);
        }

        return Clip(text);
    }

    public static string Clip(string text) => FreeText.Clip(text.Trim());

    /// <summary>Returns what has arrived when the text ends, breaks off or is cancelled.</summary>
    private static async Task<string> ReadAsync(Stream stream, CancellationToken limit)
    {
        using var kept = new MemoryStream();
        var buffer = new byte[4096];
        try
        {
            while (kept.Length < ReadMax && await stream.ReadAsync(buffer, limit) is > 0 and var count)
            {
                kept.Write(buffer, 0, count);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or HttpRequestException)
        {
            // The status is the result; the text only explains it.
        }

        return Encoding.UTF8.GetString(kept.ToArray());
    }

    private static List<string> SecretsOf(HttpRequestMessage request)
    {
        var url = request.RequestUri!;
        var parts = url.PathAndQuery.Split('/', '?', '&', '=').Where(static part => part.Length >= TokenLengthMin);
        List<string> secrets = [url.PathAndQuery, url.AbsolutePath, url.Query, .. parts];
        secrets.AddRange([.. secrets.Select(static part => Uri.UnescapeDataString(part))]);
        foreach (
            var (name, values) in request.Headers.NonValidated.Where(static header => !OwnHeaders.Contains(header.Key))
        )
        {
            foreach (var value in values)
            {
                var credentials = name == "Authorization" ? value.Split(' ', 2)[^1] : value;
                secrets.Add(credentials);
                if (value.StartsWith("Basic ", StringComparison.Ordinal) && Base64.IsValid(credentials))
                {
                    secrets.Add(Encoding.UTF8.GetString(Convert.FromBase64String(credentials)).Split(':', 2)[^1]);
                }
            }
        }

        return secrets;
    }
}
