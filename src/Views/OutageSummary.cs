using System.Runtime.CompilerServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>The nodes that are out of service, for lists, health, metrics and the console. Immutable.</summary>
public sealed class OutageSummary
{
    private const int HostsLength = 120;
    private const int GroupsNamedMax = 2;

    // Nodes whose outages begin within this time of each other have failed together.
    private const long TogetherMs = TimeSpan.MillisecondsPerMinute;

    // In a mass outage, every status differs from the last, and a console asks for 20 a second.
    private static readonly TimeSpan ReusedInMassOutageFor = TimeSpan.FromSeconds(2);

    private static readonly ConditionalWeakTable<AgentRegistry, OutageSummary> Last = [];

    private readonly object[] inputs;
    private readonly Instant at;
    private readonly bool isOfMassOutage;
    private readonly SiteDirectory site;

    private OutageSummary(NodeStatus status, object[] inputs)
    {
        (this.inputs, at, site) = (inputs, status.At, status.Nodes);
        isOfMassOutage = AgentSummary.IsMassOutage(status.State);
        All = [.. new OutageFinder(status).All().OrderBy(static outage => outage.Id)];
    }

    /// <summary>Longest first.</summary>
    public IReadOnlyList<Outage> All { get; }

    /// <summary>The nodes whose outage has an owner.</summary>
    public IReadOnlySet<NodeId> Owned =>
        field ??= All.Where(static outage => outage.Owner.Length > 0).Select(static outage => outage.Node).ToHashSet();

    /// <summary>What the largest groups of nodes that failed together share, such as "18 of 18 nodes in rack=r7".</summary>
    public IReadOnlyList<string> SharedCauses =>
        field ??= [
            .. FailedTogether()
                .Where(static group => group.Count > 1)
                .OrderByDescending(static group => group.Count)
                .Take(GroupsNamedMax)
                .Select(group => SharedLabels.Describe(site, group))
                .Where(static text => text.Length > 0),
        ];

    public static OutageSummary Of(NodeStatus status)
    {
        var state = status.State;
        object[] inputs = [state.Incidents, state.NodeBoots, status.TopologyStatus.Topology];
        if (
            Last.TryGetValue(state.Agents, out var last)
            && (
                last.inputs.SequenceEqual(inputs, ReferenceEqualityComparer.Instance)
                || (
                    last.isOfMassOutage
                    && AgentSummary.IsMassOutage(state)
                    && (status.At - last.at).Duration() < ReusedInMassOutageFor
                )
            )
        )
        {
            return last;
        }

        var summary = new OutageSummary(status, inputs);
        Last.AddOrUpdate(state.Agents, summary);
        return summary;
    }

    /// <summary>It waits for a person, and neither an owner nor a maintenance window says who that is.</summary>
    public static bool NeedsOwner(NodeStatus status, Outage outage, long nowUnixMs) =>
        outage.WaitsFor(nowUnixMs) == OutageWait.Person
        && outage.Owner.Length == 0
        && !status.State.NotificationRules.IsInMaintenance(outage.Node, nowUnixMs);

    /// <summary>Failures and conditions have their own codes, so this names the unowned nodes that only the scheduler keeps out.</summary>
    public static IEnumerable<HealthProblem> Problems(NodeStatus status, long nowUnixMs)
    {
        var all = Of(status).All;
        var unowned = all.Where(one =>
                one.Holds.All(static hold => hold.End is not null) && NeedsOwner(status, one, nowUnixMs)
            )
            .ToList();
        if (unowned is [{ Scheduler.State: var state } first, ..])
        {
            var name = status.Of(first.Node);
            yield return HealthProblem.Warning(
                "out_of_service",
                null,
                unowned.Count == 1
                    ? $"{name} is out of service and has no owner; {state.Summary}"
                    : $"{Hosts(unowned)} are out of service and have no owner; {name} is {state.Summary}",
                $"see rasctl nodes out; take the outage with rasctl nodes take {name}"
                    + (state.Command.Length > 0 ? $", or return the node with: {state.Command}" : "")
            );
        }

        if (all.Where(one => one.IsOverdue(nowUnixMs)).ToList() is [_, ..] overdue)
        {
            yield return HealthProblem.Warning(
                "outage_overdue",
                null,
                $"{Hosts(overdue)} {(overdue.Count == 1 ? "is" : "are")} still out of service after the due date",
                "see rasctl nodes out; to move the date: rasctl nodes note NODE --due 3d"
            );
        }

        string Hosts(List<Outage> some) => HostList.Compress(some.Select(one => status.Of(one.Node)), HostsLength);
    }

    private IEnumerable<List<NodeId>> FailedTogether()
    {
        var (group, last) = (new List<NodeId>(), 0L);
        foreach (var outage in All.Where(static one => one.Holds[0].Kind is HoldKind.Failure or HoldKind.Condition))
        {
            if (outage.SinceUnixMs - last > TogetherMs)
            {
                yield return group;
                group = [];
            }

            group.Add(outage.Node);
            last = outage.SinceUnixMs;
        }

        yield return group;
    }
}
