using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the current and previous boot of every node that has joined.</summary>
internal readonly record struct BootRegistry(ImmutableSortedDictionary<NodeId, NodeBoots> ByNode)
{
    public static readonly BootRegistry Empty = new(ImmutableSortedDictionary<NodeId, NodeBoots>.Empty);

    /// <summary>The entries that a snapshot must keep.</summary>
    public IEnumerable<LogIndex> Retained => ByNode.Values.SelectMany(static boots => boots.Retained);

    public NodeBoots? Of(NodeId node) => ByNode.GetValueOrDefault(node);

    public BootRegistry Apply(LogIndex index, EntryPayload.Joined joined, TopologyRecord topology, Instant now)
    {
        var before = Of(joined.Node);
        if (before?.Current == joined.Boot)
        {
            // A node joins twice in one boot when it is removed from the topology and added again (M6).
            return new(ByNode.SetItem(joined.Node, before.Under(topology, joined.Node) with { ReturnedAt = index }));
        }

        var boots = new NodeBoots(joined.Boot, before?.Current, now, index, before?.CurrentIndex)
        {
            Disk = joined.Disk,
        };
        return new(ByNode.SetItem(joined.Node, boots.Under(topology, joined.Node)));
    }

    /// <summary>Sets <c>LeftAt</c> for each node that the new topology lists among its removed members.</summary>
    public BootRegistry Apply(LogIndex index, TopologyRecord topology) =>
        new(
            ByNode.SetItems(
                ByNode
                    .Where(node => topology.IsFormer(node.Key))
                    .Select(node => KeyValuePair.Create(node.Key, node.Value with { LeftAt = index }))
            )
        );

    /// <summary>Drops the agents that the registry has forgotten.</summary>
    public BootRegistry RetainedBy(AgentRegistry agents) =>
        new(
            ByNode.RemoveRange(
                ByNode.Keys.Where(node =>
                    node.IsAgent && !agents.Active.ContainsKey(node) && !agents.Former.ContainsKey(node)
                )
            )
        );

    /// <summary>Whether the incident is about the boot that its victim is running now.</summary>
    /// <remarks>It is assumed to be if the victim has no registered boot. An incident without a boot id is matched by its
    /// counter.</remarks>
    /// <param name="announcedBoot">The boot that the victim last announced to us; null if we have heard none.</param>
    public bool IsCurrentBoot(Incident incident, BootIdentity? announcedBoot)
    {
        if (Of(incident.Victim) is not { } boots || incident.Boot.Means(boots.Current))
        {
            return true;
        }

        // A node announces a new boot shortly before the log registers it, and can crash in between.
        if (announcedBoot is { } boot)
        {
            return boot != boots.Previous && incident.Boot.Means(boot);
        }

        // A power cut can lose a registration before it commits. A boot counter that is slightly higher, or that looks restarted from 1, is
        // then the current boot.
        return boots.Current.IsBefore(incident.Boot) && boots.Current.IsNear(incident.Boot.Counter);
    }

    /// <summary>Whether the victim has announced a later boot than the one that the incident is about.</summary>
    /// <param name="announcedBoot">The boot that the victim last announced to us, registered or not.</param>
    /// <param name="announcedDisk">The disk that it announced with that boot.</param>
    /// <param name="heardAt">When we last heard that boot; null if this process never has.</param>
    public bool IsFollowed(Incident incident, BootIdentity announcedBoot, DiskId announcedDisk, Instant? heardAt)
    {
        var boots = Of(incident.Victim);
        if (announcedBoot == boots?.Previous || incident.Boot.Means(announcedBoot))
        {
            return false;
        }

        // A different boot is not always a later one. If boot 8 crashes before anyone hears it, the last announcement is from boot 7.
        var looksEarlier = announcedBoot.IsBefore(incident.Boot) && incident.Boot.IsNear(announcedBoot.Counter);

        // But a new disk restarts the counter. So a lower counter is still a later boot if we heard it after the failed boot must have
        // stopped (DeadBy), or if it comes from another disk than the registered one.
        var isHeardAfterFailure = heardAt > incident.DeadBy;
        var hasCounterRestarted =
            boots is not null && boots.Disk != announcedDisk && announcedBoot.IsBefore(boots.Current);
        return !looksEarlier || isHeardAfterFailure || hasCounterRestarted;
    }
}
