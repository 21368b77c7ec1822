namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>How much memory and disk a server gives to the logs of panicked kernels, in bytes.</summary>
/// <param name="AvailableMemory">What the process may use. In a cgroup, the runtime reports three quarters of the limit.</param>
internal sealed record PanicLogBudget(long AvailableMemory)
{
    public static PanicLogBudget OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The whole spool. A log of the usual size takes 36 KiB.</summary>
    public long Spool { get; init; } = 1L << 30;

    /// <summary>Free space that the spool leaves to the ledger, the archive and the attachments.</summary>
    public long DiskReserve { get; init; } = 256 << 20;

    /// <summary>The part of the spool that waits for a slow, hung or full disk.</summary>
    public long Unwritten => Math.Min(AvailableMemory / 6, 512 << 20);

    /// <summary>A larger spool is written back at once, because dirty pages count against a cgroup's limit.</summary>
    public long PageCache => AvailableMemory / 16;

    /// <summary>The receive buffers of all rails, which also count against it. The maximum holds the stack traces of 10,000 logs.</summary>
    public (int Tails, int Heads) SocketBuffers(int rails)
    {
        var share = AvailableMemory / 4 / rails;
        var heads = Math.Min(share / 2, 96 << 20);
        return ((int)Math.Min(share - heads, 288 << 20), (int)heads);
    }
}
