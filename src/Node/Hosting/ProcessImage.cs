using System.Runtime.InteropServices;

namespace ClusterRas.Node;

/// <summary>Replaces this process with a program. The process id stays, so a service manager sees no exit.</summary>
internal static partial class ProcessImage
{
    /// <returns>Why it failed; it does not return otherwise.</returns>
    public static string Replace(string path, IEnumerable<string?> arguments)
    {
        _ = Exec(path, [.. arguments, null]);
        return Marshal.GetLastPInvokeErrorMessage();
    }

    /// <summary>Starts this program again, with the same command line.</summary>
    /// <returns>The exit code, if that fails.</returns>
    public static int Restart()
    {
        var reason = Replace(Environment.ProcessPath!, File.ReadAllText("/proc/self/cmdline").Split('\0')[..^1]);
        System.Console.Error.WriteLine($"rasd: cannot restart: {reason}; start it again to finish the restore");
        return 1;
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Exec(string path, string?[] arguments);
}
