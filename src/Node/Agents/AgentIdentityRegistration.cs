using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

internal static class AgentIdentityRegistration
{
    private const int HostsLengthMax = 120;

    /// <summary>Joins, their refusals and approvals.</summary>
    public static IServiceCollection AddAgentIdentity(this IServiceCollection services) =>
        services
            .AddSingleton<AgentJoins>()
            .AddSingleton<JoinRefusals>()
            .AddSingleton<JoinApprovals>()
            .AddProblemSource(static _ => static status => Problems(status.State));

    internal static IEnumerable<HealthProblem> Problems(ClusterState state)
    {
        var byKind = state.RefusedJoins.All.ToLookup(static join => join.Refusal.Cause == JoinRefusalCause.Duplicate);
        if (byKind[true].FirstOrDefault() is { Request: var second })
        {
            var first = state.Agents.Find(second.Name)?.Addresses is [var address, ..] ? $"{address.Host} and " : "";
            yield return HealthProblem.Warning(
                "agents_duplicate",
                null,
                $"two machines claim the name {Hosts(byKind[true])} ({second.Name}: {first}{second.Source})",
                "rename or stop one of them; list them with rasctl nodes refused"
            );
        }

        if (byKind[false].FirstOrDefault() is { } example)
        {
            yield return HealthProblem.Warning(
                "agents_refused",
                null,
                $"{Hosts(byKind[false])} cannot join ({example.Request.Name}: {example.Refusal.Reason})",
                "list the reasons with rasctl nodes refused"
            );
        }

        static string Hosts(IEnumerable<EntryPayload.JoinRefused> joins) =>
            HostList.Compress(joins.Select(static join => join.Request.Name).Distinct(), HostsLengthMax);
    }
}
