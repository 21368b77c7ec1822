using ClusterRas.Files;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>Writes a result to a file, whole or not at all.</summary>
internal static class OutputFile
{
    /// <summary>Writes; an existing file is kept unless the operator said otherwise.</summary>
    /// <remarks>A link stays, and the file that it leads to is replaced and keeps its mode. A device or pipe is written to.</remarks>
    /// <exception cref="RefusedException">It is there, or cannot be written.</exception>
    public static void Write(string path, string text, bool mayReplace) =>
        Write(path, System.Text.Encoding.UTF8.GetBytes(text), mayReplace);

    /// <summary>The same for binary content.</summary>
    /// <param name="isPrivate">The file gets mode 0600, even if it replaces one that others could read.</param>
    public static void Write(string path, byte[] content, bool mayReplace, bool isPrivate = false)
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

        if (OutputStream.IsAt(path))
        {
            OutputStream.Write(path, new MemoryStream(content), mayReplace);
            return;
        }

        try
        {
            var named = new FileInfo(path);
            var target = named.LinkTarget is null ? path : named.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
            var isThere = File.Exists(path);
            if (isThere && !mayReplace)
            {
                throw RefusedException.Usage(
                    $"{path} already exists.\n  choose another path, or overwrite it with --force"
                );
            }

            using var file = new AtomicFile(target, content, isThere || isPrivate ? AtomicFile.OwnerOnly : null);
            if (isThere && !isPrivate && !OperatingSystem.IsWindows())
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
}
