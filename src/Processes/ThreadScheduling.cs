using System.Runtime.InteropServices;

namespace ClusterRas.Processes;

/// <summary>Sets the priority of single threads, which <see cref="Thread.Priority"/> does not do on Linux.</summary>
public static partial class ThreadScheduling
{
    private const int NormalPolicy = 0;
    private const int ResetOnFork = 0x40000000;

    // About nine times the weight of another thread.
    private const int NiceChange = -10;

    /// <summary>Gives the calling thread a larger share of a busy processor. Without CAP_SYS_NICE, its share stays as it is.</summary>
    /// <remarks>Threads and processes that it starts do not inherit this. Another scheduling policy is the administrator's, and stays.</remarks>
    public static void PreferCurrent()
    {
        if (
            (sched_getscheduler(0) & ~ResetOnFork) == NormalPolicy
            && sched_setscheduler(0, NormalPolicy | ResetOnFork, 0) == 0
        )
        {
            _ = nice(NiceChange);
        }
    }

    [LibraryImport("libc")]
    private static partial int sched_getscheduler(int thread);

    [LibraryImport("libc")]
    private static partial int sched_setscheduler(int thread, int policy, in int priority);

    [LibraryImport("libc")]
    private static partial int nice(int change);
}
