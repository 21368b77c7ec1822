namespace ClusterRas.Local;

/// <summary>What this process does so that a machine which has no more threads or descriptors for it still has its reporter (ADR 62).</summary>
public static class ProcessLimits
{
    private const int WorkersAtOnceMin = 4;
    private const int WorkersAtOnceMax = 8;
    private const int WorkersSpare = 4;
    private const int ConnectionsMax = 4096;

    /// <summary>Starts the pool's threads now, and the project file keeps them: the runtime ends a process whose pool is refused one.</summary>
    public static void StartWorkers()
    {
        ThreadPool.GetMinThreads(out var usual, out var ports);
        var atOnce = Math.Clamp(usual, WorkersAtOnceMin, WorkersAtOnceMax);
        var count = atOnce + WorkersSpare;
        if (!ThreadPool.SetMinThreads(count, ports))
        {
            // The environment says how many there are.
            return;
        }

        // Each holds its thread until all have one.
        using var all = new Barrier(count);
        Task.WaitAll([
            .. Enumerable.Range(0, count).Select(_ => Task.Run(() => all.SignalAndWait(TimeSpan.FromSeconds(1)))),
        ]);
        ThreadPool.SetMinThreads(atOnce, ports);

        // Only a maximum lowers how many the pool wants. It does not stay: threads that block must not stop all work.
        ThreadPool.GetMaxThreads(out var most, out var mostPorts);
        ThreadPool.SetMaxThreads(atOnce, mostPorts);
        ThreadPool.SetMaxThreads(most, mostPorts);
    }

    /// <summary>Connections of one listening address: two DIEs leave half of all descriptors to ledger, kernel, handlers and dialling.</summary>
    public static long ConnectionsPerAddress() => Math.Min(Local.Sources.LibC.DescriptorsMax() / 4, ConnectionsMax);
}
