using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>When a node replaces its log by a snapshot.</summary>
/// <remarks>A snapshot competes with appends for the processor and the disk, so the nodes take turns.</remarks>
internal sealed class SnapshotSchedule(NodeId self, ActiveTopology activeTopology, ProtocolOptions options)
{
    private const int EntriesPerAgent = 4;

    // A storm is a run of incidents. It is over once none has opened for this long.
    private static readonly TimeSpan StormEndsAfter = TimeSpan.FromSeconds(5);

    // After an incident, the members return to the lower limit this far apart, so that they do not all write a snapshot at once.
    private static readonly TimeSpan TurnAfterStorm = TimeSpan.FromSeconds(3);

    private Instant? incidentOpenedAt;

    public void NoteIncident(Instant now) => incidentOpenedAt = now;

    /// <summary>A snapshot is due when the log has more committed entries than this.</summary>
    public int EntriesMax(int agents, Instant now)
    {
        var members = activeTopology.Topology.Nodes;
        var rank = 0;
        foreach (var member in members)
        {
            rank += member.Id.Value < self.Value ? 1 : 0;
        }

        // A snapshot's cost grows with the number of agents, so each agent raises the limit. During a storm it raises it twice as much,
        // because kernels may be waiting for acks.
        var isStorm = now - incidentOpenedAt < StormEndsAfter + (TurnAfterStorm * rank);
        var limit = options.LogEntriesMax + ((isStorm ? 2 : 1) * EntriesPerAgent * agents);

        // Give each member its own limit, between half and all of this one. The limits differ by whole batches of EntriesPerAppendMax
        // entries, or one commit could pass several of them at once.
        var batchesApart = limit / (2 * members.Length * options.EntriesPerAppendMax);
        return limit - (rank * batchesApart * options.EntriesPerAppendMax);
    }
}
