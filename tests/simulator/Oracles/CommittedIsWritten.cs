using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S3: a node hands an entry to its disk before it calls it committed. A crash between the two would leave the commit index with
/// whatever stood at that place before. And a snapshot, before it is its ledger: else a crash leaves less than was shown. Nor does it hold, and vote by,
/// entries that it has dropped from its disk.</summary>
internal sealed class CommittedIsWritten : IOracle
{
    private readonly NodeTable<LogIndex> written = new();

    public string Name => "S3";

    public Topic Sees => Topic.Done;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started { State: var state }:
                written[sighting.Node] =
                    state.Entries.Count > 0 ? state.Entries[^1].Index : state.Snapshot?.LastIndex ?? default;
                return null;
            case Sighting.Done { Effect: Effect.Persist { Write: { Snapshot: null, TruncateFrom: { } from } } }
                when written.GetValueOrDefault(sighting.Node) is var last && from.CompareTo(last) > 0:
                return $"{sighting.Node} gives up entry {from}, and has written its log up to {last}";
            case Sighting.Done { Effect: Effect.Persist { Write: var write } }:
                written[sighting.Node] = LastAfter(write, written.GetValueOrDefault(sighting.Node));
                return null;
            case Sighting.Done { Effect: Effect.Committed committed }
                when written.GetValueOrDefault(sighting.Node) is var last && committed.CommitIndex.CompareTo(last) > 0:
                return $"{sighting.Node} calls entry {committed.CommitIndex} committed, and has written its log up to {last}";
            case Sighting.Done { Effect: Effect.Restored { Snapshot: var snapshot } }
                when written.GetValueOrDefault(sighting.Node) is var last && snapshot.LastIndex.CompareTo(last) > 0:
                return $"{sighting.Node} has a snapshot up to {snapshot.LastIndex} in its ledger, and has written its log up to {last}";
            default:
                return null;
        }
    }

    private static LogIndex LastAfter(DiskWrite write, LogIndex last)
    {
        if (write.TruncateFrom is { } from && from.CompareTo(last) <= 0)
        {
            last = from.Previous;
        }

        if (write.Snapshot is { } snapshot && snapshot.LastIndex.CompareTo(last) > 0)
        {
            last = snapshot.LastIndex;
        }

        return write.Append.Count > 0 ? write.Append[^1].Index : last;
    }
}
