using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The other half of S9: a machine that is off is called silent within seconds, also where its death was told, while a master leads
/// and nothing else is wrong.</summary>
/// <param name="within">The time that the master has.</param>
internal sealed class PromptSilence(TimeSpan within) : IOracle
{
    private readonly DeathWatch watch = new(within, TimeSpan.FromSeconds(1));
    private readonly Dictionary<NodeId, (BootIdentity Boot, LogIndex At)> joined = [];
    private readonly HashSet<IncidentId> silent = [];
    private readonly Dictionary<NodeId, TimeSpan> refusedAt = [];

    // With each map all listen anew (M6), so the master's time begins anew.
    private TimeSpan mappedAt;
    private List<NodeId> former = [];

    /// <summary>Under the default rhythms: over twice what the slowest of hundreds of silent deaths takes (--detection).</summary>
    public PromptSilence()
        : this(TimeSpan.FromSeconds(3)) { }

    public string Name => "S9";

    public Topic Sees => Topic.Commit | Topic.LeadSent | Topic.InputTaken;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Took { Input: Input.LinkClosed { Loss: LinkLoss.Refused } closed })
        {
            refusedAt[closed.Link.Peer] = sighting.At;
        }

        if (sighting is Sighting.Decided { Effect: Effect.Committed })
        {
            foreach (var entry in chronicle.Log.Fresh)
            {
                Note(entry, sighting.At);
            }
        }

        return watch.See(sighting, chronicle) ? Look(sighting.At, chronicle) : null;
    }

    private void Note(Entry entry, TimeSpan at)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Joined now when !former.Contains(now.Node):
                joined[now.Node] = (now.Boot, entry.Index);
                break;
            case EntryPayload.TopologyChanged change:
                mappedAt = at;
                former = [.. change.Former.Select(static gone => gone.Node)];
                former.ForEach(node => joined.Remove(node));
                break;
            case EntryPayload.FellSilent fell:
                silent.Add(fell.Incident);
                break;
            case EntryPayload.Opened { Kind: EventKind.Silent }:
                silent.Add(new IncidentId(entry.Index));
                break;
            default:
                break;
        }
    }

    private string? Look(TimeSpan now, Chronicle chronicle)
    {
        var since = now - within;
        if (mappedAt > since || chronicle.Master is not { } master || !IsCalm(master, since, now, chronicle))
        {
            return null;
        }

        foreach (var (node, (boot, from)) in watch.Off)
        {
            // A life that never registered is not missed, and neither is a node that has left the map, until it has registered anew.
            if (
                from < since
                && node != master
                // "Agent down" lasts through one more dial and two silence timeouts (protocol.md 10).
                && !(refusedAt.TryGetValue(node, out var refused) && now - refused < within * 2.5)
                && joined.GetValueOrDefault(node) is var (registered, index)
                && registered == boot
                && !chronicle.Log.Incidents.Any(incident =>
                    incident.Opened.Victim == node
                    // An operator who closes it knows, and knows nothing of a later life.
                    && (
                        incident.Closed is null
                        || incident.Closed is { Reason: CloseReason.Operator, Index: var at } && at.CompareTo(index) > 0
                    )
                    && silent.Contains(incident.Id)
                )
            )
            {
                return $"{node} has been off since {from.TotalSeconds} s, and {master} has not called it silent";
            }
        }

        return null;
    }

    // One that does not say whom it hears keeps everybody from being called silent, as it must; also one that has gone off itself, until it is called so.
    private bool IsCalm(NodeId master, TimeSpan since, TimeSpan to, Chronicle chronicle) =>
        Calm.HoldsAround(master, chronicle, since, to) && watch.IsCalm(since, to, chronicle);
}
