namespace ClusterRas.Harness.Core;

/// <summary>A command that has run to its end.</summary>
public sealed record Command(string Line, int ExitCode, string Output, string Error)
{
    /// <summary>For a failure message.</summary>
    public string Summary => $"{Line}: exit code {ExitCode}: {(Output + Error).Trim()}";

    /// <param name="limit">One minute by default. It only ends a hang.</param>
    /// <exception cref="TimeoutException">It was killed at the limit.</exception>
    /// <exception cref="System.ComponentModel.Win32Exception">The program cannot be started.</exception>
    public static async Task<Command> RunAsync(
        IReadOnlyList<string> command,
        Launch? launch = null,
        string input = "",
        TimeSpan? limit = null,
        CancellationToken stop = default
    )
    {
        launch ??= new();
        var (line, within) = (string.Join(' ', command), limit ?? TimeSpan.FromMinutes(1));
        using var process = launch.Start(command);
        using var outputReader = process.StandardOutput;
        using var errorReader = process.StandardError;
        var (output, error) = (outputReader.ReadToEndAsync(stop), errorReader.ReadToEndAsync(stop));
        try
        {
            await Task.WhenAll(output, error, WriteAsync(process.StandardInput, input), process.WaitForExitAsync(stop))
                .WaitAsync(within, stop);
            return new(line, process.ExitCode, await output, await error);
        }
        catch (TimeoutException)
        {
            process.Kill(launch.KillsTree);
            Task streams = Task.WhenAll(output, error);
            await streams
                .WaitAsync(TimeSpan.FromSeconds(1), stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var printed = streams.IsCompletedSuccessfully ? $"\n{await output}{await error}" : "";
            throw new TimeoutException($"{line}: did not exit within {within.TotalSeconds:0} s{printed}".TrimEnd());
        }
        finally
        {
            process.Kill(launch.KillsTree && !process.HasExited);
        }
    }

    /// <summary>Returns the standard output of a command that must succeed.</summary>
    /// <exception cref="FixtureFailedException">It failed.</exception>
    public static async Task<string> OutputOfAsync(params IReadOnlyList<string> command) =>
        (await RunAsync(command)).EnsureSuccess().Output;

    /// <exception cref="FixtureFailedException">The exit code is not 0.</exception>
    public Command EnsureSuccess() => ExitCode == 0 ? this : throw new FixtureFailedException(Summary);

    private static async Task WriteAsync(StreamWriter writer, string input)
    {
        try
        {
            await using (writer)
            {
                await writer.WriteAsync(input);
            }
        }
        catch (IOException)
        {
            // It has exited without reading; its exit code says why.
        }
    }
}
