using System.Buffers.Text;
using System.Text.Json;
using ClusterRas.Security;

namespace ClusterRas.Agent;

/// <summary>The token file.</summary>
internal static class JoinToken
{
    /// <exception cref="CredentialException">The file is unreadable, or does not hold one word.</exception>
    public static string Read(string path) =>
        PemFiles.Text(path).Trim() is { Length: > 0 } token && token.All(static letter => letter is > ' ' and <= '~')
            ? token
            : throw new CredentialException(
                $"{path} is not a token; expected the output of rasctl token create --role join"
            );

    /// <summary>The cluster that the token names, whose servers alone are trusted; null: it names none, or cannot be read.</summary>
    public static string? ClusterOf(string path)
    {
        try
        {
            using var claims = ClaimsOf(Read(path));
            return claims.RootElement.TryGetProperty("aud", out var audience) ? audience.GetString() : null;
        }
        catch (Exception error)
            when (error is CredentialException or FormatException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>When a token says that it expires; null: it is malformed.</summary>
    public static DateTimeOffset? ExpiryOf(string token)
    {
        if (token.Length == 0)
        {
            return null;
        }

        try
        {
            using var claims = ClaimsOf(token);
            return claims.RootElement.TryGetProperty("exp", out var expiry)
                ? DateTimeOffset.FromUnixTimeSeconds(expiry.GetInt64())
                : null;
        }
        catch (Exception error)
            when (error is FormatException or JsonException or InvalidOperationException or ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    private static JsonDocument ClaimsOf(string token) =>
        JsonDocument.Parse(Base64Url.DecodeFromChars(token.Split('.').ElementAtOrDefault(1)));
}
