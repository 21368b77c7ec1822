using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The plan for recovering from a lost majority, computed from the survivors' states (R1).</summary>
/// <param name="Epoch">The number of this recovery.</param>
/// <param name="Chosen">The survivor with the newest log. It becomes the only voter, and the others follow it.</param>
/// <param name="Lost">The voters whose disks are declared lost.</param>
/// <param name="Confirmation">A token that names the cluster and ties an order to the state that the dry run showed.</param>
public sealed record RecoveryPlan(long Epoch, SurvivorState Chosen, EquatableArray<Voter> Lost, string Confirmation)
{
    /// <summary>The most recoveries that a log may hold. Every hello lists them all, and the codec refuses a longer list.</summary>
    public const int EpochMax = 64;

    private const int ConfirmationDigits = 12;

    /// <summary>Computes the plan, or lists every problem that prevents one.</summary>
    /// <param name="lost">The nodes that the operator declares permanently gone.</param>
    /// <param name="former">The names of the nodes that have left the topology.</param>
    /// <returns>Either a plan or at least one problem.</returns>
    public static (RecoveryPlan? Plan, EquatableArray<string> Problems) Draw(
        Topology topology,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<NodeId> lost,
        EquatableArray<FormerNode> former = default
    )
    {
        var problems = new List<string>();
        var newest = survivors
            .Where(state => !state.Cluster.IsNone && !state.IsRetired)
            .OrderByDescending(state => state.Epoch)
            .ThenByDescending(state => state.LastTerm)
            .ThenByDescending(state => state.LastIndex)
            .ThenByDescending(state => state.Voters.Contains(new Voter(state.Node, state.Disk)))
            .ThenBy(state => state.Node)
            .FirstOrDefault();
        FindMistakes(Name, newest, survivors, lost, problems);
        if (newest is null)
        {
            problems.Add("every survivor's ledger is empty; restore a backup: rasctl ledger restore FILE");
            return (null, new([.. problems]));
        }

        var voters = newest.Voters.Where(voter => survivors.Any(state => Holds(state, voter))).ToArray();
        FindUnnamed(topology, Name, newest, survivors, lost, problems);
        if (voters.Length > newest.Voters.Count / 2)
        {
            problems.Add(
                $"no recovery is needed, because a majority survives ({Names(Name, voters)} of {newest.Voters.Count} voters): "
                    + "these nodes elect a master once they can reach each other"
            );
        }

        // A recovery that a node has only heard of is kept in memory and passed on in hellos. It is forgotten only if all survivors are
        // stopped at the same time.
        foreach (var state in survivors.Where(state => state.EpochHeard > newest.Epoch))
        {
            problems.Add(
                $"{Name(state.Node)} knows of recovery {state.EpochHeard}, which is in no survivor's log: start the node that performed it. "
                    + "If that node is gone too, list it as lost and stop rasd on all survivors before starting any of them again"
            );
        }

        if (newest.Epoch >= EpochMax)
        {
            problems.Add($"this cluster has reached the limit of {EpochMax} recoveries: create a new cluster");
        }

        if (problems.Count > 0)
        {
            return (null, new([.. problems]));
        }

        EquatableArray<Voter> gone = new([.. newest.Voters.Except(voters)]);
        var epoch = newest.Epoch + 1;
        return (new RecoveryPlan(epoch, newest, gone, Confirm(topology, epoch, newest, survivors, gone)), []);

        string Name(NodeId node) => FormerNode.NameOf(node, topology, former);
    }

