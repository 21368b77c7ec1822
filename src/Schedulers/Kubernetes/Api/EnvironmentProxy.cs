using System.Net;

namespace ClusterRas.Schedulers;

/// <summary>HTTPS_PROXY and NO_PROXY as kubectl reads them. Sites list their service network in NO_PROXY, such as 10.96.0.0/12.</summary>
internal static class EnvironmentProxy
{
    /// <returns>The proxy's URL; null: connect directly.</returns>
    public static string? For(Uri server, Func<string, string?> variable)
    {
        var exceptions = Read("no_proxy")?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        if (
            server.IsLoopback
            || exceptions.Any(one => Matches(one, server))
            || Read($"{server.Scheme}_proxy") is not { } proxy
        )
        {
            return null;
        }

        return proxy.Contains("://", StringComparison.Ordinal) ? proxy : $"http://{proxy}";

        string? Read(string name) =>
            Array.Find([variable(name.ToUpperInvariant()), variable(name)], static value => value is [_, ..]);
    }

    private static bool Matches(string exception, Uri server)
    {
        if (IPNetwork.TryParse(exception, out var network))
        {
            return IPAddress.TryParse(server.IdnHost, out var address) && network.Contains(address);
        }

        // "lab" also covers its subdomains, and ".lab" or "*.lab" only those.
        var name = exception.TrimStart('*');
        var suffix = name.StartsWith('.') ? name : $".{name}";
        string[] forms = [server.IdnHost, $"{server.Host}:{server.Port}"];
        return exception == "*"
            || forms.Any(form =>
                form.Equals(name, StringComparison.OrdinalIgnoreCase)
                || (name.Length > 0 && form.EndsWith(suffix, StringComparison.OrdinalIgnoreCase))
            );
    }
}
