using System.Collections.Immutable;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Presents an agent's own history to the collectors as a cluster of one node.</summary>
internal static class AgentHistoryView
{
    public static BootIdentity BootOf(V1.Life? wire) =>
        wire is null ? default : new(new BootId(new UInt128(wire.BootHigh, wire.BootLow)), (int)wire.Tag);

    public static V1.Life WireOf(BootIdentity boot) =>
        new()
        {
            BootHigh = (ulong)(boot.Id.Value >> 64),
            BootLow = (ulong)boot.Id.Value,
            Tag = (uint)boot.Counter,
        };

    public static ClusterView Of(V1.AgentHistory history, AgentSession session, string name)
    {
        var now = MonotonicClock.Now;
        var boots = new NodeBoots(
            BootOf(history.Current),
            history.Previous is null ? null : BootOf(history.Previous),
            now,
            new LogIndex((long)history.CurrentIndex),
            history.Previous is null ? null : new LogIndex((long)history.PreviousIndex)
        );
        var state = ClusterState.Empty with
        {
            NodeBoots = ClusterState.Empty.NodeBoots.Add(session.Node, boots),
            Incidents = history
                .Outages.Select(outage => IncidentOf(outage, session.Node))
                .ToImmutableSortedDictionary(static incident => incident.Id, static incident => incident),
        };
        NodeId? master = history.HasMaster ? new((int)history.Master) : null;
        return new(
            now,
            session.Node,
            session.Boot,
            master,
            new OneNode(TopologyNode.OfAgent(session.Node, name, [])),
            state
        )
        {
            History = HistoryId.Parse(history.HistoryId),
        };
    }

    private static Incident IncidentOf(V1.AgentOutage outage, NodeId node) =>
        new()
        {
            Id = new(new LogIndex((long)outage.Incident)),
            OpenedIn = default,
            Victim = node,
            Boot = BootOf(outage.Life),
            SurvivedIncidents = 0,
            Kind = (EventKind)outage.Kind,
            Handlers = [],
            Closed = outage.Closed == V1.CloseReason.Unspecified ? null : (CloseReason)outage.Closed,
            ClosedAt = outage.ClosedIndex == 0 ? null : new LogIndex((long)outage.ClosedIndex),
            OpenedUnixMs = outage.HasOpenedUnixMs ? (long)outage.OpenedUnixMs : null,
            ClosedUnixMs = outage.HasClosedUnixMs ? (long)outage.ClosedUnixMs : null,
            IsFoundAtBoot = outage.FoundAtBoot,
            IsOutlived = outage.Outlived,
            IsPresumedShutdown = outage.PresumedShutdown,
            Attachments =
            [
                .. outage.Attachments.Select(static wire => new AttachmentRecord(default, AttachmentOf(wire))),
            ],
        };

    /// <summary>With the fields by which collectors recognize what they have attached.</summary>
    private static Attachment AttachmentOf(V1.Attachment wire) =>
        new(wire.Type, wire.Source, (long)wire.UnixMs, wire.Summary) { Name = wire.Name, Sha256 = wire.Sha256 };

    private sealed class OneNode(TopologyNode self) : INodeDirectory
    {
        public IReadOnlyCollection<TopologyNode> Nodes => [self];

        public TopologyNode? FindNode(NodeId id) => id == self.Id ? self : null;

        public TopologyNode? FindNode(string name) => name == self.Name ? self : null;

        public TopologyNode? FindNode(Cna cna) => null;

        public (TopologyNode Node, TopologyDie Die)? FindDie(Eid eid) => null;

        public TopologyNode? FindHost(string hostName) => FindNode(HostName.FirstLabel(hostName));

        public string NameOf(NodeId id) => FindNode(id)?.Name ?? id.ToString();
    }
}
