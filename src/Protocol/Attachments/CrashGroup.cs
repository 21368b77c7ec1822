using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The retained incidents that have one crash signature. Drills do not count.</summary>
/// <param name="Newest">At most 20 of them, newest first.</param>
public sealed record CrashGroup(int Count, EquatableArray<NodeId> Nodes, EquatableArray<IncidentId> Newest)
{
    private const int MaxListed = 20;

    /// <summary>The group of an incident, itself or its crash included; null: it has no signature.</summary>
    public static CrashGroup? Of(IncidentBook book, Incident incident)
    {
        if (incident.IsDrill || Diagnosis.Of(incident).Signature is not { Length: > 0 } signature)
        {
            return null;
        }

        var same = OnePerCrash(
            book.Incidents.Values.Where(other =>
                    other.Attachments.Count > 0 && !other.IsDrill && Diagnosis.Of(other).Signature == signature
                )
                .Reverse()
        );
        return new(
            same.Count,
            [.. same.Select(static other => other.Victim).Distinct().Order()],
            [.. same.Take(MaxListed).Select(static other => other.Id)]
        );
    }

    /// <summary>An oops or hang that set a condition and then ended its boot is one crash, which the later incident stands for.</summary>
    /// <param name="incidents">They have one signature.</param>
    public static List<Incident> OnePerCrash(IEnumerable<Incident> incidents)
    {
        var same = incidents.ToList();
        var crashedBoots = same.Where(static one => one.Condition is null && one.Life.Boot != default)
            .Select(static one => (one.Victim, one.Life.Boot))
            .ToHashSet();
        same.RemoveAll(one => one.Condition is not null && crashedBoots.Contains((one.Victim, one.Life.Boot)));
        return same;
    }
}
