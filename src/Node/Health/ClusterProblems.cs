using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Problems that follow from the ledger, or from comparing the nodes.</summary>
internal static class ClusterProblems
{
    /// <summary>Nodes whose cluster keys do not fit those of most nodes. The steps of a rotation fit each other.</summary>
    /// <param name="idsOf">See <see cref="Message.Heartbeat.KeyIds"/>; null: not known.</param>
    public static IEnumerable<HealthProblem> Keys(NodeStatus status, Func<NodeId, ulong?> idsOf)
    {
        var nodes = (
            from node in status.Reachable()
            let ids = idsOf(node.Id)
            where ids is not null
            select (node.Name, Ids: ids.GetValueOrDefault())
        ).ToList();
        var keyed = nodes.FindAll(node => node.Ids != 0);
        if (keyed.Count == 0)
        {
            yield break;
        }

        var usual = MostCommon(keyed.Select(node => node.Ids));
        var fix =
            $"copy the cluster key file of {keyed.Find(node => node.Ids == usual).Name} to that node, and restart its rasd";
        foreach (var (name, ids) in nodes.Where(node => node.Ids != usual))
        {
            var others = keyed.FindAll(other => !Accepts(other.Ids, ids) || !Accepts(ids, other.Ids));
            if (others.Count > 0)
            {
                var message =
                    ids == 0
                        ? $"{name} has no cluster key, so it cannot receive the reports of kernels"
                        : $"{name} has another cluster key than {string.Join(", ", others.Select(other => other.Name))}, so they reject each other's panic reports";
                yield return HealthProblem.Warning("cluster_key", name, message, fix) with
                {
                    LosesPanics = ids != 0 && keyed.TrueForAll(other => other.Name == name || !Accepts(other.Ids, ids)),
                };
            }
        }

        static bool Accepts(ulong witness, ulong sender) =>
            (uint)witness == (uint)sender || witness >> 32 == (uint)sender;
    }

    /// <summary>Emptied servers have bootstrapped by themselves, and have then met an agent of the cluster that they replace.</summary>
    public static IEnumerable<HealthProblem> LostLedger(NodeStatus status) =>
        status.State.LostHistory.Unconfirmed is { } noticed
            ?
            [
                HealthProblem.Critical(
                    "ledger_lost",
                    null,
                    $"the servers started empty, but {noticed.Why}; its incidents and quarantines are missing, and no node is released from a scheduler",
                    "restore a backup: rasctl ledger restore FILE; without one, give them up: rasctl cluster init --start-empty"
                ),
            ]
            : [];

    /// <summary>Every node is up, yet too few of them vote: after a drain, or before a returned node votes again.</summary>
    public static IEnumerable<HealthProblem> SpareVoter(NodeStatus status)
    {
        var topology = status.TopologyStatus.Topology;
        if (
            status is { Store: null, Master: not null, Voters.Count: 1 or 2 }
            && topology.ControlGroup.Length >= 3
            && status.Reachable().Count() == topology.Nodes.Length
            && ClusterViewBuilder.Quorum(status).CanLose == 0
        )
        {
            yield return HealthProblem.Warning(
                "no_spare_voter",
                null,
                $"only {status.Voters.Count} of {topology.Nodes.Length} nodes vote, so quorum is lost if a voter fails",
                "end any drain (rasctl drain NODE --off); a node that has just returned votes again by itself; if the others are diskless or set not to vote, give three nodes a disk or list fewer control nodes"
            );
        }
    }

    private static T? MostCommon<T>(IEnumerable<T> values)
        where T : notnull =>
        values.CountBy(value => value).OrderByDescending(count => count.Value).FirstOrDefault().Key;
}
