using System.ComponentModel;
using System.Runtime.InteropServices;

namespace ClusterRas.Harness.Core;

/// <summary>System calls that .NET does not expose.</summary>
public static partial class Posix
{
    public const int HangUp = 1;
    public const int Kill = 9;
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Freeze = 19;
    public const int StateField = 3;
    public const int StartTimeField = 22;
    private const uint OwnerOnly = 0b110_000_000;

    public static void MakeFifo(string path)
    {
        if (MkFifo(path, OwnerOnly) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError(), $"cannot make the pipe {path}");
        }
    }

    /// <summary>A process that has exited is not an error.</summary>
    public static void Signal(int process, int signal) => _ = Send(process, signal);

    /// <summary>A field of /proc/PID/stat after the name, by its number in proc_pid_stat(5).</summary>
    public static string Stat(int process, int field)
    {
        // The name in brackets, field 2, may hold blanks.
        var stat = File.ReadAllText($"/proc/{process}/stat");
        return stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[field - 3];
    }

    [LibraryImport("libc", EntryPoint = "mkfifo", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int MkFifo(string path, uint mode);

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Send(int process, int signal);
}
