using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Options;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Conditions;

/// <summary>What operators do to conditions. Each action is audited first, and throws an <see cref="RpcException"/> if it is refused.</summary>
internal sealed class ConditionActions(
    CurrentMap map,
    ConditionWriter writer,
    AuditedChanges audited,
    NodeOptions options
)
{
    public Task<V1.ChangedNodes> QuarantineAsync(V1.QuarantineRequest request, CancellationToken stop)
    {
        var warrant = ClusterService.Signed(request.By, request.Why);
        var condition = Condition.OfQuarantine($"by {warrant.By}{(warrant.Why.Length > 0 ? $": {warrant.Why}" : "")}");
        var changes = Nodes(request.Hosts)
            .Where(node => !map.Book.Conditions.IsQuarantined(node))
            .Select(node => new NodeChange(node, limit => writer.SetAsync(node, condition, warrant.By, limit)));
        return RunAsync("quarantine", "start", warrant, [.. changes], stop);
    }

    public Task<V1.ChangedNodes> ReleaseAsync(V1.QuarantineRequest request, CancellationToken stop)
    {
        var warrant = ClusterService.Signed(request.By, request.Why);
        var changes = Clearing(request.Hosts, static one => one.Type == Condition.Quarantine, warrant);
        return RunAsync("quarantine", "release", warrant, changes, stop);
    }

    public Task<V1.ChangedNodes> ClearAsync(V1.ClearConditionsRequest request, CancellationToken stop)
    {
        var (type, subject) = (request.Type, request.Subject);
        if (type == Condition.Quarantine)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, "a quarantine ends with: rasctl nodes release"));
        }

        RequireType(type);
        var warrant = ClusterService.Signed(request.By, request.Why);
        var detail = $"{(type.Length > 0 ? type : "conditions")} {subject}".TrimEnd();
        return RunAsync("clear", detail, warrant, Clearing(request.Hosts, Matches, warrant), stop);

        bool Matches(Condition one) =>
            (type.Length == 0 ? one.Type != Condition.Quarantine : one.Type == type)
            && (subject.Length == 0 || one.Subject == subject);
    }

    /// <summary>Fails for a type that no rule of this server sets, and that no retained incident has. An empty one stands for any.</summary>
    public void RequireType(string type)
    {
        string[] others = [Condition.Quarantine, Fault.Check, Fault.ProcessCrash, SelCauses.ConditionType];
        var known = ConditionRule
            .BuiltIn.Keys.Concat(others)
            .Concat(options.KernelLogs.Rules.Select(static rule => rule.Sets))
            .Concat(map.Book.Incidents.Values.Select(static incident => incident.Condition?.Condition.Type))
            .OfType<string>();
        if (type.Length > 0 && !known.Contains(type))
        {
            var problem =
                $"unknown condition type {Spelling.Shown(type)}; rasctl classify --list-rules lists the built-in ones";
            throw new RpcException(new(StatusCode.NotFound, problem + NodeResolver.Guess(type, known.Distinct())));
        }
    }

    private static RpcException Refused(string why) => new(new(StatusCode.FailedPrecondition, why));

    private EquatableArray<NodeId> Nodes(string hosts) =>
        map.Master is null ? throw Refused("this node knows of no master; see rasctl status") : map.Nodes.All(hosts);

    private List<NodeChange> Clearing(string hosts, Func<Condition, bool> matches, Warrant warrant) =>
        [
            .. from node in Nodes(hosts)
            from record in map.Book.Conditions.ActiveOf(node)
            where matches(record.Condition)
            select new NodeChange(node, limit => writer.ClearAsync(node, record.Condition.Key, warrant.By, limit)),
        ];

    private async Task<V1.ChangedNodes> RunAsync(
        string action,
        string detail,
        Warrant warrant,
        List<NodeChange> changes,
        CancellationToken stop
    )
    {
        if (changes.Count == 0)
        {
            return new();
        }

        var nodes = changes.Select(static change => change.Node).Distinct().ToList();
        var audit = new EntryPayload.Audited(action, nodes[0], detail, warrant) { MoreNodes = [.. nodes.Skip(1)] };
        var refusal = await audited.CommitAsync(audit, changes, stop).ConfigureAwait(false);
        return refusal.Length > 0
            ? throw Refused(refusal)
            : new() { Hosts = HostList.Compress(nodes.Select(map.Name)), Count = (uint)nodes.Count };
    }
}
