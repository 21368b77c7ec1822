using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The incident to which a report belongs.</summary>
internal closed record CorrelationDecision
{
    /// <summary>The report is about no node of the topology, and opens no incident (F5).</summary>
    public sealed record UnknownVictim : CorrelationDecision;

    /// <summary>The incident already has this report.</summary>
    public sealed record Known(Incident Incident) : CorrelationDecision;

    /// <summary>The report is added to an existing incident, which may be closed (F4).</summary>
    public sealed record Into(Incident Incident) : CorrelationDecision;

    /// <summary>The report opens an incident.</summary>
    /// <param name="SurvivedIncidents">How many fatal incidents this boot has had before.</param>
    public sealed record New(NodeId Victim, BootIdentity Boot, int SurvivedIncidents) : CorrelationDecision;
}
