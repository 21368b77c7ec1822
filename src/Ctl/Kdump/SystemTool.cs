using ClusterRas.Processes;

namespace ClusterRas.Ctl.Kdump;

/// <summary>Runs a program of the system, without a shell.</summary>
internal static class SystemTool
{
    // The slowest commands rebuild an initramfs.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    /// <summary>Returns its standard output.</summary>
    /// <exception cref="IOException">It is missing, has failed or has timed out.</exception>
    public static string Run(string[] command, string input = "", int highestSuccess = 0)
    {
        var result = ProcessRunner.Run(new(command[0], command[1..]) { Input = input, Output = new(16 << 20) }, Limit);
        return result.ExitCode <= highestSuccess
            ? result.Output
            : throw new IOException(
                result.StartError is not null ? $"cannot run {command[0]}; install it"
                : result.IsTimedOut ? $"{string.Join(' ', command)} did not finish within {Limit.TotalMinutes} minutes"
                : $"{string.Join(' ', command)} failed: {result.Error.Trim().ReplaceLineEndings(" ")}"
            );
    }
}
