namespace ClusterRas.Schedulers;

/// <summary>The <see cref="Client"/> of Kubernetes.</summary>
internal static class Kubectl
{
    private const string KubeconfigDefault = "/etc/clusterras/kubeconfig";

    public static async Task<string> RunAsync(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        var named = Environment.GetEnvironmentVariable("KUBECONFIG") is [_, ..] path ? path : null;
        var ofPod =
            named is null && !Path.Exists(KubeconfigDefault)
                ? ServiceAccount.Kubeconfig(Environment.GetEnvironmentVariable)
                : null;
        using var saved = ofPod is null ? null : ServiceAccount.Save(ofPod);
        var kubeconfig = named ?? saved?.Name ?? KubeconfigDefault;

        // With an empty kubeconfig, kubectl would look for a server by itself.
        if (!HasContent(kubeconfig))
        {
            throw new SchedulerException(
                $"cannot read {kubeconfig}; put a kubeconfig there, or name one in KUBECONFIG"
            );
        }

        // Under systemd there is no writable home directory for the cache.
        string[] cache = Environment.GetEnvironmentVariable("RUNTIME_DIRECTORY") is [_, ..] directory
            ? [$"--cache-dir={directory}/kubectl"]
            : [];
        return await new Tool("kubectl").RunAsync(
            [$"--kubeconfig={kubeconfig}", "--request-timeout=10s", .. cache, .. arguments],
            input,
            stop
        );
    }

    private static bool HasContent(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return file.ReadByte() >= 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
