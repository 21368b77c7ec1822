using System.Runtime.InteropServices;

namespace ClusterRas.Processes;

/// <summary>An auto-reset event for one waiting thread, directly on a futex.</summary>
/// <remarks>The runtime's events and monitors wake a thread while they hold a lock that it needs, so on a busy machine it spins.</remarks>
public sealed partial class Wakeup
{
    private const int Idle = 0;
    private const int Signalled = 1;
    private const int Waiting = 2;
    private const int FutexWaitPrivate = 128;
    private const int FutexWakePrivate = 129;

    private static readonly long FutexCall = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 202,
        Architecture.Arm64 or Architecture.RiscV64 or Architecture.LoongArch64 => 98,
        Architecture.Ppc64le => 221,
        Architecture.S390x => 238,
        var other => throw new PlatformNotSupportedException($"{other} is not supported."),
    };

    private readonly int[] state = GC.AllocateArray<int>(1, pinned: true);

    /// <summary>Ends the current or the next wait. From any thread.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref state[0], Signalled) == Waiting)
        {
            _ = Futex(FutexCall, ref state[0], FutexWakePrivate, 1, default);
        }
    }

    /// <summary>Waits for <see cref="Set"/> or the timeout. It may return early, so the caller checks its condition again.</summary>
    public void Wait(TimeSpan timeout)
    {
        if (Interlocked.CompareExchange(ref state[0], Waiting, Idle) == Idle && timeout > TimeSpan.Zero)
        {
            var (seconds, ticks) = Math.DivRem(timeout.Ticks, TimeSpan.TicksPerSecond);
            _ = Futex(
                FutexCall,
                ref state[0],
                FutexWaitPrivate,
                Waiting,
                [seconds, ticks * TimeSpan.NanosecondsPerTick]
            );
        }

        Interlocked.Exchange(ref state[0], Idle);
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial long Futex(
        long call,
        ref int address,
        long operation,
        long value,
        ReadOnlySpan<long> timeout
    );
}
