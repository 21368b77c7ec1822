using ClusterRas.Codec;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Commands;

/// <summary>Converts between the results of commands and the APIs' replies and errors.</summary>
internal static class CommandResults
{
    public static V1.GetCommandReply Reply(CommandResult result)
    {
        var wire = CommandEntries.Write(result);
        return new()
        {
            Result = wire.State,
            Message = Describe(result),
            LogIndex = wire.Entry,
        };
    }

    /// <returns>Null: the command is done, or has changed nothing.</returns>
    public static RpcException? ErrorOf(CommandResult result) =>
        result switch
        {
            CommandResult.Done or CommandResult.Unchanged => null,
            CommandResult.Refused refused => new(new(CodeOf(refused.Kind), refused.Reason)),
            CommandResult.Never => new(new(StatusCode.FailedPrecondition, Describe(result))),
            CommandResult.Unknown or CommandResult.Incomplete => new(new(StatusCode.Unknown, Describe(result))),
        };

    /// <returns>Null: the error is this server's own, so another server might accept the command.</returns>
    public static CommandResult.Refused? RefusalOf(RpcException error) =>
        Enum.GetValues<RefusalKind>()
            .Where(kind => CodeOf(kind) == error.StatusCode)
            .Select(kind => new CommandResult.Refused(kind, error.Status.Detail))
            .FirstOrDefault();

    private static string Describe(CommandResult result) =>
        result switch
        {
            CommandResult.Done => "the command is done",
            CommandResult.Unchanged => "nothing was changed, because the cluster was already as requested",
            CommandResult.Refused refused => refused.Reason,
            CommandResult.Never => "no master accepted the command before its deadline, so nothing was changed",
            CommandResult.Unknown unknown =>
                $"the command's deadline has passed, but {unknown.Reason}; the audit log shows whether it is in effect",
            CommandResult.Incomplete => "the command has several steps, and some may be missing; repeat it",
        };

    private static StatusCode CodeOf(RefusalKind kind) =>
        kind switch
        {
            RefusalKind.Invalid => StatusCode.InvalidArgument,
            RefusalKind.NotFound => StatusCode.NotFound,
            RefusalKind.Replaced => StatusCode.Aborted,
            _ => StatusCode.FailedPrecondition,
        };
}
