using System.Diagnostics;

namespace ClusterRas.E2e.Fixture;

/// <summary>A child process whose output goes to a log. Disposing it sends SIGKILL.</summary>
internal sealed class Child : IAsyncDisposable
{
    private readonly Process process;

    public Child(string[] command, LineLog output, LineLog? errors = null)
    {
        process = Process.Start(
            new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        Exited = Task.WhenAll(
            output.ReadAsync(process.StandardOutput.BaseStream),
            (errors ?? output).ReadAsync(process.StandardError.BaseStream),
            process.WaitForExitAsync()
        );
    }

    /// <summary>Completes when the process has ended and all its output is in the log.</summary>
    public Task Exited { get; }

    public int ExitCode => process.ExitCode;

    /// <summary>Runs a command that must succeed and returns its standard output.</summary>
    public static async Task<string> RunAsync(params string[] command)
    {
        var (output, errors, text) = (new LineLog("stdout"), new LineLog("stderr"), string.Join(' ', command));
        await using var child = new Child(command, output, errors);
        await Check.UntilAsync(() => child.Exited.IsCompleted, text);
        Check.That(
            child.ExitCode == 0,
            $"{text}: exit code {child.ExitCode}: {string.Join('\n', [.. output.Lines, .. errors.Lines])}"
        );
        return string.Join('\n', output.Lines);
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill(entireProcessTree: !process.HasExited);
        await Exited;
        process.Dispose();
    }
}
