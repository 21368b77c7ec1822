using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>The ways out where no majority can help: operators look, and order what they have seen.</summary>
internal sealed class RecoveryOperations(
    StatusFeed feed,
    StatusView view,
    CurrentTopology currentTopology,
    ClusterClient cluster
)
{
    /// <summary>One fsync and an election by oneself; a disk that takes longer than this is no basis for a cluster.</summary>
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(10);

    /// <summary>What this node has left.</summary>
    public async Task<V1.Survivor> SurvivorAsync()
    {
        if ((await feed.ReadAsync()).Store is not null)
        {
            throw Refused(StoreStatus.NoRecovery);
        }

        var state = await feed.ReadSurvivorAsync();
        return SurvivorView.Of(state, view.Name(state.Node));
    }

    /// <summary>Who would go on, from what is given.</summary>
    public V1.PlanRecoveryReply Plan(V1.PlanRecoveryRequest request)
    {
        var (survivors, lost) = Read(request);
        var (plan, problems) = RecoveryPlan.Draw(currentTopology.Topology, survivors, lost, currentTopology.Former);
        var reply = new V1.PlanRecoveryReply();
        reply.Problems.AddRange(problems);
        if (plan is not null)
        {
            reply.Epoch = (ulong)plan.Epoch;
            reply.ChosenNodeName = view.Name(plan.Chosen.Node);
            reply.LostNodeNames.AddRange(plan.Lost.Select(voter => view.Name(voter.Node)));
            reply.Confirmation = plan.Confirmation;
        }

        return reply;
    }

    /// <summary>Has this very node go on alone, if the plan is still the one that was confirmed.</summary>
    public async Task<V1.RecoverReply> RecoverAsync(
        V1.RecoverRequest request,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        if (!request.Fenced)
        {
            throw Refused("confirm that the lost nodes are fenced (--i-have-fenced); nothing was changed");
        }

        var (survivors, lost) = Read(request.Plan ?? new V1.PlanRecoveryRequest());
        var order = new RecoveryOrder(survivors, lost, request.Confirmation, audit);
        var after = await OrderAsync(
            nonce => new Input.RecoveryOrdered(nonce, order),
            "written to disk",
            "it is cancelled unless the write has just completed",
            stop
        );
        return new V1.RecoverReply
        {
            MasterNodeName = after.Master is { } master ? view.Name(master) : "",
            Term = (ulong)after.Term.Value,
        };
    }

    /// <summary>Has this very node found the cluster although control nodes are missing, or ledgers were lost.</summary>
    public async Task<V1.InitReply> FoundAsync(
        EquatableArray<NodeId> without,
        bool startsEmpty,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        NodeStatus after;
        if (startsEmpty && currentTopology.State.LostHistory.IsUnconfirmed)
        {
            // Emptied servers have bootstrapped before they noticed the loss, so only the admin's decision is missing.
            await cluster.CommitOrThrowAsync(new EntryPayload.LedgerLossAccepted(audit), stop);
            after = await feed.ReadAsync();
        }
        else
        {
            after = await OrderAsync(
                nonce => new Input.BootstrapOrdered(nonce, without, audit) { StartsEmpty = startsEmpty },
                "committed",
                "it may still complete",
                stop
            );
        }

        var shown = view.Of(after);
        return new V1.InitReply
        {
            MasterNodeName = after.Master is { } master ? view.Name(master) : "",
            Cluster = shown.Cluster,
        };
    }

    private async Task<NodeStatus> OrderAsync(
        Func<ulong, Input> order,
        string done,
        string otherwise,
        CancellationToken stop
    )
    {
        var result = await cluster.AskAsync(order, Within, stop);
        if (result.IsTimedOut)
        {
            throw Refused(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"the request was accepted but not {done} within {Within.TotalSeconds} s; {otherwise}: see rasctl audit"
                )
            );
        }

        return result.IsCommitted ? await feed.ReadAsync() : throw Refused(result.Reason);
    }

    private (EquatableArray<SurvivorState> Said, EquatableArray<NodeId> Lost) Read(V1.PlanRecoveryRequest request)
    {
        if (request.Survivors.Count > Limits.NodeCountMax || request.LostNodeNames.Count > Limits.NodeCountMax)
        {
            throw new RpcException(
                new Status(StatusCode.InvalidArgument, $"too many nodes; the limit is {Limits.NodeCountMax}")
            );
        }

        if (request.LostNodeNames.FirstOrDefault(name => currentTopology.Find(name) is { IsAgent: true }) is { } agent)
        {
            throw Refused($"{agent} is an agent, and recovery is only about servers");
        }

        var unknown = request.LostNodeNames.Where(name => currentTopology.Find(name) is null).ToArray();
        if (unknown.Length > 0)
        {
            throw new RpcException(
                new Status(
                    StatusCode.NotFound,
                    $"not in the topology: {string.Join(", ", unknown)}; it has {string.Join(", ", currentTopology.Topology.Nodes.Select(node => node.Name))}"
                )
            );
        }

        return (
            new([.. request.Survivors.Select(SurvivorView.Read)]),
            new([.. request.LostNodeNames.Select(name => currentTopology.Find(name)!.Value)])
        );
    }

    private static RpcException Refused(string why) => new(new Status(StatusCode.FailedPrecondition, why));
}
