using ClusterRas.Fabric;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Sentry.Settings;
using Values = System.Collections.Generic.IReadOnlyDictionary<ClusterRas.Sentry.Settings.DriverFile, string>;

namespace ClusterRas.Node.Sources;

/// <summary>Judges whether the drivers would get a panic to a peer.</summary>
/// <param name="isLinked">Whether the kernel reaches a peer's eid; null: not known.</param>
internal sealed class PanicPaths(Topology topology, Values wanted, Values actual, Func<string, bool?> isLinked)
{
    private bool UsesUrma => actual[DriverFile.Urma] != "off";

    private bool HasUvb => actual[DriverFile.Uvb] != "off" && actual[DriverFile.ServerCna].Length > 0;

    /// <summary>A problem for each DIE with links that are known not to work.</summary>
    public IEnumerable<string> MissingLinks()
    {
        var next =
            actual[DriverFile.Heartbeat] == "on"
                ? "check those nodes' drivers and cables. The driver tries again every minute"
                : "the driver tries again only after you set --heartbeat=on with rasctl set sentry_urma_comm";
        foreach (var (die, eids) in Lists(wanted).Index().Where(one => UsesUrma && IsBuilt(one.Item)))
        {
            if (eids[1..].Where(eid => isLinked(eid) == false).Select(NameOf).ToList() is { Count: > 0 } peers)
            {
                yield return $"the kernel has no link on DIE {die} to {string.Join(", ", peers)}; {next}";
            }
        }
    }

    /// <summary>As with our own module, a DIE is as good as its best peer.</summary>
    public ArmingResult Judge(bool runsPanicNotifiers)
    {
        if (wanted[DriverFile.Panic] != "on")
        {
            return new(PanicReportingState.Disabled, "");
        }

        if (
            actual[DriverFile.Panic] != "on"
            || !runsPanicNotifiers
            || DriverPlan.WhySilent(actual, DriverFile.PanicTimeout) is not null
        )
        {
            return new(PanicReportingState.Failed, "");
        }

        var dies = Lists(wanted).Index().Where(one => UsesUrma && one.Item.Length > 1).ToList();
        var dead = dies.FindAll(one => !IsBuilt(one.Item) || one.Item[1..].All(eid => isLinked(eid) == false));
        if (dead.Count > 0)
        {
            var state =
                dead.Count == dies.Count && !HasUvb ? PanicReportingState.NoPeers : PanicReportingState.Degraded;
            return new(state, $"no peer is linked on DIE {string.Join(" or ", dead.Select(one => one.Index))}");
        }

        if (wanted.TryGetValue(DriverFile.ServerCna, out var cnas) && cnas != actual[DriverFile.ServerCna])
        {
            return new(PanicReportingState.Degraded, "the UVB peers are not set");
        }

        // The drivers cannot test UVB, and test URMA only with the heartbeat.
        var isVerified = dies.Count > 0 && dies.TrueForAll(one => one.Item[1..].Any(eid => isLinked(eid) == true));
        return new(isVerified ? PanicReportingState.Armed : PanicReportingState.Unverified, "");
    }

    /// <summary>For each DIE, this node's eid and then its peers'.</summary>
    private static IEnumerable<string[]> Lists(Values values) =>
        values
            .GetValueOrDefault(DriverFile.ClientInfo, "")
            .Split(' ')[0]
            .Split(';', StringSplitOptions.RemoveEmptyEntries)
            .Select(list => list.Split(','));

    private bool IsBuilt(string[] eids) => Lists(actual).Any(built => built[0] == eids[0]);

    private string NameOf(string eid) =>
        topology.Nodes.FirstOrDefault(node => node.Dies.Any(die => $"{die.Eid}" == eid))?.Name.ToString() ?? eid;
}
