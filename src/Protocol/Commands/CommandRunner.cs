using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Runs on the master. It decides each command once and before its deadline, and appends its result (S19).</summary>
/// <remarks>A command that changes something leaves its own entry, which carries its ticket, and then a
/// <see cref="EntryPayload.CommandFinished"/>. If the master fails between the two, the next one appends the result. Any other command
/// leaves only the result.</remarks>
/// <param name="apply">Appends the entry of a command, if it needs one, or refuses it.</param>
internal sealed class CommandRunner(
    StateVersions states,
    IReplicatedLog log,
    INodeDirectory nodes,
    Func<long?> nowUnixMs,
    Func<EntryPayload.Command, MasterReply> apply
)
{
    private ClusterState State => states.Appended;

    /// <returns>Empty if the command is decided, or must wait. Its server repeats it until the log has its result.</returns>
    public MasterReply Decide(EntryPayload.Command command, CommandTicket ticket)
    {
        if (State.Commands.Find(ticket.Id) is not null)
        {
            return "";
        }

        if (WhyNotNow() is { } notNow)
        {
            return notNow;
        }

        if (nowUnixMs() > ticket.DeadlineUnixMs)
        {
            return Finish(ticket, Expired(ticket));
        }

        var reply = apply(command);
        if (State.Commands.Unfinished is not null)
        {
            Continue();
            return "";
        }

        return reply switch
        {
            { Code: RefusalCode.SuccessorBehind } => reply,
            { Code: RefusalCode.TryAgain } => "",
            { IsRefused: true } => Finish(ticket, new CommandResult.Refused(RefusalKind.Precondition, reply.Refusal)),

            // The decision on an order is always an entry, so this one is waiting for its turn.
            _ when command is EntryPayload.OrderRequested => "",
            _ => Finish(ticket, new CommandResult.Unchanged()),
        };
    }

    /// <summary>Appends a result that a server proposes, such as its own refusal, unless the command has one.</summary>
    public MasterReply Record(EntryPayload.CommandFinished proposed)
    {
        if (State.Commands.Settles(proposed))
        {
            return "";
        }

        var (ticket, result) = proposed;
        var isLateStart = result is CommandResult.Incomplete && nowUnixMs() > ticket.DeadlineUnixMs;
        return WhyNotNow() ?? Finish(ticket, result is CommandResult.Never || isLateStart ? Expired(ticket) : result);
    }

    /// <summary>Appends the result of the unfinished command once it has one.</summary>
    public void Continue()
    {
        if (
            log.IsReady
            && State.Commands.Unfinished is { Payload: EntryPayload.Command { Ticket: { } ticket } command } entry
            && ResultOf(entry, command) is { } result
        )
        {
            Finish(ticket, result);
        }
    }

    /// <returns>Null: it is still being carried out.</returns>
    private CommandResult? ResultOf(Entry entry, EntryPayload.Command command)
    {
        switch (command)
        {
            case EntryPayload.Ordered ordered:
                return State.Orders.Unfinished?.Index == entry.Index
                    ? null
                    : OrderResults.Of(entry.Index, ordered, nodes.NameOf);

            // A handover has succeeded once the term has changed. Until then, asking again tells whether it has failed.
            case EntryPayload.HandoverAsked when entry.Term == log.Term:
                return apply(command) is { IsRefused: true } failed
                    ? new CommandResult.Refused(RefusalKind.Precondition, failed.Refusal)
                    : null;
            default:
                return new CommandResult.Done(entry.Index);
        }
    }

    /// <returns>Null: a result can be appended. Empty: the command must wait for another.</returns>
    private MasterReply? WhyNotNow()
    {
        if (State.FeatureLevel < FeatureLevels.Commands)
        {
            return new("this needs every member to be upgraded");
        }

        if (State.Commands.Unfinished is not null)
        {
            return new("");
        }

        // If a result were evicted before its deadline, a retry of that command would be done again.
        return
            State.Commands.NextEvicted?.Payload is EntryPayload.CommandFinished oldest
            && oldest.Ticket.DeadlineUnixMs >= nowUnixMs()
            ? new MasterReply(
                $"the cluster holds {CommandRecord.ResultsMax} results until their deadlines; wait, and use shorter deadlines or host lists"
            )
            : (MasterReply?)null;
    }

    /// <summary>The lack of a result proves that a command was never done only if no result can have been lost since it was sent
    /// (S21).</summary>
    private CommandResult Expired(CommandTicket ticket)
    {
        var earliest = ticket.DeadlineUnixMs - CommandTicket.LifetimeMaxMs;

        // Only a cluster that an earlier release bootstrapped has a first entry without a time.
        var wasUpgraded = State.BootstrapEntry?.UnixMs is null && State.Commands.SinceUnixMs >= earliest;
        return State.LostHistory.UnixMs >= earliest ? new CommandResult.Unknown("the cluster has lost part of its log")
            : State.Commands.NextEvicted?.UnixMs >= earliest
                ? new CommandResult.Unknown("its result may have been forgotten")
            : wasUpgraded ? new CommandResult.Unknown("the cluster kept no results during its upgrade")
            : new CommandResult.Never();
    }

    /// <summary>If the log takes no entry now, the next copy of the command or the next <see cref="Continue"/> tries again.</summary>
    private MasterReply Finish(CommandTicket ticket, CommandResult result)
    {
        log.Propose(new EntryPayload.CommandFinished(ticket, result));
        return "";
    }
}
