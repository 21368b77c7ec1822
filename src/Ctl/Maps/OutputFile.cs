using ClusterRas.Files;

namespace ClusterRas.Ctl.Maps;

/// <summary>Writes a result to a file, whole or not at all.</summary>
internal static class OutputFile
{
    /// <summary>Writes; an existing file is kept unless the operator said otherwise.</summary>
    /// <remarks>
    /// A link stays, and the file that it leads to is replaced with its access rights as they are. A device is written to: it
    /// has no content to keep, and a file in its place would be missed by everybody else.
    /// </remarks>
    /// <exception cref="RefusedException">It is there, or cannot be written.</exception>
    public static void Write(string path, string text, bool mayReplace) =>
        Write(path, System.Text.Encoding.UTF8.GetBytes(text), mayReplace);

    /// <summary>The same for binary content.</summary>
    public static void Write(string path, byte[] content, bool mayReplace)
    {
        if (path.Length == 0)
        {
            throw RefusedException.Usage("the output path is empty.");
        }

        if (Directory.Exists(path))
        {
            throw RefusedException.Usage($"{path} is a directory.\n  give a file name");
        }

        if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder && !Directory.Exists(folder))
        {
            throw RefusedException.Usage($"{path} cannot be written: there is no directory {folder}");
        }

        try
        {
            var named = new FileInfo(path);
            var target = named.LinkTarget is null ? path : named.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
            if (IsDevice(path) || IsDevice(target))
            {
                using var device = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                device.Write(content);
                return;
            }

            var isThere = File.Exists(path);
            if (isThere && !mayReplace)
            {
                throw RefusedException.Usage(
                    $"{path} already exists.\n  choose another path, or overwrite it with --force"
                );
            }

            using var file = new AtomicFile(target, content, isThere ? AtomicFile.OwnerOnly : null);
            if (isThere && !OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file.DraftPath, File.GetUnixFileMode(target));
            }

            file.Commit(overwrite: mayReplace);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw RefusedException.Usage($"{path} cannot be written: {failure.Message}\n  nothing was changed");
        }
    }

    public static bool IsDevice(string path) =>
        Path.GetFullPath(path) is var full
        && full.StartsWith("/dev/", StringComparison.Ordinal)
        && !full.StartsWith("/dev/shm/", StringComparison.Ordinal)
        && File.Exists(full);
}
