using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace ClusterRas.Fuzz;

/// <summary>Runs libFuzzer in this process, on the coverage that SharpFuzz's instrumentation records.</summary>
internal static unsafe partial class LibFuzzer
{
    private static Action<byte[]>? target;

    public static int Run(Action<byte[]> test, string[] args)
    {
        target = test;
        Trace.SharedMem = Counters();
        return Drive(args.Length, args, &TestOne);
    }

    // An exception aborts the process, and libFuzzer then saves the input.
    [UnmanagedCallersOnly]
    private static int TestOne(byte* data, nuint length)
    {
        try
        {
            Trace.PrevLocation = 0;
            target!(new ReadOnlySpan<byte>(data, (int)length).ToArray());
        }
        catch (Exception error)
        {
            System.Console.Error.WriteLine(error);
            Abort();
        }

        return 0;
    }

    [LibraryImport("driver", EntryPoint = "fuzz_counters")]
    private static partial byte* Counters();

    [LibraryImport("driver", EntryPoint = "fuzz_drive", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Drive(int count, string[] args, delegate* unmanaged<byte*, nuint, int> test);

    [LibraryImport("libc", EntryPoint = "abort")]
    private static partial void Abort();
}
