namespace ClusterRas.Daemon.Tests;

/// <summary>The programs of an earlier release, which <c>build/release</c> builds once from git history.</summary>
internal sealed class Release(string folder)
{
    /// <summary>The one from which a cluster upgrades node by node.</summary>
    public const string Last = Protocol.FeatureLevels.LastReleaseVersion;

    /// <summary>As <see cref="RealNode.Around"/>, runs this release's rasd in place of the current one.</summary>
    public string[] Rasd => ["sh", "-c", "shift; exec \"$0\" \"$@\"", RasdPath];

    public string RasdPath => Path.Combine(folder, "rasd");

    public static async Task<Release> GetAsync(string version)
    {
        var script = Path.Combine(Programs.Root, "build/release");
        var run = await Command.RunAsync([script, version], limit: TimeSpan.FromMinutes(15));
        return new(run.EnsureSuccess().Output.Trim());
    }

    /// <summary>Runs this release's rasctl, which must succeed, and returns its output.</summary>
    public Task<string> RasctlAsync(params string[] arguments) =>
        Command.OutputOfAsync([Path.Combine(folder, "rasctl"), .. arguments]);
}
