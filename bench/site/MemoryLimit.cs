namespace ClusterRas.SiteBench;

/// <summary>Simulates a cgroup's memory limit, without changing the machine's cgroups.</summary>
internal sealed record MemoryLimit(int MiB)
{
    private long Bytes => (long)MiB << 20;

    /// <summary>The runtime derives these two settings from a cgroup's limit. The heap gets three quarters of it.</summary>
    public Launch Apply(Launch launch) =>
        launch.With("DOTNET_GCTotalPhysicalMemory", $"{Bytes:X}").With("DOTNET_GCHeapHardLimit", $"{Bytes / 4 * 3:X}");

    /// <exception cref="FixtureFailedException">A cgroup might have killed the server.</exception>
    public void Check(double peakMiB)
    {
        if (peakMiB > MiB)
        {
            throw new FixtureFailedException($"a server used {peakMiB:0} MiB, and the limit is {MiB} MiB");
        }
    }
}
