using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R5: who knows more as committed than a recovery has kept does not follow it, for it has told another history.</summary>
internal sealed class UnkeptCommits : IOracle
{
    private readonly ProcessTable<Follower> followers = new(static started => new Follower(started.State.CommitIndex));

    public string Name => "R";

    public Topic Sees => Topic.Note | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (followers.See(sighting) is not { } follower || sighting is not Sighting.Decided decided)
        {
            return null;
        }

        if (decided.Effect is Effect.Committed committed)
        {
            follower.CommitIndex = committed.CommitIndex;
            follower.KnowsRecovery |= committed.Entries.Any(static entry => entry.Payload is EntryPayload.Recovered);
        }

        // What a step commits is seen before all else that it does.
        return
            decided.Effect is Effect.Note { Diagnostic: DiagnosticEvent.RecoveryLearned(var mark) }
            && !follower.KnowsRecovery
            && follower.CommitIndex.CompareTo(mark.BaseIndex) > 0
            ? $"R5: {decided.Node} follows a recovery that has kept the log up to {mark.BaseIndex}, and knows it as committed up to {follower.CommitIndex}"
            : null;
    }

    private sealed class Follower(LogIndex commitIndex)
    {
        public LogIndex CommitIndex { get; set; } = commitIndex;

        public bool KnowsRecovery { get; set; }
    }
}
