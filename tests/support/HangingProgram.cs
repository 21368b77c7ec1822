using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Tests;

/// <summary>A program that is there and cannot begin, as on a disk that hangs: it prints 42 when it is let go on.</summary>
/// <remarks>Whoever opens a file on which there is a lease, also to execute it, waits in the kernel until the lease is given back (or
/// /proc/sys/fs/lease-break-time is over: 45 s).</remarks>
[SupportedOSPlatform("linux")]
public sealed partial class HangingProgram : IDisposable
{
    private const int SetSignal = 10;
    private const int SetLease = 1024;
    private const int GetLease = 1025;
    private const int NoLease = 2;
    private const int WholeLease = 1;

    // The one signal that a process ignores by itself; SIGIO, which the kernel would send, ends it.
    private const int Urgent = 23;

    private readonly TempFolder folder = new();
    private readonly SafeFileHandle file;

    public HangingProgram()
    {
        File.WriteAllText(Path, "#!/bin/sh\necho 42\n");
        File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        file = File.OpenHandle(Path);
        Control(file, SetSignal, Urgent).ShouldBe(0, new Win32Exception(Marshal.GetLastPInvokeError()).Message);

        // Whatever another test starts just now has all our files open, until it is executed.
        Until.True(() => Control(file, SetLease, WholeLease) == 0, "the lease");
    }

    public string Path => System.IO.Path.Combine(folder.Path, "hanging");

    /// <summary>Returns when somebody waits for its first byte.</summary>
    public void UntilItIsToBegin() => Until.True(() => Control(file, GetLease, 0) != WholeLease, "the program's start");

    public void GoOn() => Control(file, SetLease, NoLease).ShouldBe(0);

    public void Dispose()
    {
        file.Dispose();
        folder.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, int argument);
}
