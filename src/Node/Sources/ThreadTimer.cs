using System.Runtime.InteropServices;
using ClusterRas.Local.Sources;

namespace ClusterRas.Node.Sources;

/// <summary>A timer of the kernel that sends a signal to the thread that started it, again and again, and wakes no other.</summary>
/// <remarks>By the numbers of the calls, for x86-64 and aarch64: older C libraries have their names in a library apart.</remarks>
internal sealed unsafe class ThreadTimer : IDisposable
{
    private const int MonotonicClock = 1;
    private const int ToThread = 4; // SIGEV_THREAD_ID
    private static readonly (nint Create, nint SetTime, nint Delete) Calls =
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? (107, 110, 111) : (222, 223, 226);

    private readonly int number;

    private ThreadTimer(int number) => this.number = number;

    /// <summary>Starts one for the calling thread.</summary>
    /// <returns>Null: see <paramref name="errno"/>.</returns>
    public static ThreadTimer? Start(int signal, TimeSpan every, out int errno)
    {
        var notification = new SignalEvent
        {
            Signal = signal,
            Notify = ToThread,
            Thread = LibC.ThreadNumber(),
        };
        int number;
        if (LibC.syscall(Calls.Create, MonotonicClock, (nint)(&notification), (nint)(&number), 0) != 0)
        {
            errno = Marshal.GetLastPInvokeError();
            return null;
        }

        var timer = new ThreadTimer(number);
        timer.Set(every, every);
        errno = Errno.None;
        return timer;
    }

    /// <summary>Replaces the schedule.</summary>
    public void Set(TimeSpan first, TimeSpan every)
    {
        var times = stackalloc Time[] { TimeOf(every), TimeOf(first) };
        _ = LibC.syscall(Calls.SetTime, number, 0, (nint)times, 0);

        static Time TimeOf(TimeSpan span) =>
            new(span.Ticks / TimeSpan.TicksPerSecond, span.Ticks % TimeSpan.TicksPerSecond * 100);
    }

    /// <inheritdoc />
    public void Dispose() => _ = LibC.syscall(Calls.Delete, number, 0, 0, 0);

    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct SignalEvent
    {
        [FieldOffset(8)]
        public int Signal;

        [FieldOffset(12)]
        public int Notify;

        [FieldOffset(16)]
        public int Thread;
    }

    // struct timespec.
    private readonly record struct Time(long Seconds, long Nanoseconds);
}
