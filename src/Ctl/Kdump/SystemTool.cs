using System.ComponentModel;
using System.Diagnostics;

namespace ClusterRas.Ctl.Kdump;

/// <summary>Runs a program of the system, without a shell.</summary>
internal static class SystemTool
{
    /// <summary>Returns its standard output.</summary>
    /// <exception cref="IOException">It is missing or has failed.</exception>
    public static string Run(string[] command, string input = "", int highestSuccess = 0)
    {
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo(command[0], command[1..])
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            if (input.Length > 0)
            {
                process.StandardInput.Write(input);
            }

            process.StandardInput.Close();
            process.WaitForExit();
            return process.ExitCode <= highestSuccess
                ? output.Result
                : throw new IOException(
                    $"{string.Join(' ', command)} failed: {errors.Result.Trim().ReplaceLineEndings(" ")}"
                );
        }
        catch (Win32Exception error)
        {
            throw new IOException($"cannot run {command[0]}; install it", error);
        }
    }
}
