using System.Diagnostics;
using System.Text;
using ClusterRas.Files;
using ClusterRas.Processes;

namespace ClusterRas.Node.Sources;

/// <summary>Has "off" written to some files when this process ends, also by SIGKILL. Not thread-safe.</summary>
/// <remarks>
/// A shell waits for the end of a pipe that only this process holds. systemd kills that shell together with rasd, so the files are
/// also listed in <paramref name="listPath"/>, for ExecStopPost in rasd.service.
/// </remarks>
internal sealed class SwitchGuard(string listPath)
{
    // A line on the pipe dismisses it. It ignores the signals that a terminal or a supervisor sends to the whole group.
    private const string Script = """
        trap '' HUP INT QUIT TERM PIPE
        read -r line && exit
        for file; do echo off >"$file"; done
        rm -f "$0"
        """;

    private Process? shell;
    private string[] covered = [];

    /// <summary>Replaces the files, and starts the shell again if someone has ended it.</summary>
    /// <returns>Why it failed, or null.</returns>
    public string? Cover(string[] files)
    {
        try
        {
            if (!files.SequenceEqual(covered) || shell?.HasExited == true)
            {
                var previous = shell;
                shell =
                    files.Length == 0 ? null : ProcessRunner.Start(new("/bin/sh", ["-c", Script, listPath, .. files]));
                covered = files;
                Dismiss(previous);
                DeleteList();
            }

            if (files.Length > 0 && !File.Exists(listPath))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(listPath)!);
                AtomicFile.Write(listPath, Encoding.UTF8.GetBytes(string.Join('\n', files) + "\n"));
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"oom and power_off may stay on if rasd crashes ({error.Message}); check that rasd can run /bin/sh and write {listPath}";
        }
    }

    private static void Dismiss(Process? shell)
    {
        using (shell)
        {
            try
            {
                shell?.StandardInput.WriteLine();
            }
            catch (IOException)
            {
                // It has already ended.
            }
        }
    }

    private void DeleteList()
    {
        if (File.Exists(listPath))
        {
            File.Delete(listPath);
        }
    }
}
