using System.ComponentModel;
using System.Diagnostics;
using ClusterRas.Fabric;

namespace ClusterRas.Node.Sources;

/// <summary>Runs a system tool to its end. Blocks.</summary>
internal static class HostProgram
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    /// <returns>Why it failed; null if it succeeded.</returns>
    public static string? Run(string path, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo(path, arguments) { RedirectStandardError = true, RedirectStandardOutput = true }
            )!;
            process.BeginOutputReadLine();
            using var stderr = process.StandardError;
            var errors = stderr.ReadToEndAsync();
            if (!process.WaitForExit(Limit))
            {
                process.Kill();
                return $"{path} did not finish within {Limit.TotalSeconds} s";
            }

            return process.ExitCode == 0
                ? null
                : $"{path} exited with status {process.ExitCode}: {(errors.Wait(Limit) ? Spelling.Plain(errors.Result.Trim(), 300) : "")}";
        }
        catch (Win32Exception error)
        {
            return $"cannot run {path}: {LibC.Describe(error.NativeErrorCode)}";
        }
    }
}
