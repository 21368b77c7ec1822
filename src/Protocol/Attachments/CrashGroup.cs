using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The retained incidents that have one crash signature. Drills do not count.</summary>
/// <param name="Newest">At most 20 of them, newest first.</param>
public sealed record CrashGroup(int Count, EquatableArray<NodeId> Nodes, EquatableArray<IncidentId> Newest)
{
    private const int MaxListed = 20;

    /// <summary>The group of an incident, itself included; null: it has no signature.</summary>
    public static CrashGroup? Of(IncidentBook book, Incident incident)
    {
        if (incident.IsDrill || Diagnosis.Of(incident).Signature is not { Length: > 0 } signature)
        {
            return null;
        }

        var same = book
            .Incidents.Values.Where(other =>
                other.Attachments.Count > 0 && !other.IsDrill && Diagnosis.Of(other).Signature == signature
            )
            .Reverse()
            .ToList();
        return new(
            same.Count,
            [.. same.Select(static other => other.Victim).Distinct().Order()],
            [.. same.Take(MaxListed).Select(static other => other.Id)]
        );
    }
}
