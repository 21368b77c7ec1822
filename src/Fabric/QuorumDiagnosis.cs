namespace ClusterRas.Fabric;

/// <summary>One voter as another node sees it.</summary>
/// <param name="DataReplaced">It runs with another data directory than the one that holds its vote.</param>
public readonly record struct VoterCondition(string Name, bool Reachable, bool DataReplaced);

/// <summary>Why a cluster cannot commit, and what to do. Shared by rasctl and the console.</summary>
public sealed record QuorumDiagnosis(string Cause, string Fix)
{
    internal static QuorumDiagnosis? Of(HealthFacts facts)
    {
        var (node, hasMaster, voters, bootstrapWait) = (facts.Node, facts.HasMaster, facts.Voters, facts.BootstrapWait);
        if (!hasMaster && !string.IsNullOrEmpty(bootstrapWait))
        {
            return new(
                $"the cluster has not bootstrapped: {bootstrapWait}",
                "start rasd on the missing nodes; only if this cluster has never run, it can start without a broken one: rasctl cluster init --without NODE"
            );
        }

        if (voters.Count > 0 && voters.Count(CanVote) <= voters.Count / 2)
        {
            return WithoutQuorum(facts);
        }

        // This node does not know of changes to the voters that were made while it was down.
        var down = string.Join(
            ", ",
            facts
                .Members.Where(member => member.Reachability is Reachability.AgentDown or Reachability.Unreachable)
                .Select(member => member.Name)
        );
        if (!hasMaster && voters.Count > 0 && down.Length > 0)
        {
            return new(
                $"{node} reaches a majority of the voters that it knows, but no election has succeeded; the newest ledger may be on {down}",
                $"start rasd on {down}, beginning with the servers that were stopped last; if that does not help, check each voter's rasd log"
            );
        }

        return hasMaster ? null
            : voters.Count == 0
                ? new(
                    $"{node} has not received the ledger from a master",
                    "check a node that still has its data: rasctl status --node NAME"
                )
            : new(
                $"{node} reaches a majority of the voters, but no election has succeeded",
                "if this lasts more than a few seconds, check each voter for a full disk, a restored data directory or broken links: "
                    + "rasctl status --links --node NAME, and its rasd log"
            );
    }

    /// <summary>A majority of the voters answers, but too few of them can write.</summary>
    internal static QuorumDiagnosis? OfStalledDisks(HealthFacts facts, IReadOnlyCollection<HealthProblem> found)
    {
        var available = facts.Voters.Where(CanVote).Select(voter => voter.Name).ToList();
        var stalled = available.FindAll(name => found.Any(one => one.Code == "storage_stalled" && one.Node == name));
        var (writing, majority) = (available.Count - stalled.Count, (facts.Voters.Count / 2) + 1);
        var names = string.Join(", ", stalled);
        return available.Count >= majority && writing < majority
            ? new(
                $"only {writing} of {facts.Voters.Count} voters can write, {majority} needed; storage is stalled on {names}",
                $"free space in the data directory on {names}, or repair the disk"
            )
            : null;
    }

    /// <summary>An empty start is advised only once every server has answered that it has no ledger.</summary>
    internal static QuorumDiagnosis? OfLedgerLoss(HealthFacts facts)
    {
        if (facts.LedgerLoss is not var (lost, unreachable))
        {
            return null;
        }

        var usesEtcd = facts.EtcdError is not null;
        var cause = $"the ledger was lost on {string.Join(", ", lost)}{(usesEtcd ? " and is not in etcd" : "")}";
        var missing = string.Join(", ", unreachable);
        return unreachable.Count > 0
            ? new(
                $"{cause}; waiting for {missing}, which may still have it",
                $"start rasd on {missing} or repair the network; only if that data is gone too, restore a backup: rasctl ledger restore FILE"
            )
            : new(
                $"{cause}, and no server has a copy; waiting for a restore or an order to start empty",
                (usesEtcd ? "check etcd_prefix; if it is right, " : "")
                    + "restore a backup: rasctl ledger restore FILE; without one, give up all incidents and quarantines: rasctl cluster init --start-empty"
            );
    }

    /// <summary>Diagnoses a node of a cluster on etcd; null if it has a master and can use etcd.</summary>
    public static QuorumDiagnosis? OfEtcd(string node, bool hasMaster, string? problem) =>
        !string.IsNullOrEmpty(problem)
            ? new(
                $"{node} cannot use etcd: {problem}",
                $"check etcd (etcdctl endpoint health, etcdctl alarm list) and the etcd options on {node}"
            )
        : hasMaster ? null
        : new(
            $"{node} is waiting for an election in etcd",
            "if this lasts more than a few seconds, check that all nodes have the same etcd options: rasctl status --node NAME"
        );

    private static bool CanVote(VoterCondition voter) => voter is { Reachable: true, DataReplaced: false };

    private static QuorumDiagnosis WithoutQuorum(HealthFacts facts)
    {
        var (node, voters) = (facts.Node, facts.Voters);
        var majority = (voters.Count / 2) + 1;
        var replaced = voters.Where(voter => voter.DataReplaced).Select(voter => voter.Name).ToList();
        var unreachable = string.Join(
            ", ",
            voters.Where(voter => voter is { Reachable: false, DataReplaced: false }).Select(voter => voter.Name)
        );
        return new(
            $"only {voters.Count(CanVote)} of {voters.Count} voters available, {majority} needed"
                + (unreachable.Length > 0 ? $"; {node} cannot reach {unreachable}" : "")
                + (
                    replaced.Count > 0
                        ? $"; {string.Join(", ", replaced)} cannot vote with a wiped or restored data directory"
                        : ""
                ),
            voters.Count - replaced.Count >= majority
                    ? $"start rasd on {unreachable} or repair the network; if the loss is permanent, see rasctl recover --help"
                : voters.Any(CanVote)
                    ? $"stop rasd on {string.Join(", ", replaced)}, then plan a recovery: rasctl recover --lost {string.Join(',', replaced)}"
                : unreachable.Length > 0 ? $"start rasd on {unreachable}; if its data is lost too, {FromOneCopy(facts)}"
                : FromOneCopy(facts)
        );
    }

    /// <summary>No voter has its own disk, and a recovery needs a survivor. Only the operator knows which copy is the newest.</summary>
    private static string FromOneCopy(HealthFacts facts)
    {
        var node = facts.Node;
        if (facts.IsLedgerEmpty)
        {
            return $"ask a node that has data, because {node} has none: rasctl health --node NAME; if all are empty, restore a backup: rasctl ledger restore FILE";
        }

        var names = facts.Members.Select(member => member.Name).Union(facts.Voters.Select(voter => voter.Name));
        var others = names.Except([node]).Order(StringComparer.Ordinal).ToList();
        return others.Count == 0
            ? $"plan a recovery from the restored data: rasctl recover --lost {node}"
            : "keep rasd running only on the node with the newest data, such as a restored backup. "
                + $"If that is {node}, stop rasd on {string.Join(", ", others)}, then plan a recovery: rasctl recover --lost {string.Join(',', others)}";
    }
}
