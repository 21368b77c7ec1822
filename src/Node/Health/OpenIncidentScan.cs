using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Finds the few open incidents that a problem source is about, and looks again only after a change. Not thread-safe.</summary>
/// <param name="matches">It may depend only on the incident.</param>
internal sealed class OpenIncidentScan(Func<Incident, bool> matches)
{
    private object? scanned;
    private List<Incident> found = [];

    /// <summary>Oldest first.</summary>
    public List<Incident> Of(ClusterState state)
    {
        if (!ReferenceEquals(scanned, state.Incidents))
        {
            // One pass over all incidents is faster than a look-up of each open one.
            found = state.Open.IsEmpty ? [] : [.. state.Incidents.Values.Where(one => one.IsOpen && matches(one))];
            scanned = state.Incidents;
        }

        return found;
    }
}
