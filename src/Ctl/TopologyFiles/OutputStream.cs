using System.Runtime.InteropServices;
using ClusterRas.Files;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>An output path that is a device or a pipe. It is written to, and never replaced.</summary>
internal static class OutputStream
{
    /// <summary>A path such as /dev/stdout counts even if it leads to a regular file, which the shell has open.</summary>
    public static bool IsAt(string path) =>
        FileIdentity.IsSpecial(path)
        || (
            Path.GetFullPath(path) is var full
            && (full is "/dev/stdout" or "/dev/stderr" || Path.GetDirectoryName(full) is "/dev/fd" or "/proc/self/fd")
            && File.Exists(full)
        );

    /// <summary>Where a command reports its result: on standard output, unless the content goes there.</summary>
    public static TextWriter ResultWriter(string path, Surroundings surroundings) =>
        IsAt(path) && FileIdentity.Of(path, out _) == FileIdentity.Of("/proc/self/fd/1", out _)
            ? surroundings.Error
            : surroundings.Out;

    /// <summary>Waits for a pipe's reader, as the shell does.</summary>
    /// <param name="mayOverwrite">A block device has content to lose.</param>
    /// <exception cref="RefusedException">It cannot be written, or a signal ended the wait.</exception>
    public static void Write(string path, Stream content, bool mayOverwrite)
    {
        if (!mayOverwrite && FileIdentity.Of(path, out _) is { Type: FileType.BlockDevice })
        {
            throw RefusedException.Usage(
                $"{path} is a block device, whose content would be lost.\n  choose another path"
            );
        }

        // Neither the open nor a write can be cancelled.
        var signalled = new TaskCompletionSource();
        using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => signalled.TrySetResult());
        using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => signalled.TrySetResult());
        var writing = Task.Run(() =>
        {
            using var output = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, 0);
            if (FileIdentity.Of(output.SafeFileHandle, out _) is { Type: FileType.Regular })
            {
                // The shell has emptied it for >, but not for >>.
                output.Seek(0, SeekOrigin.End);
            }

            content.CopyTo(output);
        });
        if (Task.WaitAny(writing, signalled.Task) != 0)
        {
            throw new RefusedException(ExitCode.Interrupted, $"interrupted while writing to {path}");
        }

        if (writing.Exception?.InnerException is { } failure)
        {
            throw RefusedException.Usage($"{path} cannot be written: {failure.Message}");
        }
    }
}
