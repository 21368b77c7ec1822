using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: who has more committed entries than it may keep is building the snapshot that replaces them.</summary>
internal sealed class ShortLog(ProtocolOptions options) : IOracle
{
    private readonly ProcessTable<Log> logs = new(static started => new Log
    {
        SnapshotIndex = started.State.Snapshot?.LastIndex ?? default,
    });

    public string Name => "S12";

    public Topic Sees => Topic.NewsTaken | Topic.Persist | Topic.Commit | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (logs.See(sighting) is not { } log)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist { Write.Snapshot: { } snapshot } }:
                log.SnapshotIndex = snapshot.LastIndex;
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                log.CommitIndex = committed.CommitIndex;
                return null;
            case Sighting.Decided { Effect: Effect.RunJob { Kind: JobKind.BuildSnapshot } }:
                log.IsBuilding = true;
                return null;
            case Sighting.Took took when log.IsBuilding:
                log.IsBuilding = took.Input is not Input.JobDone { Kind: JobKind.BuildSnapshot };
                return null;
            case Sighting.Took
                when chronicle.Log.CountBetween(log.SnapshotIndex, log.CommitIndex) is var kept
                    && kept > options.LogEntriesMax:
                return $"{sighting.Node} keeps {kept} committed entries, and may keep {options.LogEntriesMax}";
            default:
                return null;
        }
    }

    private sealed class Log
    {
        public LogIndex SnapshotIndex { get; set; }

        public bool IsBuilding { get; set; }

        /// <summary>By this process: the one before may have died before its snapshot was written.</summary>
        public LogIndex CommitIndex { get; set; }
    }
}
