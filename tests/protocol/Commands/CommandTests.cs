using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class CommandTests
{
    private const long StartMs = 1_800_000_000_000;

    private static readonly AuditDetails Ana = new("ana", "", 1);

    private readonly AgentSite site = new(options: new ProtocolOptions { LogEntriesMax = 40 });
    private ulong lastId;

    public CommandTests()
    {
        SetClocks(StartMs);
    }

    private MiniCluster Cluster => site.Cluster;

    private long NowMs => StartMs + (Cluster.Now.Nanoseconds / 1_000_000);

    [Fact]
    public void CopyThatArrivesAfterARetryAndARelease_DoesNothing()
    {
        var quarantine = Request(new Order.Quarantine("fans", Ana));
        var done = Ask(quarantine).ShouldBeOfType<CommandResult.Done>();
        Ask(Request(new Order.Release(Ana))).ShouldBeOfType<CommandResult.Done>();

        Ask(quarantine).ShouldBe(done);

        site.State.Conditions.ActiveCount.ShouldBe(0);
        site.State.Audit.Entries[^2].Index.ShouldBe(done.Entry);
    }

    [Fact]
    public void CommandAfterItsDeadline_IsNeverDone_EvenByAMasterWhoseClockIsBehind()
    {
        var late = Request(new Order.Quarantine("fans", Ana));
        Cluster.Run(6);

        Ask(late).ShouldBe(new CommandResult.Never());
        SetClocks(StartMs - 60_000);
        Ask(late).ShouldBe(new CommandResult.Never());

        site.State.Conditions.ActiveCount.ShouldBe(0);
    }

    [Fact]
    public void Refusal_IsFinal_AlthoughItsCauseHasGone()
    {
        var transfer = new EntryPayload.HandoverAsked(new(Cluster.Master), Ana) { Ticket = Ticket() };
        var refused = Ask(transfer).ShouldBeOfType<CommandResult.Refused>();
        var successor = site.Follower;

        Ask(new EntryPayload.HandoverAsked(new(successor), Ana) { Ticket = Ticket() })
            .ShouldBeOfType<CommandResult.Done>();

        Ask(transfer).ShouldBe(refused);
        refused.Reason.ShouldContain("master already");
        Cluster.Master.ShouldBe(successor);
    }

    [Fact]
    public void HandoverThatFails_IsRefused()
    {
        var master = Cluster.Master;
        Cluster.IsLost = (_, _, message) => ((message as Message.Relayed)?.Inner ?? message) is Message.TimeoutNow;

        var result = Ask(new EntryPayload.HandoverAsked(null, Ana) { Ticket = Ticket() });

        result.ShouldBeOfType<CommandResult.Refused>().Reason.ShouldContain("is still master");
        Cluster.Master.ShouldBe(master);
    }

    [Fact]
    public void CommandThatItsMasterHasOnlyBegun_GetsItsResultFromTheNext()
    {
        var declared = InventoryFile.Read(string.Join('\n', Enumerable.Range(1, 300).Select(number => $"cn{number}")));
        site.Ask(new EntryPayload.NodesDeclared(default, [.. declared], Ana)).ShouldBe("");
        var master = Cluster.Master;
        var command = Request(new Order.Quarantine("fans", Ana), [.. site.State.Agents.Expected.Keys.Order()]);
        Cluster.Give(master, new Input.Asked(999, command));
        Cluster.RunUntil(() => Cluster.Machines[master].State.Commands.Unfinished is not null).ShouldBeTrue();
        Cluster.Stop(master);
        Cluster.Run(10);

        Ask(new EntryPayload.CommandFinished(command.Ticket!, new CommandResult.Never()), command.Ticket!)
            .ShouldBeOfType<CommandResult.Done>();
        site.State.Conditions.ActiveCount.ShouldBe(300);
    }

    [Fact]
    public void SignOutThatTheServerLacks_RefusesNoCommand_ButARevocationDoes()
    {
        var (master, behind) = (Cluster.Master, site.Follower);
        site.Lag(behind);
        Cluster.Give(master, new Input.Asked(901, new EntryPayload.SessionEnded("5e", "bob", NowMs + 60_000, NowMs)));
        Cluster.Run(0.1);
        Cluster.Give(behind, new Input.Asked(902, Request(new Order.Quarantine("fans", Ana))));
        Cluster.Run(0.1);
        site.State.Conditions.ActiveCount.ShouldBe(1);

        Cluster.Give(master, new Input.Asked(903, new EntryPayload.Revoked(["4a"])));
        Cluster.Run(0.1);
        Cluster.Give(behind, new Input.Asked(904, Request(new Order.Release(Ana))));
        Cluster.Run(0.1);

        Cluster.Of<Effect.Granted>(behind).Single(one => one.Nonce == 904).Code.ShouldBe(RefusalCode.TryAgain);
        site.State.Conditions.ActiveCount.ShouldBe(1);
    }

    [Fact]
    public void StepsOfALargeCommand_AreIncompleteUntilDone_AndNeverNever()
    {
        var ticket = Ticket();

        Record(new CommandResult.Incomplete()).ShouldBe(new CommandResult.Incomplete());
        Record(new CommandResult.Never()).ShouldBe(new CommandResult.Incomplete());
        Record(new CommandResult.Done(default)).ShouldBe(new CommandResult.Done(default));

        CommandResult Record(CommandResult result) => Ask(new EntryPayload.CommandFinished(ticket, result), ticket);
    }

    [Fact]
    public void AfterARestore_AMissingResultIsUnknown()
    {
        var backup = Cluster.Disks[Cluster.Master].State;
        var lost = Request(new Order.Quarantine("fans", Ana));
        Ask(lost).ShouldBeOfType<CommandResult.Done>();
        Cluster.Run(6);
        Array.ForEach([0, 1, 2], server => Cluster.Stop(server));
        Cluster.Restore(backup, Ana with { UnixMs = NowMs });
        Array.ForEach([0, 1, 2], Cluster.Start);
        SetClocks(StartMs);
        Cluster.Run(5);

        Ask(lost).ShouldBeOfType<CommandResult.Unknown>().Reason.ShouldContain("lost");
        site.State.Conditions.ActiveCount.ShouldBe(0);
    }

    [Fact]
    public void AtTheLimit_NoResultIsForgottenBeforeItsDeadline_AndAForgottenOneIsUnknown()
    {
        var (states, log) = (new StateVersions(), new List<Entry>());
        var nowMs = StartMs;
        var runner = new CommandRunner(states, new AppendOnlyLog(Append), null!, () => nowMs, _ => "");
        Append(new EntryPayload.FeatureLevelRaised(FeatureLevels.Commands));
        for (var id = 1UL; id <= CommandRecord.ResultsMax; id++)
        {
            Decide(id, StartMs + 1000).IsRefused.ShouldBeFalse();
        }

        Decide(10_000, StartMs + 9000).Refusal.ShouldContain("8192 results");
        nowMs += 1001;
        Decide(10_000, StartMs + 9000).IsRefused.ShouldBeFalse();
        states.Appended.Commands.Find(1).ShouldBeNull();
        Decide(1, StartMs + 1000);

        var (state, retained) = states.Appended.Retain(closedMax: 10);
        var replayed = ReplayableIncident.Replay(log.Where(entry => retained.Contains(entry.Index))).Commands;
        state.Commands.Find(1)!.Result.ShouldBeOfType<CommandResult.Unknown>().Reason.ShouldContain("forgotten");
        replayed.Retained.ShouldBe(state.Commands.Retained);

        MasterReply Decide(ulong id, long deadline) =>
            runner.Decide(new EntryPayload.HandlerDropped("h"), new(id, id, deadline));

        void Append(EntryPayload payload)
        {
            log.Add(new(new(log.Count + 1), new(1), payload) { UnixMs = nowMs });
            states.Appended = states.Appended.Apply(log[^1], Instant.Zero);
        }
    }

    private void SetClocks(long offsetMs)
    {
        foreach (var server in Cluster.Running)
        {
            Cluster.Give(server, new Input.WallClockSet(offsetMs));
        }
    }

    private CommandTicket Ticket() => new(++lastId, lastId, NowMs + 5000);

    private EntryPayload.OrderRequested Request(Order order, EquatableArray<NodeId>? nodes = null)
    {
        var ticket = Ticket();
        return new(order with { Id = ticket.Id, Nodes = nodes ?? [new(1)] }, default) { Ticket = ticket };
    }

    private CommandResult Ask(EntryPayload.Command command) => Ask(command, command.Ticket!);

    private CommandResult Ask(EntryPayload proposal, CommandTicket ticket)
    {
        site.Ask(proposal).ShouldBe("");
        return site.State.Commands.Find(ticket.Id).ShouldNotBeNull().Result;
    }

    private sealed class AppendOnlyLog(Action<EntryPayload> append) : IReplicatedLog
    {
        public Term Term => new(1);
        public bool IsLeader => true;
        public bool IsReady => true;
        public bool MayBeReplaced => false;
        public bool AwaitsSuccessor => false;
        public LogIndex CommitIndex => default;
        public LogIndex LastIndex => default;
        public EquatableArray<Entry> Uncommitted => [];
        public int UncommittedCount => 0;

        public bool Propose(EntryPayload payload)
        {
            append(payload);
            return true;
        }

        public bool HasLedAt(Instant then) => true;

        public IEnumerable<(NodeId Node, string? Obstacle, bool IsBehind)> Successors(bool isBegun) => [];

        public void AwaitSuccessor() { }

        public bool TransferAway(NodeId? requested = null) => false;
    }
}
