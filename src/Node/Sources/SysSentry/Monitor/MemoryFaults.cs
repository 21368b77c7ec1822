using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using ClusterRas.Local.Sources;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Looks up the memid of each UB memory fault, signals the memory's users and raises the alarm.</summary>
internal sealed partial class MemoryFaults(SentryOptions options, Action<AlarmText> publish, ILogger log) : IDisposable
{
    private const int WaitingMax = 4096;
    private const int SigBus = 7;

    // In NUMA mode the kernel signals the users itself.
    private const int FileMode = 0;

    private readonly BlockingCollection<DeviceRecord.MemoryFault> waiting = new(WaitingMax);

    /// <summary>Never blocks.</summary>
    public void Add(DeviceRecord.MemoryFault fault)
    {
        if (!waiting.TryAdd(fault))
        {
            SentryLog.FaultUnhandled(
                log,
                fault.PhysicalAddress,
                $"no signal or alarm was sent, because {WaitingMax} faults are already queued"
            );
        }
    }

    public void Run(CancellationToken stop)
    {
        foreach (
            var fault in waiting
                .GetConsumingEnumerable(stop)
                .Where(fault => MemoryFaultTypes.OfRaw(fault.RawType) is not null)
        )
        {
            if (Obmm.Find(fault.PhysicalAddress, out var memId, out var offset) is { } error)
            {
                memId = AlarmText.NoMemId;
                SentryLog.FaultUnhandled(
                    log,
                    fault.PhysicalAddress,
                    $"no process was signalled, because the memid lookup failed: {error}"
                );
            }
            else if (options.ManagesDrivers && fault is { IsKilling: true, Mode: FileMode })
            {
                Signal(fault, memId, offset);
            }

            publish(AlarmText.OfEvent(fault, memId)!);
        }
    }

    public void Dispose() => waiting.Dispose();

    private void Signal(DeviceRecord.MemoryFault fault, ulong memId, ulong offset)
    {
        var denied = 0;
        try
        {
            foreach (
                var (process, address) in MemoryUsers.Find(
                    options.Under("proc"),
                    options.Under($"dev/obmm_shmdev{memId}"),
                    offset,
                    () => denied++
                )
            )
            {
                if (sigqueue(process, SigBus, address) == 0)
                {
                    SentryLog.Sigbus(log, process, memId, address);
                }
                else if (Marshal.GetLastPInvokeError() == Errno.NotPermitted)
                {
                    denied++;
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            SentryLog.FaultUnhandled(log, fault.PhysicalAddress, $"cannot list processes: {error.Message}");
        }

        if (denied > 0)
        {
            SentryLog.FaultUnhandled(
                log,
                fault.PhysicalAddress,
                $"cannot inspect or signal {denied} processes; rasd needs CAP_SYS_PTRACE and CAP_KILL"
            );
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sigqueue(int process, int signal, ulong value);
}
