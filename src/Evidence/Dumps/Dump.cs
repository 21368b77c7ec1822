namespace ClusterRas.Evidence.Dumps;

/// <summary>One crash's directory, as a scan found it.</summary>
/// <param name="Group">The subdirectory of the store that holds it; empty: none.</param>
/// <param name="Host">The host name or address in its name; empty: kdump wrote it to a local disk.</param>
/// <param name="StartedUnixMs">The oldest modification time in it, by the file server's clock.</param>
/// <param name="Core">The vmcore's path; null: none yet, or no longer.</param>
/// <param name="State">Incomplete, complete or failed. Only time shows that a dump has stalled.</param>
/// <param name="Log">The path of the crashed kernel's log; null: none.</param>
internal sealed record Dump(
    string Directory,
    string Group,
    string Host,
    long StartedUnixMs,
    string? Core,
    long Size,
    string State,
    string? Log
)
{
    public string Name => Path.GetFileName(Directory);

    /// <summary>When the vmcore was last written, by the file server's clock; null: there is none.</summary>
    public long? WrittenUnixMs { get; init; }
}

/// <summary>The result of reading a dump directory.</summary>
/// <param name="Problems">What could not be read. If there are any, a dump that is not listed may still exist.</param>
internal sealed record DumpScan(List<Dump> Dumps, List<string> Problems, long FreeBytes);
