using ClusterRas.Fabric;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>A running node and what it has reported.</summary>
public sealed record ConfiguredNode(string Name, bool CanBeMaster, V1.NodeConfiguration Configuration);

/// <summary>The health problems of failed reloads, and of nodes that differ where they must agree. Their number does not grow with the site.</summary>
public static class ConfigurationViewBuilder
{
    private const int PartsShown = 4;
    private const string Reload = "then run systemctl reload rasd (rasd-agent on an agent)";

    public static IEnumerable<HealthProblem> Problems(IReadOnlyList<ConfiguredNode> nodes)
    {
        (HealthProblem Problem, IEnumerable<string> Parts)[] all =
        [
            (
                HealthProblem.Warning(
                    "reload_failed",
                    null,
                    "a reload was refused, and rasd would not start with these files",
                    $"rasd --check (rasd agent --check on an agent) shows the error; correct it, {Reload}"
                ),
                Findings(nodes, static one => one.ReloadProblem)
            ),
            (
                HealthProblem.Warning(
                    "restart_needed",
                    null,
                    "changed options apply only after a restart",
                    "restart rasd (rasd-agent on an agent) there, one server at a time; or undo the change and reload"
                ),
                Findings(nodes, static one => string.Join(", ", one.NeedsRestart))
            ),
            (
                HealthProblem.Warning(
                    "channels_differ",
                    null,
                    "notification channels differ, so a failover changes who is notified",
                    "give every server the same notifications file and the same files that it names, then run systemctl reload rasd"
                ),
                Channels([.. nodes.Where(static node => node.CanBeMaster)])
            ),
            (
                HealthProblem.Warning(
                    "rules_differ",
                    null,
                    "kernel log rules differ, so the same fault is treated differently",
                    $"give every node the same kernel_log_rules file, {Reload}"
                ),
                Variants(nodes, static one => one.RulesDigest)
            ),
            (
                HealthProblem.Warning(
                    "handlers_differ",
                    null,
                    "a handler has different settings, and the cluster uses those that were loaded last",
                    "give it the same events, deadline and switches on every node that has it, then run systemctl reload rasd"
                ),
                Handlers(nodes)
            ),
        ];
        foreach (var (problem, parts) in all)
        {
            if (Summary([.. parts], "; ") is { Length: > 0 } summary)
            {
                yield return problem with
                {
                    Message = $"{problem.Message}: {summary}",
                };
            }
        }
    }

    private static IEnumerable<string> Findings(
        IEnumerable<ConfiguredNode> nodes,
        Func<V1.NodeConfiguration, string> findingOf
    ) =>
        Groups(nodes.Where(node => findingOf(node.Configuration).Length > 0), findingOf)
            .Select(static group => $"{Hosts(group)} ({group.Key})");

    private static IEnumerable<string> Channels(List<ConfiguredNode> servers)
    {
        foreach (var name in NamesOf(servers, static one => one.Channels.Keys))
        {
            var has = servers.ToLookup(server => server.Configuration.Channels.ContainsKey(name));
            if (has.Contains(false))
            {
                yield return $"{name} is missing on {Hosts(has[false])}";
            }

            // Digests under different keys, as during a key rotation, say nothing about each other.
            foreach (var comparable in has[true].GroupBy(static server => server.Configuration.KeyId))
            {
                if (Variants(comparable, one => one.Channels[name]) is [_, ..] variants)
                {
                    yield return $"{name} is {Summary(variants, ", ")}";
                }
            }
        }
    }

    private static IEnumerable<string> Handlers(IReadOnlyList<ConfiguredNode> nodes) =>
        from name in NamesOf(nodes, static one => one.Handlers.Keys)
        let holders = nodes.Where(node => node.Configuration.Handlers.ContainsKey(name))
        let variants = Variants(holders, one => one.Handlers[name])
        where variants.Count > 0
        select $"{name} is {Summary(variants, ", ")}";

    private static IEnumerable<string> NamesOf(
        IEnumerable<ConfiguredNode> nodes,
        Func<V1.NodeConfiguration, IEnumerable<string>> namesOf
    ) => nodes.SelectMany(node => namesOf(node.Configuration)).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Empty: the nodes agree.</summary>
    private static List<string> Variants(
        IEnumerable<ConfiguredNode> nodes,
        Func<V1.NodeConfiguration, string> digestOf
    ) =>
        Groups(nodes, digestOf) is { Count: > 1 } groups
            ? groups.ConvertAll(static group => $"{(group.Key.Length > 0 ? group.Key : "none")} on {Hosts(group)}")
            : [];

    /// <summary>The largest first.</summary>
    private static List<IGrouping<string, ConfiguredNode>> Groups(
        IEnumerable<ConfiguredNode> nodes,
        Func<V1.NodeConfiguration, string> keyOf
    ) =>
        [
            .. nodes
                .GroupBy(node => keyOf(node.Configuration))
                .OrderByDescending(static group => group.Count())
                .ThenBy(static group => group.Key, StringComparer.Ordinal),
        ];

    private static string Hosts(IEnumerable<ConfiguredNode> nodes) =>
        HostList.Compress(nodes.Select(static node => node.Name), AgentSummary.HostsLengthMax);

    private static string Summary(List<string> parts, string separator) =>
        string.Join(separator, parts.Take(PartsShown))
        + (parts.Count > PartsShown ? $"{separator}and {parts.Count - PartsShown} more" : "");
}
