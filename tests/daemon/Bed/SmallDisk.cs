namespace ClusterRas.Daemon.Tests;

/// <summary>A disk of a node's own, in memory: gone with its process, and seen through it only.</summary>
internal static class SmallDisk
{
    private static readonly Lazy<string?> Trial = new(Try);

    /// <summary>Null: such disks can be had here.</summary>
    public static string? WhyNot => Trial.Value;

    /// <summary>What goes around a daemon so that its data folder is one.</summary>
    /// <param name="options">Of the mount.</param>
    public static IReadOnlyList<string> Around(RealNode node, string options)
    {
        Directory.CreateDirectory(node.Data);
        var script = $"mount -t tmpfs -o {options} none \"$0\" && exec \"$@\"";
        return ["unshare", "-Urm", "sh", "-c", script, node.Data];
    }

    /// <summary>The same with the node's present files, on a disk that is full before the daemon starts.</summary>
    public static IReadOnlyList<string> FullAround(RealNode node, string options)
    {
        Directory.Move(node.Data, $"{node.Data}.before");
        var script = "cp -R \"$0.before/.\" \"$0\" && ! cat /dev/zero >\"$0/filling\" 2>/dev/null && exec \"$@\"";
        return [.. Around(node, options), "sh", "-c", script, node.Data];
    }

    public static void Fill(RealNode node)
    {
        using var file = new FileStream(Filling(node), FileMode.Create, FileAccess.Write, FileShare.None, 0);
        var page = new byte[4096];
        try
        {
            while (true)
            {
                file.Write(page);
            }
        }
        catch (IOException)
        {
            // Full.
        }
    }

    /// <summary>Never takes the last bytes, so that no write fails meanwhile.</summary>
    public static void FillUpTo(RealNode node, long freeBytes)
    {
        var free = new DriveInfo(Path.GetDirectoryName(Filling(node))!).AvailableFreeSpace;
        File.WriteAllBytes(Filling(node), new byte[free - freeBytes]);
    }

    public static void Free(RealNode node) => File.Delete(Filling(node));

    private static string Filling(RealNode node) => $"/proc/{node.ProcessId}/root{node.Data}/filling";

    private static string? Try()
    {
        try
        {
            var trial = Command
                .RunAsync(["unshare", "-Urm", "mount", "-t", "tmpfs", "none", "/mnt"])
                .GetAwaiter()
                .GetResult();
            return trial.ExitCode == 0 ? null : $"no mounts in a user namespace here: {trial.Error.Trim()}";
        }
        catch (System.ComponentModel.Win32Exception absent)
        {
            return $"unshare: {absent.Message}";
        }
    }
}
