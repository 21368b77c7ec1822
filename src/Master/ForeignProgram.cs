using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace ClusterRas.Master;

/// <summary>How a program that is not ours is begun, ended and judged, whatever becomes of the disk that it lies on.</summary>
internal static class ForeignProgram
{
    /// <summary>Starts it with its arguments as they are; it has the process id that is seen here.</summary>
    /// <remarks>
    /// Until a program has begun, the runtime starts no other, sees none end and hears no signal. One on a disk that hangs would hold up all of
    /// that, so a shell is begun, which is in memory, and becomes it.
    /// </remarks>
    /// <param name="command">The program's full path, and its arguments.</param>
    public static ProcessStartInfo NewStart(ImmutableArray<string> command) =>
        new("/bin/sh", ["-c", "exec \"$0\" \"$@\"", .. command]) { UseShellExecute = false };

    /// <summary>An exit status in words; two say, by the custom of shells, that something could not be started.</summary>
    public static string Describe(int status) =>
        string.Create(CultureInfo.InvariantCulture, $"exit status {status}")
        + status switch
        {
            126 => ": the program, or one that it calls, cannot be executed",
            127 => ": the program, or one that it calls, was not found",
            _ => "",
        };

    /// <summary>Ends it and what it has started; no error where it has ended already.</summary>
    public static void Kill(Process process)
    {
        try
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
        catch (Exception error) when (error is InvalidOperationException or AggregateException or Win32Exception)
        {
            // It has ended by itself, or a child of it has.
        }
    }
}
