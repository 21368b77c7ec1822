using ClusterRas.Processes;

namespace ClusterRas.Schedulers;

/// <summary>A scheduler's command-line client or credential plugin, found in PATH.</summary>
internal sealed class Tool(string program)
{
    private const int OutputBytesMax = 64 << 20;
    private const int ErrorLengthMax = 400;

    // Slurm's clients try for about 10 s, and then say why they failed.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Added to its environment.</summary>
    public IReadOnlyList<(string Name, string Value)> Variables { get; init; } =
    [("LC_ALL", "C"), ("SLURM_TIME_FORMAT", "%s")];

    /// <summary>An error never quotes its standard output.</summary>
    public bool HasSecretOutput { get; init; }

    /// <returns>Standard output.</returns>
    /// <exception cref="SchedulerException">It did not exit with 0.</exception>
    public async Task<string> RunAsync(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        var command = ProcessCommand.ViaShell([program, .. arguments]) with
        {
            Environment = Variables,
            Input = input,
            Output = new(OutputBytesMax),
        };
        var result = await ProcessRunner.RunAsync(command, Timeout, stop);
        return result switch
        {
            { ExitCode: 0, Output.Length: < OutputBytesMax } => result.Output,
            { ExitCode: 0 } => throw new SchedulerException($"{program} wrote more than {OutputBytesMax >> 20} MiB"),
            { IsTimedOut: true } => throw new SchedulerException(
                $"{program} did not end within {Timeout.TotalSeconds} s"
            ),
            { ExitCode: 127 } => throw new SchedulerException(
                $"{program} is not in PATH ({Environment.GetEnvironmentVariable("PATH")}); install it"
            ),
            _ => throw new SchedulerException($"{program}: {Explain(result)}"),
        };
    }

    // The last line is the conclusion. scontrol writes some errors to standard output.
    private string Explain(ProcessResult result)
    {
        var lines = $"{(HasSecretOutput ? "" : result.Output)}\n{result.Error}".Split(
            '\n',
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
        );
        return lines is [.., var last] ? InertText.OneLine(string.Concat(last.Take(ErrorLengthMax))) : result.Summary;
    }
}
