using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>How to reach an API server and recognize it.</summary>
internal sealed record ApiEndpoint(Uri Server)
{
    /// <summary>PEM; null: the system's CAs.</summary>
    public string? Authorities { get; init; }

    public string? TlsServerName { get; init; }

    public bool SkipsVerification { get; init; }

    /// <summary>A URL, which may have a password; null: none.</summary>
    public string? Proxy { get; init; }

    public override string ToString() => Server.Authority;
}

/// <summary>What proves who we are.</summary>
internal sealed record ApiCredential
{
    public string? Token { get; init; }

    /// <summary>USER:PASSWORD.</summary>
    public string? Basic { get; init; }

    /// <summary>PEM, with any intermediate CAs after it.</summary>
    public string? Certificate { get; init; }

    public string? Key { get; init; }

    /// <summary>Only a plugin tells it.</summary>
    public DateTimeOffset? Expires { get; init; }

    public override string ToString() => "(secret)";
}

/// <summary>The current context of a kubeconfig, with the contents of the files that it names. Any change makes it unequal.</summary>
internal sealed record Kubeconfig(ApiEndpoint Endpoint)
{
    private const string PathDefault = "/etc/clusterras/kubeconfig";

    public ApiCredential Credential { get; init; } = new();

    /// <summary>Supplies the credential instead.</summary>
    public CredentialPlugin? Plugin { get; init; }

    /// <summary>The headers that name the user as whom we act.</summary>
    public EquatableArray<(string Name, string Value)> Impersonation { get; init; } = [];

    /// <summary>Reads that of KUBECONFIG, or else the default one, or else the pod's ServiceAccount. It blocks.</summary>
    /// <exception cref="SchedulerException">There is none, or it is invalid.</exception>
    public static Kubeconfig Find(Func<string, string?> variable)
    {
        var named = variable("KUBECONFIG") is [_, ..] path ? path : null;
        var origin = "the pod's ServiceAccount";
        try
        {
            var found = named is null && !Path.Exists(PathDefault) ? ServiceAccount.Read(variable) : null;
            origin = named ?? PathDefault;
            found ??= KubeconfigFile.Read(origin);
            var proxy = found.Endpoint.Proxy ?? EnvironmentProxy.For(found.Endpoint.Server, variable);
            return found with { Endpoint = found.Endpoint with { Proxy = proxy } };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new SchedulerException($"cannot use {origin}: {error.Message}");
        }
    }
}
