using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>Draws the disk of a cluster that had the same map, and is not this one.</summary>
internal static class ForeignLog
{
    private const int EntriesMax = 200;
    private const int TermsMax = 40;

    /// <remarks>Its other voters have disks that are nowhere here, so it stands in vain for ever.</remarks>
    public static DiskImage Draw(Prng chance, Topology topology)
    {
        var voters = topology.ControlGroup.Select(node => new Voter(node, new DiskId(chance.NextWide() | 1))).ToArray();
        var cluster = new ClusterId(chance.NextWide() | 1);
        var entries = new List<Entry>
        {
            new(new LogIndex(1), new Term(1), new EntryPayload.Bootstrapped(cluster, [.. voters])),
        };
        var term = new Term(1 + (long)chance.Below(TermsMax));
        for (var count = chance.Below(EntriesMax); count > 0; count--)
        {
            entries.Add(new Entry(entries[^1].Index.Next, term, new EntryPayload.NoOp()));
        }

        var image = new DiskImage(new DiskId(chance.NextWide() | 1));
        _ = image.Apply(
            DiskWrite.Nothing with
            {
                HardState = new HardState(cluster, term, null),
                Append = [.. entries],
            }
        );
        return image;
    }
}
