using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Assigns a report to a node, a boot and an incident (F1 to F5, protocol.md 2).</summary>
/// <remarks>The master writes the decision into the log entry, so no node has to repeat it when it applies the entry.</remarks>
internal static class Correlation
{
    /// <summary>The error allowed in a report's time. It also covers the heartbeats that a node still sends just after it has reported its
    /// reboot.</summary>
    public static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    /// <param name="state">The state with every appended entry, committed or not.</param>
    /// <param name="livedAt">When a boot of a node was last known to be running; null if this process has never heard it.</param>
    public static CorrelationDecision Decide(
        ClusterState state,
        Report report,
        INodeDirectory nodes,
        ProtocolOptions options,
        Func<NodeId, BootIdentity, Instant?> livedAt
    )
    {
        if (state.FindByReport(report.Id) is { } known)
        {
            return new CorrelationDecision.Known(known);
        }

        if (Victim(report.Event, nodes) is not { } node)
        {
            return new CorrelationDecision.UnknownVictim();
        }

        if (FullIncidentThatAnswered(state, node, report.Event) is { } full)
        {
            return new CorrelationDecision.Into(full);
        }

        var victim = new VictimHistory(state, node, livedAt);
        return IncidentCorrelation.IncidentOf(report, BootCorrelation.BootOf(report, victim), victim, options);
    }

    /// <summary>The node that a report is about; null if the topology has no node with that id or address.</summary>
    public static NodeId? Victim(EventReport report, INodeDirectory nodes)
    {
        if (report.VictimNode is { } node)
        {
            return nodes.FindNode(node)?.Id;
        }

        if (report.VictimEid is { } eid && nodes.FindDie(eid) is { } die)
        {
            return die.Node.Id;
        }

        return report.VictimCna is { } cna ? nodes.FindNode(cna)?.Id : null;
    }

    // An incident that has Incident.EvidenceMax reports stores no more, but it still records the outcome of each ack with the id of its
    // report. That identifies a resent report even if its witness has rebooted since and no longer knows the report's age.
    private static Incident? FullIncidentThatAnswered(ClusterState state, NodeId victim, EventReport report) =>
        report.Kind.IsFatal()
            ? state
                .FatalIncidentsOf(victim)
                .FirstOrDefault(known => known.IsFull && known.Releases.Exists(ended => ended.Report == report.Id))
            : null;
}
