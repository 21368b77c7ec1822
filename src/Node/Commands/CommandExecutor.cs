using ClusterRas.Local;
using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using ClusterRas.Security;
using ClusterRas.Views;
using ClusterRas.Wire;
using Grpc.Core;

namespace ClusterRas.Node.Commands;

/// <summary>The one way for an operator to change the cluster. It has the master decide a command, and returns the result that the log has
/// for its id, whichever server's attempt produced it (S19).</summary>
/// <remarks>Its methods throw an <see cref="RpcException"/> unless the command is done or has changed nothing.</remarks>
internal sealed class CommandExecutor(
    StatusFeed feed,
    ClusterClient cluster,
    UntrackedCommands untracked,
    ArchiveAccess archive,
    MasterClock clock
)
{
    /// <summary>Reads a command's id, deadline and author.</summary>
    /// <param name="request">Without the fields that may differ between the attempts.</param>
    public CommandCall Begin(ServerCallContext context, Google.Protobuf.IMessage request, string by, string why) =>
        CommandCall.Of(context, request, by, why, clock.Now);

    /// <param name="make">Makes the order from a current status.</param>
    public Task<CommandOutcome> OrderAsync(CommandCall call, Func<NodeStatus, Order> make) =>
        RunAsync(call, status => (CommandPlan)call.Request(make(status), status));

    /// <inheritdoc cref="RunAsync(CommandCall, Func{NodeStatus, Task{CommandPlan}})"/>
    public Task<CommandOutcome> RunAsync(CommandCall call, Func<NodeStatus, CommandPlan> prepare) =>
        RunAsync(call, status => Task.FromResult(prepare(status)));

    /// <param name="prepare">Resolves the request's names in a current status, or refuses it with an <see cref="RpcException"/>. It is not
    /// called for a command that already has a result.</param>
    public async Task<CommandOutcome> RunAsync(CommandCall call, Func<NodeStatus, Task<CommandPlan>> prepare)
    {
        var admitted = await feed.ReadAsync().WaitAsync(call.Stop);
        var status = await TryCatchUpAsync(call, call.MasterWithin) ?? throw await NoMasterAsync(call);
        if (status.State.FeatureLevel < FeatureLevels.Commands)
        {
            var plan = IsExpired(call) ? throw Unsent(call, "the deadline has passed") : await PlanAsync(status);
            var changes = await untracked.RunAsync(plan, call.Stop);
            return await ReplyAsync(
                call,
                changes.Count > 0 ? new CommandResult.Done(default) : new CommandResult.Unchanged(),
                changes
            );
        }

        while (true)
        {
            if (ResultIn(status, call) is { } result && (result is not CommandResult.Incomplete || IsExpired(call)))
            {
                return await ReplyAsync(call, result, await ChangesAsync(status, result, call.Stop));
            }

            if (await AttemptAsync(call, status, PlanAsync) is { } outcome)
            {
                return outcome;
            }

            status = await feed.ReadAsync().WaitAsync(call.Stop);
            if (ResultIn(status, call) is null)
            {
                status = (await TryCatchUpAsync(call, Timeout.InfiniteTimeSpan))!;
            }
        }

        async Task<CommandPlan> PlanAsync(NodeStatus current)
        {
            await RequireStillAuthorizedAsync(call, admitted, current);
            return await prepare(current);
        }
    }

    private static CommandResult? ResultIn(NodeStatus status, CommandCall call) =>
        status.State.Commands.Find(call.Ticket.Id) switch
        {
            null => null,

            // A lookup, which does not know the request, records its result with the digest 0.
            { Ticket.Digest: var digest } known when digest == 0 || digest == call.Ticket.Digest => known.Result,
            _ => throw new RpcException(
                new(
                    StatusCode.InvalidArgument,
                    "another request has used this Idempotency-Key; give each command a new random one"
                )
            ),
        };

    /// <summary>This server may have admitted the caller before it had the log's newest revocations.</summary>
    private static async Task RequireStillAuthorizedAsync(CommandCall call, NodeStatus admitted, NodeStatus current)
    {
        if (call.Caller is not { Credential: { } credential } caller)
        {
            return;
        }

        var revocations = current.State.Revocations;
        try
        {
            // A user who signs out after submitting a command still means it.
            if (caller.Session is { } session && revocations.Sessions.EndedUnixMs(session.Id) < call.Audit.UnixMs)
            {
                throw new CredentialException("the session was ended by signing out");
            }

            if (revocations.Serials.Contains(credential.Serial))
            {
                throw new CredentialException($"the credential of {credential.Name} is revoked");
            }

            if (revocations.Count > admitted.State.Revocations.Count && caller.VerifyTokenAsync is { } verify)
            {
                await verify();
            }
        }
        catch (CredentialException error)
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, $"{error.Message}; nothing was changed"));
        }
    }

    private static RpcException Unsent(CommandCall call, string cause)
    {
        call.Trailers.Add(CommandHeaders.Result, CommandHeaders.NotSent);
        return new(new(StatusCode.Unavailable, $"{cause}, so nothing was changed"));
    }

    private bool IsExpired(CommandCall call) => clock.UnixMs > call.Ticket.DeadlineUnixMs;

    /// <summary>Proposes the command, or this server's verdict on it, once.</summary>
    /// <returns>The outcome if this attempt has run the command's steps. Otherwise the log has the result, or the attempt must be
    /// repeated.</returns>
    private async Task<CommandOutcome?> AttemptAsync(
        CommandCall call,
        NodeStatus status,
        Func<NodeStatus, Task<CommandPlan>> prepare
    )
    {
        if (IsExpired(call))
        {
            await RecordAsync(call, new CommandResult.Never());
            return null;
        }

        CommandPlan plan;
        try
        {
            plan = await prepare(status);
        }
        catch (RpcException error)
            when (call.HasOwnId && ResultIn(status, call) is null && CommandResults.RefusalOf(error) is { } refusal)
        {
            // Without this record, a copy that a hung server holds could still be accepted.
            await RecordAsync(call, refusal);
            return null;
        }

        await (
            plan switch
            {
                CommandPlan.Nothing => RecordAsync(call, new CommandResult.Unchanged()),
                CommandPlan.One one => ProposeAsync(call, one.Command with { Ticket = call.Ticket }),
                CommandPlan.Steps => RecordAsync(call, new CommandResult.Incomplete()),
            }
        );

        var mayBeIncomplete = plan is CommandPlan.Steps || ResultIn(status, call) is not null;
        if (
            !mayBeIncomplete
            || ResultIn(await feed.ReadAsync().WaitAsync(call.Stop), call) is not CommandResult.Incomplete
        )
        {
            return null;
        }

        var changes = await untracked.RunAsync(plan, call.Stop);
        var done = new CommandResult.Done(default);
        await RecordAsync(call, done);
        return await ReplyAsync(call, done, changes);
    }

    private Task RecordAsync(CommandCall call, CommandResult result) =>
        ProposeAsync(call, new EntryPayload.CommandFinished(call.Ticket, result));

    private async Task ProposeAsync(CommandCall call, EntryPayload proposal)
    {
        try
        {
            var answer = await cluster.CommitAsync(proposal, UntrackedCommands.Policy, call.Stop);
            if (answer.Status == CommitStatus.SuccessorBehind)
            {
                await RecordAsync(call, new CommandResult.Refused(RefusalKind.Precondition, answer.Reason));
            }
            else if (answer.Status == CommitStatus.Refused)
            {
                throw new RpcException(new(StatusCode.FailedPrecondition, answer.Reason));
            }
        }
        catch (CoreRestartedException)
        {
            // The id makes it safe to ask the next core.
        }
    }

    /// <returns>A status that has all that the master had committed when this was called; null: no master has answered in time.</returns>
    private async Task<NodeStatus?> TryCatchUpAsync(CommandCall call, TimeSpan within)
    {
        var barrier = await cluster.CommitAsync(
            new EntryPayload.NoOp(),
            CommitPolicy.Repeatable.Within(within),
            call.Stop
        );

        // A new cluster commits its feature level before any boot.
        return barrier.IsCommitted
            ? await feed.WatchAsync(call.Stop).FirstAsync(static one => !one.State.NodeBoots.IsEmpty, call.Stop)
            : null;
    }

    private async Task<RpcException> NoMasterAsync(CommandCall call)
    {
        var status = await feed.ReadAsync().WaitAsync(call.Stop);
        var cause =
            status.Master is null ? "knows no master"
            : status.IsCatchingUp ? "is still catching up with the master"
            : "got no answer from the master";
        return Unsent(call, $"{status.OwnName()} {cause}");
    }

    private async Task<List<Entry>> ChangesAsync(NodeStatus status, CommandResult result, CancellationToken stop)
    {
        if (result is not CommandResult.Done { Entry: { Value: > 0 } index })
        {
            return [];
        }

        var entry = status.State.Audit.Entries.FindLast(one => one.Index == index)
            ?? (await archive.TryReadAsync(status, 0, reader => reader?.FindAuditEntry(index.Value), stop)).Result;
        return entry is null
            ? throw new RpcException(
                new(
                    StatusCode.Unavailable,
                    $"the command is done, but {status.OwnName()} lacks its audit entry {index}"
                )
            )
            : [entry];
    }

    private async Task<CommandOutcome> ReplyAsync(CommandCall call, CommandResult result, List<Entry> changes)
    {
        call.Trailers.Add(CommandHeaders.Result, EnumNames.Word(CommandResults.Reply(result).Result));
        if (CommandResults.ErrorOf(result) is not { } error)
        {
            return new(await feed.ReadAsync().WaitAsync(call.Stop), changes);
        }

        // A caller whose clock is behind would otherwise not see why all its commands expire.
        throw result is CommandResult.Never
            ? new(new(error.StatusCode, $"{error.Status.Detail}; the cluster's time is {clock.Now:u}"))
            : error;
    }
}
