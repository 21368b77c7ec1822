using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>Lists refused joins, and has the master mark those that an operator approves. The agent joins at its next attempt.</summary>
internal sealed class JoinApprovals(
    CurrentTopology currentTopology,
    CommandExecutor commands,
    UntrackedCommands untracked
)
{
    private const int PageMax = 1000;

    public V1.ListRefusedJoinsReply List(V1.ListRefusedJoinsRequest request)
    {
        var (state, hosts) = (
            currentTopology.State,
            request.Hosts.Length == 0 ? null : NodeResolver.Parse(request.Hosts)
        );
        var names = state
            .RefusedJoins.Names.Where(name => string.CompareOrdinal(name, request.After) > 0)
            .Where(name => hosts?.Contains(name) != false)
            .Take(PageMax + 1)
            .ToList();
        return new()
        {
            Joins = { names.Take(PageMax).SelectMany(state.RefusedJoins.Of).Select(join => View(state, join)) },
            More = names.Count > PageMax,
        };
    }

    public async Task<V1.ChangedNodes> ApproveAsync(V1.ApproveJoinsRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        var outcome = await commands.RunAsync(call, Prepare);
        var names = outcome
            .Changes.SelectMany(static entry => ((Order.Approve)((EntryPayload.Ordered)entry.Payload).Order).Joins)
            .Select(static join => join.Name)
            .ToList();
        return new()
        {
            Hosts = HostList.Compress(names),
            Count = (uint)names.Count,
            Order = outcome.Index,
        };

        CommandPlan Prepare(NodeStatus status)
        {
            var orders = Approvable(status.State, request)
                .Select(static join => new WaitingJoin(join.Name, join.Source, join.Boot))
                .Chunk(Order.Approve.JoinsMax)
                .Select(batch =>
                    UntrackedCommands.Request(new Order.Approve([.. batch], call.Audit), status.CommitIndex)
                );
            return untracked.PlanOf([.. orders], call.Stop);
        }
    }

    /// <summary>One waiting join for each selected name.</summary>
    /// <exception cref="RpcException">The selection is empty or ambiguous, or one of the refusals cannot be approved.</exception>
    internal static List<EntryPayload.AgentJoinRequested> Approvable(ClusterState state, V1.ApproveJoinsRequest request)
    {
        var (hosts, source) = (NodeResolver.Parse(request.Hosts), SourceOf(request.Address));
        var waiting = state
            .RefusedJoins.All.Where(join => hosts.Contains(join.Request.Name))
            .Where(join => source is null || join.Request.Source == source)
            .ToList();
        if (waiting.Count == 0)
        {
            throw new RpcException(
                new(StatusCode.NotFound, "no refused join matches; rasctl nodes refused lists them")
            );
        }

        if (
            waiting.GroupBy(static join => join.Request.Name).FirstOrDefault(static same => same.Count() > 1) is
            { } rivals
        )
        {
            var sources = string.Join(" and ", rivals.Select(static join => join.Request.Source));
            throw AgentCall.Refused(
                $"{rivals.Key} asks from {sources}: choose one with --address. Nothing was approved"
            );
        }

        return waiting.Find(static join => !join.Refusal.IsApprovable) is { } wrong
            ? throw AgentCall.Refused(
                $"an approval does not help {wrong.Request.Name}: {wrong.Refusal.Reason}. Nothing was approved"
            )
            : waiting.ConvertAll(static join => join.Request);
    }

    private static string? SourceOf(string address)
    {
        if (address.Length == 0)
        {
            return null;
        }

        return HostPort.TryParse(address, TopologyDie.GrpcPortDefault, out var place) && !place.IsName
            ? place.Host
            : throw AgentCall.Invalid("the address must be an IP address that rasctl nodes refused shows");
    }

    private static V1.RefusedJoin View(ClusterState state, EntryPayload.JoinRefused join) =>
        new()
        {
            Name = join.Request.Name,
            Source = IPAddress.TryParse(join.Request.Source, out var source) ? source.ToString() : join.Request.Source,
            Cause = (V1.JoinRefusalCause)join.Refusal.Cause,
            Reason = join.Refusal.Reason,
            SinceUnixMs = (ulong)Math.Max(0, join.SinceUnixMs),
            Approvable = join.Refusal.IsApprovable,
            Approved = join.Request.IsApproved,
            BoundAddresses =
            {
                (state.Agents.Find(join.Request.Name)?.Addresses ?? []).Select(static address => address.ToString()),
            },
        };
}
