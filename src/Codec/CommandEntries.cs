using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>The tickets and results of commands as generated messages and back.</summary>
public static class CommandEntries
{
    public static V1.CommandFinished Write(CommandResult result) =>
        result switch
        {
            CommandResult.Done done => new() { State = V1.CommandState.Done, Entry = (ulong)done.Entry.Value },
            CommandResult.Unchanged => new() { State = V1.CommandState.Unchanged },
            CommandResult.Refused refused => new()
            {
                State = V1.CommandState.Refused,
                Reason = refused.Reason,
                Refusal = (V1.RefusalKind)refused.Kind,
            },
            CommandResult.Never => new() { State = V1.CommandState.Never },
            CommandResult.Unknown unknown => new() { State = V1.CommandState.Unknown, Reason = unknown.Reason },
            CommandResult.Incomplete => new() { State = V1.CommandState.Incomplete },
        };

    internal static V1.CommandFinished Write(EntryPayload.CommandFinished finished)
    {
        var wire = Write(finished.Result);
        wire.Ticket = Write(finished.Ticket);
        return wire;
    }

    internal static V1.CommandTicket Write(CommandTicket ticket) =>
        new()
        {
            Id = ticket.Id,
            Digest = ticket.Digest,
            DeadlineUnixMs = (ulong)ticket.DeadlineUnixMs,
        };

    internal static CommandTicket Read(V1.CommandTicket wire, ref FieldCheck check) =>
        new(wire.Id, wire.Digest, check.Index(wire.DeadlineUnixMs, "deadline").Value);

    internal static EntryPayload.CommandFinished Read(V1.CommandFinished wire, ref FieldCheck check)
    {
        var reason = check.Text(wire.Reason, "reason");
        CommandResult? result = wire.State switch
        {
            V1.CommandState.Done => new CommandResult.Done(check.Index(wire.Entry, "entry")),
            V1.CommandState.Unchanged => new CommandResult.Unchanged(),
            V1.CommandState.Refused when Enum.IsDefined(wire.Refusal) => new CommandResult.Refused(
                (RefusalKind)wire.Refusal,
                reason
            ),
            V1.CommandState.Never => new CommandResult.Never(),
            V1.CommandState.Unknown => new CommandResult.Unknown(reason),
            V1.CommandState.Incomplete => new CommandResult.Incomplete(),
            _ => null,
        };
        if (result is null || wire.Ticket is null)
        {
            check.Refuse("a command's ticket or result is missing or out of range");
        }

        return new(Read(wire.Ticket ?? new(), ref check), result ?? new CommandResult.Never());
    }
}