    private static void FindMistakes(
        Func<NodeId, string> nameOf,
        SurvivorState? newest,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<NodeId> lost,
        List<string> problems
    )
    {
        var named = survivors.Select(state => state.Node).ToHashSet();
        foreach (var twice in survivors.GroupBy(state => state.Node).Where(group => group.Count() > 1))
        {
            problems.Add($"{nameOf(twice.Key)} is named twice among the survivors");
        }

        foreach (var node in lost.Where(named.Contains).Distinct())
        {
            problems.Add($"{nameOf(node)} is listed as lost but still responds: remove it from --lost, or fence it");
        }

        var clusters = survivors.Select(state => state.Cluster).Where(cluster => !cluster.IsNone).Distinct().ToArray();
        if (clusters.Length > 1)
        {
            problems.Add($"the survivors belong to different clusters: {string.Join(", ", clusters)}");
        }

        foreach (var state in survivors)
        {
            var name = nameOf(state.Node);
            if (state.IsRetired)
            {
                problems.Add(
                    $"the disk of {name} was declared lost: stop rasd there and empty its data directory first"
                );
            }

            // A live master normally rules out a recovery. The exception is the leader of two voters that has lost the other one:
            // non-voters still hear it, although it cannot commit. If it is the chosen survivor, its own state decides, and it rechecks
            // that when it executes the order.
            if (state.Master is { } master && (newest?.Node != master || newest.Master is not null))
            {
                problems.Add($"{name} still sees {nameOf(master)} as master: check rasctl status before recovering");
            }

            foreach (var node in state.Hears)
            {
                if (lost.Contains(node) && !named.Contains(node))
                {
                    problems.Add($"{name} is still connected to {nameOf(node)}: remove it from --lost, or fence it");
                }
                else if (!lost.Contains(node) && !named.Contains(node))
                {
                    problems.Add(
                        $"{name} is connected to {nameOf(node)}, which may have the newest log: list it as a survivor"
                    );
                }
            }
        }
    }

    /// <summary>Requires every node of the topology and every voter to be listed as a survivor or as lost.</summary>
    /// <remarks>The group may have changed without any survivor knowing, so even an apparent non-voter may hold the latest committed
    /// entries.</remarks>
    private static void FindUnnamed(
        Topology topology,
        Func<NodeId, string> nameOf,
        SurvivorState newest,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<NodeId> lost,
        List<string> problems
    )
    {
        var voters = newest.Voters.Select(voter => voter.Node).ToArray();
        var named = survivors.Select(state => state.Node).Concat(lost);
        foreach (var node in topology.Nodes.Select(node => node.Id).Concat(voters).Except(named))
        {
            var (why, how) = topology.FindNode(node) switch
            {
                null => (
                    "was removed from the topology but is still a voter",
                    ", using a topology file that includes it"
                ),
                _ when voters.Contains(node) => ("is a voter", ""),
                _ => ("may have entries that no survivor has", ""),
            };
            problems.Add($"{nameOf(node)} {why}: list it as a survivor or as lost{how}");
        }
    }

    private static bool Holds(SurvivorState state, Voter voter) =>
        state.Node == voter.Node && state.Disk == voter.Disk && !state.IsRetired;

    /// <summary>Hashes the inputs of the plan, so that the token becomes invalid if any survivor's log changes. Current terms are left out,
    /// because failed elections may raise them meanwhile.</summary>
    private static string Confirm(
        Topology topology,
        long epoch,
        SurvivorState newest,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<Voter> lost
    )
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{newest.Cluster.Value:x32} {epoch} {newest.Node.Value}\n");
        foreach (var voter in lost.OrderBy(voter => voter.Node))
        {
            text.Append(CultureInfo.InvariantCulture, $"lost {voter.Node.Value} {voter.Disk.Value:x32}\n");
        }

        foreach (var state in survivors.OrderBy(state => state.Node))
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"{state.Node.Value} {state.Disk.Value:x32} {state.Epoch} {state.LastTerm} {state.LastIndex}\n"
            );
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
        return $"{topology.Cluster}-{hash[..ConfirmationDigits]}";
    }

    private static string Names(Func<NodeId, string> nameOf, IEnumerable<Voter> voters) =>
        string.Join(", ", voters.Select(voter => nameOf(voter.Node)));
}
