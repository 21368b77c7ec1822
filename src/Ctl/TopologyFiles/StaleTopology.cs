using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>Why a topology file may undo changes that its author has not seen.</summary>
/// <remarks>
/// The verdict holds for one active topology. The request names that one as its parent, and the master refuses it if it has another.
/// </remarks>
/// <param name="Since">The file lacks the changes after this version, as far as is known.</param>
/// <param name="Earlier">That version, if the file's content shows it.</param>
internal sealed record StaleTopology(string Reason, ulong Since, Topology? Earlier)
{
    /// <returns>Null if nothing shows that the file is outdated.</returns>
    public static StaleTopology? Check(string path, Topology file, LiveTopology live)
    {
        var bases = TopologyBase.Read(path).Digests;
        if (file.Digest == live.Topology.Digest || bases.Contains(live.Topology.Digest.ToString()))
        {
            return null;
        }

        if (bases.Length > 0)
        {
            var known = bases.LastOrDefault(live.EarlierDigests.Contains);
            var origin = known is null ? $"topology {bases[0][..12]}" : $"version {live.VersionOf(known)}";
            return new(
                $"{path} was made from {origin}, but version {live.Version} is active, so it would undo a later change",
                known is null ? 0 : live.VersionOf(known),
                known is null ? null : EarlierTopologies.Find(live.Topology, file, [known]).FirstOrDefault()
            );
        }

        if (live.Version == 0)
        {
            return null;
        }

        var found = EarlierTopologies.Find(live.Topology, file, live.EarlierDigests);
        if (found.MinBy(topology => live.VersionOf(topology.Digest.ToString())) is { } earlier)
        {
            var version = live.VersionOf(earlier.Digest.ToString());
            return new($"{path} would undo every change since version {version}", version, earlier);
        }

        // The content proves nothing if the author edited a setting that has changed since. Never lose a member to that.
        var removed = string.Join(
            ", ",
            live.Topology.Nodes.Select(node => node.Name).Where(name => file.FindNode(name) is null)
        );
        return removed.Length > 0
            ? new(
                $"{path} would remove {removed}, and is not known to be made from the active version {live.Version}",
                0,
                null
            )
            : null;
    }

    /// <summary>Indented lines that say who changed what since.</summary>
    public async Task<string> DescribeChangesAsync(LiveTopology live, ReachedNode asked, CancellationToken stop)
    {
        var audit = await asked.ReadAsync(
            asked.Cluster.ListActsAsync,
            new ListActsRequest(),
            ReachedNode.CheckCluster,
            stop
        );
        var entries = audit.Acts.Where(entry => entry.Kind == ActKind.Map && entry.MapVersion > Since).ToList();
        var lines = entries.OrderBy(entry => entry.MapVersion).Select(Describe).ToList();
        if ((ulong)entries.Count < live.Version - Since)
        {
            lines.Insert(0, "for older changes, see rasctl audit");
        }

        if (Earlier is not null)
        {
            lines.Add($"changed since version {Since}: {string.Join("; ", Changes(Earlier, live.Topology))}");
        }

        return string.Concat(lines.Select(line => $"\n  {Printable.Of(line)}"));
    }

    private static string Describe(Act entry)
    {
        var by = entry.By.Length > 0 ? entry.By : "an unnamed operator";
        var why = entry.Why.Length > 0 ? $": {entry.Why}" : "";
        return $"version {entry.MapVersion} was applied by {by}{why}";
    }

    private static IEnumerable<string> Changes(Topology before, Topology after)
    {
        var diff = TopologyDiff.Between(before, after);
        return diff.Cluster.Select(Change).Concat(diff.Nodes.Keys.Select(Node));

        string Node(string name) =>
            (before.FindNode(name), after.FindNode(name)) switch
            {
                (null, _) => $"{name} added",
                (_, null) => $"{name} removed",
                _ => $"{name} {string.Join(", ", diff.Nodes[name].Select(Change))}",
            };

        static string Change(TopologyChange change) =>
            $"{change.What} from {change.Before ?? "unset"} to {change.After ?? "unset"}";
    }
}
