using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Evidence.Consoles;

/// <summary>What identifies a log file across renames, and its size. The layout is Linux's struct statx.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly partial struct LogFile
{
    private const int CurrentDirectory = -100;
    private const int EmptyPath = 0x1000;
    private const uint TypeInodeAndSize = 0x301;
    private const int NonBlockingCloseOnExec = 0x80800;
    private const int NotFound = 2;

    [FieldOffset(28)]
    public readonly ushort Mode;

    [FieldOffset(32)]
    public readonly ulong Inode;

    [FieldOffset(40)]
    public readonly long Size;

    /// <summary>Null: there is no such file.</summary>
    public static LogFile? At(string path) =>
        Statx(CurrentDirectory, path, 0, TypeInodeAndSize, out var file) != 0
            ? (Marshal.GetLastPInvokeError() == NotFound ? null : throw Failure(path))
        : file.Mode >> 12 == 8 ? file
        : throw new IOException($"{path}: not a regular file");

    /// <summary>Opens without the lock that File.OpenHandle takes, which on NFS conflicts with conmand's.</summary>
    public static SafeFileHandle Open(string path, out LogFile file)
    {
        var descriptor = Open(path, NonBlockingCloseOnExec);
        var handle = descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw Failure(path);
        if (Statx(descriptor, "", EmptyPath, TypeInodeAndSize, out file) == 0)
        {
            return handle;
        }

        using (handle)
        {
            throw Failure(path);
        }
    }

    private static IOException Failure(string path) => new($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out LogFile file);
}
