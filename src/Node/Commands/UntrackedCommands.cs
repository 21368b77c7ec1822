using System.Security.Cryptography;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Commands;

/// <summary>Commits commands without a ticket, which leave no result in the log: those of rasd itself, the steps of a large command, and
/// all commands during an upgrade from feature level 9.</summary>
/// <remarks>Its methods throw an <see cref="RpcException"/> for a refusal.</remarks>
internal sealed class UntrackedCommands(StatusFeed feed, ClusterClient cluster)
{
    /// <summary>A handover is repeated while its successor is behind, which on a busy cluster lasts only a moment.</summary>
    public static readonly CommitPolicy Policy = CommitPolicy.Once with { CatchUpWithin = TimeSpan.FromSeconds(2) };

    /// <summary>The request for an order, with a new id.</summary>
    /// <param name="after">The commit index of the state from which the order was made.</param>
    public static EntryPayload.OrderRequested Request(Order order, LogIndex after) =>
        new(order with { Id = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) }, after);

    /// <returns>The nodes that the order has changed.</returns>
    public async Task<EquatableArray<Fabric.NodeId>> OrderAsync(
        NodeStatus status,
        Order order,
        CancellationToken stop
    ) =>
        await CommitAsync(Request(order, status.CommitIndex), stop) is { Payload: EntryPayload.Ordered decision }
            ? decision.Order.Nodes
            : [];

    /// <summary>A plan that commits these commands in turn.</summary>
    public CommandPlan PlanOf(IReadOnlyList<EntryPayload.Command> commands, CancellationToken stop) =>
        commands switch
        {
            [] => new CommandPlan.Nothing(),
            [var only] => new CommandPlan.One(only),
            _ => new CommandPlan.Steps(() => CommitAllAsync(commands, stop)),
        };

    /// <returns>The audit entries.</returns>
    public async Task<List<Entry>> RunAsync(CommandPlan plan, CancellationToken stop) =>
        plan switch
        {
            CommandPlan.Nothing => [],
            CommandPlan.One one => await CommitAsync(one.Command, stop) is { } entry ? [entry] : [],
            CommandPlan.Steps steps => await steps.RunAsync(),
        };

    private async Task<List<Entry>> CommitAllAsync(IReadOnlyList<EntryPayload.Command> commands, CancellationToken stop)
    {
        var changes = new List<Entry>();
        foreach (var (number, command) in commands.Index())
        {
            try
            {
                changes.AddRange(await RunAsync(command, stop));
            }
            catch (RpcException error) when (changes.Count > 0)
            {
                var detail =
                    $"only {number} of {commands.Count} steps were done; see rasctl audit. The next failed: {error.Status.Detail}";
                throw new RpcException(new(error.StatusCode, detail));
            }
        }

        return changes;
    }

    /// <returns>Its audit entry; null: it has changed nothing.</returns>
    private async Task<Entry?> CommitAsync(EntryPayload.Command command, CancellationToken stop)
    {
        if (await cluster.CommitAsync(command, Policy, stop) is { IsCommitted: false } refused)
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, refused.Reason));
        }

        var after = await feed.ReadAsync().WaitAsync(stop);
        if (command is not EntryPayload.OrderRequested request)
        {
            return after.State.Audit.FindCommand(command);
        }

        if (after.State.Orders.Find(request.Order.Id) is not { Payload: EntryPayload.Ordered decision } entry)
        {
            throw new RpcException(
                new(StatusCode.Unknown, "the master has decided, but its decision is no longer here; see rasctl audit")
            );
        }

        var result = OrderResults.Of(entry.Index, decision, after.Nodes.NameOf);
        return CommandResults.ErrorOf(result) is { } error ? throw error
            : result is CommandResult.Done ? entry
            : null;
    }
}
