using System.Diagnostics;

namespace ClusterRas.Daemon.Tests;

/// <summary>The programs of an earlier release, which <c>build/release</c> builds once from git history.</summary>
internal sealed class Release(string folder)
{
    /// <summary>As <see cref="RealNode.Around"/>, runs this release's rasd in place of the current one.</summary>
    public string[] Rasd => ["sh", "-c", "shift; exec \"$0\" \"$@\"", Path.Combine(folder, "rasd")];

    public static async Task<Release> GetAsync(string version) =>
        new((await RunAsync(Path.GetFullPath("../../../../build/release", AppContext.BaseDirectory), version)).Trim());

    /// <summary>Runs this release's rasctl, which must succeed, and returns its output.</summary>
    public Task<string> RasctlAsync(params string[] arguments) => RunAsync(Path.Combine(folder, "rasctl"), arguments);

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true }
        )!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        process.ExitCode.ShouldBe(0, texts[1]);
        return texts[0];
    }
}
