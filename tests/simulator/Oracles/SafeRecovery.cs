using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R1 and R3: a cluster is recovered only where no majority of its voters is left, in a term that is beyond all that the lost ones
/// may have seen.</summary>
internal sealed class SafeRecovery : IOracle
{
    private const long TermsApart = 1_000_000;

    public string Name => "R";

    public Topic Sees => Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Persist { Write.Append.Count: > 0 } }
            ? Appended(sighting.Node, chronicle)
            : null;

    private static string? Appended(NodeId node, Chronicle chronicle) =>
        chronicle
            .Groups.Fresh.Where(entry => entry.Payload is EntryPayload.Recovered)
            .Select(entry => Judge(node, entry, chronicle))
            .FirstOrDefault(reason => reason is not null);

    private static string? Judge(NodeId node, Entry recovery, Chronicle chronicle)
    {
        var view = chronicle.Groups.ViewOf(node);
        var before = view.TakeWhile(group => group.Entry != recovery).LastOrDefault().Voters;
        var left = before.Where(voter => IsThere(voter, chronicle)).Select(voter => voter.Node).ToArray();
        if (left.Length > before.Count / 2)
        {
            return $"R1: {node} recovers the cluster, and {string.Join(' ', left)} of its {before.Count} voters are there";
        }

        var seen = chronicle
            .Shape.Topology.Nodes.Where(other => chronicle.Running(other.Id) is not null)
            .Max(other => chronicle.Disk(other.Id)?.HardState.Term.Value ?? 0);
        return recovery.Term.Value > seen + TermsApart
            ? null
            : $"R3: {node} recovers the cluster in term {recovery.Term}, and a survivor has seen term {seen}";
    }

    private static bool IsThere(Voter voter, Chronicle chronicle) =>
        chronicle.Running(voter.Node) is not null && chronicle.Disk(voter.Node)?.Disk == voter.Disk;
}
