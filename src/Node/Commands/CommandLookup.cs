using ClusterRas.Local;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Commands;

/// <summary>Tells what became of a command, on any server.</summary>
internal sealed class CommandLookup(StatusFeed feed, ClusterClient cluster, MasterClock clock)
{
    private static readonly TimeSpan RecordWithin = TimeSpan.FromSeconds(2);

    public async Task<V1.GetCommandReply> FindAsync(V1.GetCommandRequest request, CancellationToken stop)
    {
        var id = CommandCall.IdOf(request.Id);
        var (status, isCurrent) = await feed.TryReadCurrentAsync(cluster, stop);
        var isExpired = request.DeadlineUnixMs > 0 && request.DeadlineUnixMs < (ulong)clock.UnixMs;
        if (isCurrent && isExpired && status.State.Commands.Find(id) is null)
        {
            if (status.State.FeatureLevel < FeatureLevels.Commands)
            {
                return CommandResults.Reply(
                    new CommandResult.Unknown("the cluster keeps no results during its upgrade")
                );
            }

            // The record makes the answer final even if the next master's clock is behind.
            var ticket = new CommandTicket(id, Digest: 0, (long)request.DeadlineUnixMs);
            var never = new EntryPayload.CommandFinished(ticket, new CommandResult.Never());
            await cluster.CommitAsync(never, CommitPolicy.Repeatable.Within(RecordWithin), stop);
            status = await feed.ReadAsync().WaitAsync(stop);
        }

        if (status.State.Commands.Find(id) is { } finished)
        {
            return CommandResults.Reply(finished.Result);
        }

        var cause =
            !isCurrent ? $"{status.OwnName()} cannot reach a master"
            : request.DeadlineUnixMs == 0 ? "the command has no result, and you gave no deadline"
            : isExpired ? "the master has not recorded a result yet"
            : "the command has no result yet, and its deadline has not passed";
        return new() { Result = V1.CommandState.Pending, Message = $"{cause}, so it may still take effect" };
    }
}
