using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Conditions;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node.Conditions;

internal static partial class ClusterConditionsRegistration
{
    /// <summary>Commits the conditions of this member, of agents and of operators, and shows them in health and the log.</summary>
    public static IServiceCollection AddClusterConditions(this IServiceCollection services) =>
        services
            .AddSingleton<ConditionWriter>()
            .AddSingleton<ConditionTypes>()
            .AddSingleton<Services.NodeOrders>()
            .AddSingleton<Services.OutageOrders>()
            .AddSingleton<AgentConditionCalls>()
            .AddSingleton<IConditionSink, MemberConditionSink>()
            .AddProblemSource(_ => ConditionSummary.Problems)
            .AddProblemSource(_ => status => OutageSummary.Problems(status, ClusterTime.UnixMs))
            .AddProblemSource(_ => status => QuarantineCapProblems(status, ClusterTime.Now))
            .AddSingleton(provider =>
            {
                var (currentTopology, log) = (provider.GetRequiredService<CurrentTopology>(), provider.Logger("rasd"));
                return new CoreObserver("log of conditions", diagnostic =>
                    Write(log, currentTopology, (diagnostic as DiagnosticEvent.EntryCommitted)?.Entry)
                );
            });

    internal static IEnumerable<HealthProblem> QuarantineCapProblems(NodeStatus status, DateTimeOffset now)
    {
        var (state, topology) = (status.State, status.TopologyStatus.Topology);
        if (QuarantineCap.Spared(state, topology, now.ToUnixTimeMilliseconds()) is [_, ..] spared)
        {
            var hosts = Services.NodeResolver.Shown(spared.Select(status.Nodes.NameOf));
            yield return HealthProblem.Warning(
                "quarantine_cap_reached",
                null,
                $"not quarantined despite repeated failures: {hosts}; quarantine_max_percent allows {QuarantineCap.Of(state, topology)} at once",
                "look for a common cause with rasctl events crashes; then release repaired nodes, or use rasctl nodes quarantine NODE"
            );
        }
    }

    private static void Write(ILogger log, CurrentTopology currentTopology, Entry? entry)
    {
        if (entry?.Payload is EntryPayload.Opened { Condition: { } condition } opened)
        {
            var node = currentTopology.Name(opened.Victim);
            LogSet(log, node, condition.Summary, entry.Index.Value);
        }
        else if (
            entry?.Payload is EntryPayload.ConditionChanged { IsCleared: true } change
            && currentTopology.State.Incidents.TryGetValue(change.Incident, out var incident)
        )
        {
            var node = currentTopology.Name(incident.Victim);
            LogCleared(log, change.Condition.Type, node, change.Incident.Index.Value);
        }
    }

    /// <summary group="Conditions">A running node has a fault, or was quarantined.</summary>
    /// <remarks>rasctl nodes conditions.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "condition.set",
        Message = "{Node} has the condition {Summary} (incident {Incident})"
    )]
    private static partial void LogSet(ILogger log, string node, string summary, long incident);

    /// <summary group="Conditions">A condition was cleared by its rule or by an operator, or has changed its severity.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "condition.cleared",
        Message = "The condition {Type} of {Node} is cleared (incident {Incident})"
    )]
    private static partial void LogCleared(ILogger log, string type, string node, long incident);
}
