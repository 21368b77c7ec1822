using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The incidents that have one crash signature. Drills do not count.</summary>
/// <param name="Newest">Some of them, newest first.</param>
public sealed record CrashGroup(int Count, EquatableArray<NodeId> Nodes, EquatableArray<IncidentId> Newest)
{
    public const int ListedMax = 20;

    /// <summary>The kernel release of all these crashes; empty: there is only one, they differ, or one is not recorded.</summary>
    public string Kernel { get; init; } = "";

    /// <summary>The machine model of all these crashes; empty: they are on one node, they differ, or one is not recorded.</summary>
    public string Model { get; init; } = "";

    /// <summary>
    /// The crashes in the state that have this incident's signature; null for a drill or an incident without a signature.
    /// </summary>
    public static CrashGroup? Of(ClusterState state, Incident incident)
    {
        if (incident.IsDrill || Diagnosis.Of(incident).Signature is not { Length: > 0 } signature)
        {
            return null;
        }

        var same = OnePerCrash(
            state
                .Incidents.Values.Where(other =>
                    other.Attachments.Count > 0 && !other.IsDrill && Diagnosis.Of(other).Signature == signature
                )
                .Reverse()
        );
        EquatableArray<NodeId> nodes = [.. same.Select(static other => other.Victim).Distinct().Order()];
        return new(same.Count, nodes, [.. same.Take(ListedMax).Select(static other => other.Id)])
        {
            Kernel = same.Count > 1 ? Shared(static boot => boot.Kernel) : "",
            Model = nodes.Count > 1 ? Shared(static boot => boot.Model) : "",
        };

        string Shared(Func<BootDetails, string> select)
        {
            var values = same.Select(other => state.Boots.Of(other) is { } boot ? select(boot.Details) : "");
            return values.Distinct().Take(2).ToList() is [var only] ? only : "";
        }
    }

    /// <summary>
    /// Counts each crash once. An oops or hang that first set a condition and then ended the boot has two incidents, so the condition's
    /// incident is dropped.
    /// </summary>
    /// <param name="incidents">Incidents that all have the same signature.</param>
    public static List<Incident> OnePerCrash(IEnumerable<Incident> incidents)
    {
        var same = incidents.ToList();
        var crashedBoots = same.Where(static one => one.Condition is null && one.Boot.Id != default)
            .Select(static one => (one.Victim, one.Boot.Id))
            .ToHashSet();
        same.RemoveAll(one => one.Condition is not null && crashedBoots.Contains((one.Victim, one.Boot.Id)));
        return same;
    }
}
