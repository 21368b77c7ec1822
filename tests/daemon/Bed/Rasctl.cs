namespace ClusterRas.Daemon.Tests;

/// <summary>One run of the operator's tool.</summary>
internal sealed record Rasctl(int Status, string Out, string Error)
{
    public static async Task<Rasctl> RunAsync(string topologyPath, params IEnumerable<string> arguments)
    {
        var run = await Command.RunAsync([Programs.Rasctl, .. arguments, "--topology", topologyPath]);
        return new Rasctl(run.ExitCode, run.Output, run.Error);
    }
}
