namespace ClusterRas.Schedulers;

/// <summary>The credentials that Kubernetes gives a pod.</summary>
internal static class ServiceAccount
{
    private const string Folder = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>With the token as it is now, since the kubelet rotates it; null: this is not a pod.</summary>
    /// <exception cref="SchedulerException">The pod has no token.</exception>
    public static Kubeconfig? Read(Func<string, string?> variable, string folder = Folder)
    {
        if (variable("KUBERNETES_SERVICE_HOST") is not [_, ..] host)
        {
            return null;
        }

        var token = Path.Join(folder, "token");
        if (!File.Exists(token))
        {
            throw new SchedulerException(
                $"this pod has no {token}; set automountServiceAccountToken, or name a kubeconfig in KUBECONFIG"
            );
        }

        var port = variable("KUBERNETES_SERVICE_PORT") is [_, ..] given ? given : "443";
        var isIPv6 = host.Contains(':', StringComparison.Ordinal) && host[0] != '[';
        var server = new Uri(isIPv6 ? $"https://[{host}]:{port}" : $"https://{host}:{port}");
        return new(new(server) { Authorities = File.ReadAllText(Path.Join(folder, "ca.crt")) })
        {
            Credential = new() { Token = File.ReadAllText(token).Trim() },
        };
    }
}
