using ClusterRas.Protocol;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Remembers what one watch client has been sent, so that it gets only changes.</summary>
internal sealed class Watcher(StatusView view, int closedIncidents)
{
    // Thousands of incidents in one message would exceed a client's limit.
    private const int AgentIncidentsInState = 500;

    private readonly Dictionary<uint, V1.MemberView> members = [];
    private readonly Dictionary<(uint Peer, uint Die, V1.TransportKind), V1.LinkView> links = [];
    private readonly Dictionary<string, V1.HandlerView> handlers = [];

    // Compare with the previous immutable state rather than a copy of each incident, so that evicted incidents are freed here too.
    private ClusterState? state;
    private V1.MasterView? master;
    private V1.Status? own;
    private ulong sequence;

    /// <summary>Returns the whole state on the first call, and the differences on later calls.</summary>
    public IEnumerable<V1.WatchUpdate> Changes(NodeStatus status)
    {
        var now = view.Of(status);
        var isFirst = sequence == 0;
        V1.Incident MessageOf(Incident incident) => view.Of(incident, status.State.KnownIssues);
        var updates = new List<V1.WatchUpdate>();
        List<Incident> following = [];
        if (isFirst)
        {
            var first = FirstIncidents(status).ToList();
            following =
            [
                .. first.Where(incident => incident.IsOpen && incident.Victim.IsAgent).Skip(AgentIncidentsInState),
            ];
            var state = new V1.WatchState { Status = now.Clone(), IncidentsFollowing = (uint)following.Count };
            state.Incidents.AddRange(first.ExceptBy(following.Select(one => one.Id), one => one.Id).Select(MessageOf));
            updates.Add(new V1.WatchUpdate { State = state });
        }

        Compare(now, updates);
        foreach (var incident in status.State.ChangedSince(state ?? status.State))
        {
            updates.Add(new V1.WatchUpdate { Incident = MessageOf(incident) });
        }

        state = status.State;
        if (isFirst)
        {
            // Drop the differences, which the initial state message already contains.
            updates.RemoveRange(1, updates.Count - 1);
            updates.AddRange(following.Select(incident => new V1.WatchUpdate { Incident = MessageOf(incident) }));
        }

        foreach (var update in updates)
        {
            update.Sequence = ++sequence;
        }

        return updates;
    }

    private IEnumerable<Incident> FirstIncidents(NodeStatus status) =>
        status
            .State.Incidents.Values.Where(incident => incident.IsOpen)
            .Concat(status.State.NewestFirst().Where(incident => !incident.IsOpen).Take(closedIncidents))
            .OrderBy(incident => incident.Id);

    private void Compare(V1.Status now, List<V1.WatchUpdate> updates)
    {
        if (master is null || !master.Equals(now.Master))
        {
            master = now.Master;
            updates.Add(new V1.WatchUpdate { Master = master });
        }

        foreach (var member in now.Members)
        {
            foreach (var rail in member.Rails)
            {
                // This changes all the time, and would cause an update on every comparison.
                rail.ClearHeardAgoMs();
            }

            if (Differs(members, member.Node, member))
            {
                updates.Add(new V1.WatchUpdate { Member = member });
            }
        }

        foreach (var link in now.Links)
        {
            link.ClearRttUs();
            if (Differs(links, (link.Peer, link.Die, link.Transport), link))
            {
                updates.Add(new V1.WatchUpdate { Link = link });
            }
        }

        foreach (var handler in now.Handlers)
        {
            if (Differs(handlers, handler.Declaration.Name, handler))
            {
                updates.Add(new V1.WatchUpdate { Handler = handler });
            }
        }

        var numbers = now.Clone();
        numbers.Members.Clear();
        numbers.Links.Clear();
        numbers.Handlers.Clear();
        numbers.ClearAgeMs();
        foreach (var report in numbers.PendingReports)
        {
            report.AgeMs = 0;
        }

        if (own is null || !own.Equals(numbers))
        {
            own = numbers;
            updates.Add(new V1.WatchUpdate { Status = numbers });
        }
    }

    private static bool Differs<TKey, TView>(Dictionary<TKey, TView> reported, TKey key, TView now)
        where TKey : notnull
        where TView : class
    {
        if (reported.TryGetValue(key, out var known) && known.Equals(now))
        {
            return false;
        }

        reported[key] = now;
        return true;
    }
}
