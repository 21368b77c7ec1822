using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Remembers what the master's review found in the incidents until they change, so that nodes that stay down cost no lookups.</summary>
internal sealed class ReviewMemo
{
    private readonly HashSet<NodeId> silenceRecorded = [];
    private object? incidents;
    private bool? hasPendingHold;

    /// <summary>The agent's only open incident has its silence and the evidence for it.</summary>
    public bool IsSilenceRecorded(ClusterState state, NodeId agent)
    {
        Follow(state);
        if (silenceRecorded.Contains(agent))
        {
            return true;
        }

        return state.OpenFatal(agent) is { FellSilent: true, Silence: not null }
            && state.Open[agent].Count == 1
            && silenceRecorded.Add(agent);
    }

    /// <summary>An open incident waits for <see cref="SilenceHold"/> to decide.</summary>
    public bool HasPendingHold(ClusterState state)
    {
        Follow(state);
        return hasPendingHold ??= state
            .Open.Values.SelectMany(static ids => ids)
            .Any(id => state.Incidents[id].Hold.State == HoldState.Pending);
    }

    private void Follow(ClusterState state)
    {
        if (!ReferenceEquals(incidents, state.Incidents))
        {
            (incidents, hasPendingHold) = (state.Incidents, null);
            silenceRecorded.Clear();
        }
    }
}
