using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which incidents page nobody, because a person is already dealing with their node. Not thread-safe.</summary>
public sealed class OutagePaging(NodeStatus status)
{
    private readonly Dictionary<NodeId, List<Outage>> byNode = [];

    /// <summary>The operator who has ordered it needs no page.</summary>
    public static bool IsByHand(Incident incident) => incident.Condition is { IsOrdered: true };

    /// <summary>The outage that the incident began, or during which it opened; null: its node was in service.</summary>
    public Outage? OutageOf(Incident incident)
    {
        if (!byNode.TryGetValue(incident.Victim, out var outages))
        {
            byNode[incident.Victim] = outages = [.. new OutageFinder(status).HistoryOf(incident.Victim)];
        }

        var index = incident.Id.Index.Value;
        return outages.FindLast(one => one.Id.Index.Value <= index && !(one.End?.Index.Value < index));
    }

    /// <summary>It is a further fault of a node whose outage has an owner. One that lasts stops being an update when the owner leaves.</summary>
    public bool IsUpdate(Incident incident) =>
        !incident.IsDrill
        && OutageOf(incident) is { } outage
        && outage.Id != incident.Id
        && (incident.IsOngoing && outage.End is null ? outage.Owner : outage.OwnerAt(incident.Id.Index)).Length > 0;
}
