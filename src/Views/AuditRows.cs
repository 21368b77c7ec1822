using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Audit entries with their nodes. An entry names a mute or an incident only by its id, so those are looked up.</summary>
/// <param name="findAuditEntry">By log index; null: it is no longer kept.</param>
/// <param name="findIncident">Likewise.</param>
public sealed class AuditRows(StatusView names, Func<long, Entry?> findAuditEntry, Func<long, Incident?> findIncident)
{
    public V1.Act Of(Entry entry)
    {
        var auditEntry = AuditView.Of(entry, names);
        auditEntry.IncidentHosts = HostList.Compress(
            VictimsOf(entry.Payload).Select(names.Name),
            AuditNodes.ShortLength
        );
        if (entry.Payload is EntryPayload.Unmuted end && MuteOf(end) is { } mute)
        {
            auditEntry.EndedMute = MuteMessages.Of(end.Mute, mute, AuditNodes.Of(mute, names.Name));
        }

        return auditEntry;
    }

    /// <summary>All that it is about, also those that its sentence leaves out of a long list.</summary>
    public IEnumerable<NodeId> NodesOf(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Unmuted { Nodes.Count: 0 } end => MuteOf(end)?.AllNodes ?? [],
            EntryPayload.StopPlanned stop => [stop.Node],
            EntryPayload.HandoverAsked { To: { } to } => [to],
            EntryPayload.Bootstrapped bootstrapped => bootstrapped.Missing(),
            EntryPayload.Recovered recovered =>
            [
                recovered.Survivor.Node,
                .. recovered.Lost.Select(static voter => voter.Node),
            ],
            var other => AuditNodes.Nodes(other).Concat(VictimsOf(other)),
        };

    private EntryPayload.Muted? MuteOf(EntryPayload.Unmuted end) =>
        findAuditEntry(end.Mute.Value)?.Payload as EntryPayload.Muted;

    private IEnumerable<NodeId> VictimsOf(EntryPayload act)
    {
        EquatableArray<IncidentId> ids = act switch
        {
            EntryPayload.Closed closed => [closed.Incident],
            EntryPayload.HoldDecided release => release.Incidents,
            EntryPayload.Ordered { Order: Order.Annotate { Incident: { } id } } => [id],
            _ => [],
        };
        return ids.Select(id => findIncident(id.Index.Value)?.Victim).OfType<NodeId>().Distinct();
    }
}
