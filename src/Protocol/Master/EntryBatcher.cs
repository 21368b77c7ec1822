namespace ClusterRas.Protocol;

/// <summary>Collects the master's small entries about agents, so that one <see cref="EntryPayload.Batch"/> carries those of many.</summary>
internal sealed class EntryBatcher(IReplicatedLog raft, StateVersions states)
{
    /// <summary>Callers add no more than this in one step, so that applying them does not hold up the master's heartbeats.</summary>
    public const int PerStepMax = 1024;

    private readonly List<EntryPayload> pending = [];

    public bool IsFull => pending.Count >= PerStepMax;

    /// <summary>Appends an entry about a member at once, and keeps one about an agent until <see cref="Flush"/>.</summary>
    public void Add(EntryPayload part)
    {
        if (
            states.Committed.FeatureLevel >= FeatureLevels.BatchedEntries
            && states.Appended.Incidents.GetValueOrDefault(IncidentOf(part)) is { Victim.IsAgent: true }
        )
        {
            pending.Add(part);
        }
        else
        {
            raft.Propose(part);
        }
    }

    /// <summary>Appends what was kept. If the log refuses it, the next review or the witness's next repeat brings it again.</summary>
    public void Flush()
    {
        if (pending.Count == 0)
        {
            return;
        }

        // A batch has one part for an incident, so the second parts go into later batches.
        var rounds = pending
            .GroupBy(IncidentOf)
            .SelectMany(static parts => parts.Index())
            .GroupBy(static one => one.Index, static one => one.Item);
        foreach (var parts in rounds.SelectMany(static round => round.Chunk(EntryPayload.Batch.PartsMax)))
        {
            raft.Propose(parts is [var only] ? only : new EntryPayload.Batch([.. parts]));
        }

        pending.Clear();
    }

    private static IncidentId IncidentOf(EntryPayload part) =>
        EntryPayload.Batch.IncidentOf(part) ?? throw new ArgumentException("It cannot be batched.", nameof(part));
}
