using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, M6: a node that is added to the map again is not called silent before it has joined anew.</summary>
/// <remarks>It may be switched on days later, and would be fenced meanwhile.</remarks>
internal sealed class AwaitedReturns : IOracle
{
    // The newest committed map without each node, and the one after it that has it; null: none has yet.
    private readonly NodeTable<(LogIndex Left, Entry? Added)> away = new();

    // By whichever master: one goes by what it has appended.
    private readonly NodeTable<LogIndex> joinedAt = new();

    public string Name => "S9";

    public Topic Sees => Topic.Persist | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Decided { Effect: Effect.Committed } => NoteTopologies(chronicle),
            Sighting.Decided { Effect: Effect.Persist persist } => Judge(sighting.Node, persist.Write.Append),
            _ => null,
        };

    private string? NoteTopologies(Chronicle chronicle)
    {
        foreach (var entry in chronicle.Log.Fresh)
        {
            if (
                entry.Payload is EntryPayload.TopologyChanged change
                && chronicle.Topologies.Find(change.Version) == change
            )
            {
                foreach (var (node, known) in away.All)
                {
                    away[node] = (known.Left, known.Added ?? entry);
                }

                foreach (var former in change.Former)
                {
                    away[former.Node] = (entry.Index, null);
                }
            }
        }

        return null;
    }

    private string? Judge(NodeId node, EquatableArray<Entry> appended)
    {
        foreach (var entry in appended)
        {
            if (entry.Payload is EntryPayload.Joined joined)
            {
                joinedAt[joined.Node] = LogIndex.Max(joinedAt.GetValueOrDefault(joined.Node), entry.Index);
            }
            else if (
                entry.Payload is EntryPayload.Opened { Kind: EventKind.Silent, Victim: var victim }
                && away.GetValueOrDefault(victim) is (var left, { } added)
                && added.Index.CompareTo(entry.Index) < 0
                // A deposed master may never have had those maps.
                && added.Term.CompareTo(entry.Term) <= 0
                && joinedAt.GetValueOrDefault(victim).CompareTo(left) < 0
            )
            {
                return $"{node} writes that {victim} is silent, which has not joined since it left the map by entry {left}";
            }
        }

        return null;
    }
}
