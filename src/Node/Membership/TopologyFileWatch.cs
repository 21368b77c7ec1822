using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Compares this server's topology file with the cluster's topology. Both can change after the start. Thread-safe.</summary>
internal sealed class TopologyFileWatch(NodeOptions options)
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(2);

    private volatile Topology file = options.Topology;

    public TopologyFileStatus StandingOf(NodeStatus status)
    {
        var digest = file.Digest;
        if (status.File is TopologyFileStatus.Removed or TopologyFileStatus.Leaving)
        {
            return status.File;
        }

        if (digest == status.TopologyStatus.Topology.Digest)
        {
            return TopologyFileStatus.InForce;
        }

        var isEarlier = status.State.TopologyRecord.Change?.Ancestors.Contains(digest.ToString()) == true;
        return isEarlier ? TopologyFileStatus.Outdated : TopologyFileStatus.Unknown;
    }

    /// <summary>A file that is invalid or cannot be read counts as unchanged: someone may be editing it.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(ReadEvery);
        byte[] last = [];
        while (await timer.WaitForNextTickAsync(stop))
        {
            if (await TryReadAsync(stop) is not { } bytes || bytes.SequenceEqual(last))
            {
                continue;
            }

            last = bytes;
            var reading = TopologyFile.Read(bytes, options.TopologyPath, new() { Limit = Limits.NodeCountMax });
            file = (reading as TopologyReading.Accepted)?.Topology ?? file;
        }
    }

    private async Task<byte[]?> TryReadAsync(CancellationToken stop)
    {
        try
        {
            // A pipe has no length, and reading it would wait for a writer.
            var info = new FileInfo(options.TopologyPath);
            var target = info.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? info;
            return target.Length > 0 ? await File.ReadAllBytesAsync(target.FullName, stop) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
