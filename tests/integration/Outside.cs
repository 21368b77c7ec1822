namespace ClusterRas.Integration;

/// <summary>What an operator does to containers from outside, with the engine's own command.</summary>
internal static class Outside
{
    /// <summary>A node's cable into a network is gone; its processes go on.</summary>
    public static Task DisconnectAsync(string network, string container) =>
        RunAsync("docker", "network", "disconnect", network, container);

    /// <summary>And is there again, with the address that it had.</summary>
    public static Task ConnectAsync(string network, string container, string address) =>
        RunAsync("docker", "network", "connect", "--ip6", address, network, container);

    /// <summary>SIGKILL.</summary>
    public static Task KillAsync(string container) => RunAsync("docker", "kill", container);

    /// <summary>Runs it to its end, and throws what it said if it failed.</summary>
    /// <returns>Its standard output.</returns>
    public static async Task<string> RunAsync(string file, params string[] arguments)
    {
        var run = await Command.RunAsync([file, .. arguments]);
        return run.ExitCode == 0 ? run.Output : throw new InvalidOperationException(run.Summary);
    }
}
