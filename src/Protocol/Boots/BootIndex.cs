using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The <see cref="BootDetails"/> of each node's last two boots, and of every boot that has a retained incident.</summary>
public sealed class BootIndex
{
    private readonly ImmutableDictionary<(NodeId Node, BootId Boot), BootRecord> records;

    private BootIndex(ImmutableDictionary<(NodeId, BootId), BootRecord> records) => this.records = records;

    public static BootIndex Empty { get; } = new([]);

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained => records.Values.Select(static record => record.Index);

    /// <summary>Null: the boot was not described.</summary>
    public BootRecord? Of(NodeId node, BootId boot) => records.GetValueOrDefault((node, boot));

    /// <summary>The boot that an incident is about; null: it was not described.</summary>
    public BootRecord? Of(Incident incident) => Of(incident.Victim, incident.Boot.Id);

    /// <returns>The reason for a refusal; empty if the description is in the log.</returns>
    internal static MasterReply Decide(
        ClusterState appended,
        EntryPayload.BootDescribed request,
        Func<EntryPayload, bool> propose
    )
    {
        if (appended.NodeBoots.GetValueOrDefault(request.Node)?.Current.Id != request.Boot)
        {
            return "the boot is not registered";
        }

        return appended.Boots.Holds(request) || propose(request) ? "" : MasterReply.Outdated;
    }

    /// <summary>The log has this description already, so the request needs no entry.</summary>
    internal bool Holds(EntryPayload.BootDescribed request) =>
        Of(request.Node, request.Boot)?.Details == request.Details;

    internal BootIndex Apply(Entry entry, EntryPayload.BootDescribed described) =>
        new(
            records.SetItem(
                (described.Node, described.Boot),
                new(entry.Index, described.Details, entry.UnixMs - described.UptimeMs)
            )
        );

    internal BootIndex RetainedBy(ClusterState state)
    {
        var unused = records.Keys.ToHashSet();
        unused.ExceptWith(state.Incidents.Values.Select(static incident => (incident.Victim, incident.Boot.Id)));
        foreach (var (node, boots) in state.NodeBoots)
        {
            unused.ExceptWith([(node, boots.Current.Id), (node, boots.Previous?.Id ?? default)]);
        }

        return unused.Count == 0 ? this : new(records.RemoveRange(unused));
    }
}
