using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Where a handler is called, how long it has, and which of its answers counts (H1 to H5).</summary>
public class HandlerCallTests
{
    internal const int Victim = 4;

    internal static HandlerDeclaration Drain { get; } =
        new("drain", [EventKind.Panic], TimeSpan.FromSeconds(20), true, false, false);

    internal static MiniCluster With(params HandlerDeclaration[] handlers)
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var nonce = 1ul;
        foreach (var handler in handlers)
        {
            cluster.Give(3, new Input.Asked(nonce++, new EntryPayload.HandlerDeclared(handler)));
        }

        cluster.Give(3, new Input.HandlersPresent([.. handlers.Select(handler => handler.Name)]));
        cluster.RunUntil(() => cluster.Status(4).State.Handlers.Count == handlers.Length).ShouldBeTrue();
        cluster.Run(1);
        return cluster;
    }

    internal static int Witness(MiniCluster cluster) =>
        cluster.Running.First(node => node != cluster.Master && node < 3);

    internal static void Panics(MiniCluster cluster, long windowMs = 35_000)
    {
        var witness = Witness(cluster);
        cluster.Give(
            witness,
            new Input.Raised(cluster.Panic(Victim, witness, windowMs: windowMs), new DeviceRef(0, 1))
        );
    }

    internal static void Answers(MiniCluster cluster, IncidentId incident, string handler) =>
        cluster.Give(
            3,
            new Input.HandlerAnswered(incident, new HandlerResult(handler, HandlerOutcome.Done, 0, ""))
            {
                Term = cluster.Status(cluster.Master).Term,
            }
        );

    internal static Effect.StartHandler Started(MiniCluster cluster)
    {
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>().Any(), 1).ShouldBeTrue();
        return cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    internal static Incident Incident(MiniCluster cluster) =>
        cluster.Status(cluster.Master).State.Incidents.Values.Single();

    // A stock kernel is answered 1.5 s before its window ends. If that time has passed, the handler still runs.
    [Theory]
    [InlineData(35_000, 20_000)]
    [InlineData(5_000, 3_500)]
    [InlineData(1_000, 20_000)]
    public void Call_HasUntilItsDeadlineOrTheAnswersInstant(long windowMs, long hasMs)
    {
        var cluster = With(Drain);
        Panics(cluster, windowMs);
        Started(cluster)
            .Call.Deadline.ShouldBeInRange(TimeSpan.FromMilliseconds(hasMs - 20), TimeSpan.FromMilliseconds(hasMs));
    }

    [Fact]
    public void Call_WhereTheHandlersNodeIsGone_IsAbsent()
    {
        var cluster = With(Drain);
        cluster.Stop(3);
        cluster.Run(8);
        Panics(cluster);
        cluster.RunUntil(() => Incidents().Any(incident => incident.IsAnswered), 3).ShouldBeTrue();
        Incidents().Single().Results.Single().Outcome.ShouldBe(HandlerOutcome.Absent);

        Incident[] Incidents() =>
            [
                .. cluster
                    .Status(cluster.Master)
                    .State.Incidents.Values.Where(incident => incident.Victim == new NodeId(Victim)),
            ];
    }

    [Fact]
    public void Call_WhereTheMasterAndALowerNodeHaveTheHandler_StaysHere()
    {
        var cluster = With(Drain);
        var old = cluster.Master;
        cluster.Stop(old);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Start(old);
        cluster.Run(2);
        var master = cluster.Master;
        master.ShouldBeGreaterThan(0);
        cluster.Give(0, new Input.HandlersPresent([Drain.Name]));
        cluster.Give(master, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(0.1);
        Panics(cluster);
        Started(cluster);
        cluster.Of<Effect.StartHandler>(master).ShouldHaveSingleItem();
    }

    // A new master learns of other nodes' handlers as soon as they recognize it, and of its own at its next beat.
    [Fact]
    public void Call_OfANewMaster_StaysWhereItHasTheHandlerItself()
    {
        var fence = Drain with { Name = "fence", Idempotent = true };
        var cluster = With(fence);
        foreach (var node in cluster.Running)
        {
            cluster.Give(node, new Input.HandlersPresent([fence.Name]));
        }

        cluster.Run(0.1);
        var (old, next) = (cluster.Master, Witness(cluster));
        Panics(cluster);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(old).Any()).ShouldBeTrue();
        cluster.MoreDelay = static _ => TimeSpan.FromMicroseconds(-900);
        var proposal = new EntryPayload.HandoverAsked(new NodeId(next), new AuditDetails("anna", "", 0));
        cluster.Give(old, new Input.Asked(9, proposal));
        cluster.RunUntil(() => cluster.Status(next).IsReady, 3).ShouldBeTrue();
        cluster.Run(0.3);
        cluster.Of<Effect.StartHandler>(next).ShouldHaveSingleItem();
        cluster
            .Running.Where(node => node != old && node != next)
            .ShouldAllBe(node => !cluster.Of<Effect.StartHandler>(node).Any());
    }

    // A handler that must survive a node's failure is connected to two nodes. The dead one's presence lasts six seconds.
    [Theory]
    [InlineData(true, 4)]
    [InlineData(false, 3)]
    public void Call_AboutTheHandlersOwnNode_GoesToAnotherIfItCan(bool isAtTwo, int startsAt)
    {
        var cluster = With(Drain);
        if (isAtTwo)
        {
            cluster.Give(4, new Input.HandlersPresent([Drain.Name]));
            cluster.Run(0.1);
        }

        var witness = Witness(cluster);
        cluster.Give(witness, new Input.Raised(cluster.Panic(3, witness), new DeviceRef(0, 1)));
        cluster.Run(0.9);
        cluster
            .Of<Effect.StartHandler>(startsAt)
            .Count()
            .ShouldBe(isAtTwo ? 1 : 0, "it may be back elsewhere in a second");
        cluster.Run(0.2);
        cluster.Of<Effect.StartHandler>(startsAt).ShouldHaveSingleItem();
    }

    // Seed 85661, 3 nodes: the handler was called on the failing node, 25 ms before it reconnected at the master.
    [Fact]
    public void Call_WhileTheHandlerIsBetweenTwoConnections_WaitsForItWhereTheMachineBoots()
    {
        var cluster = With(Drain);
        cluster.Give(4, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(0.1);
        cluster.Give(4, new Input.HandlersPresent([]));
        cluster.Run(0.1);
        var witness = Witness(cluster);
        cluster.Give(witness, new Input.Raised(cluster.Panic(3, witness), new DeviceRef(0, 1)));
        cluster.Run(0.5);
        cluster.Give(4, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
        cluster.Of<Effect.StartHandler>(4).ShouldHaveSingleItem();
    }

    // The runner returned the call, because it was decided before a pause of the process.
    [Fact]
    public void Call_ThatIsGivenBackAsTooOld_IsMadeAgainAtOnce()
    {
        var cluster = With(Drain);
        var master = cluster.Master;
        cluster.Give(master, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(0.1);
        Panics(cluster);
        var first = Started(cluster);
        cluster.Run(0.03);
        cluster.Give(master, new Input.Returned(first));
        cluster.Run(0.002);
        cluster.Of<Effect.StartHandler>(master).Count().ShouldBe(2);
    }

    // The process was paused for so long that another master has restarted the handler.
    [Fact]
    public void Call_OfAnEarlierMaster_ThatIsGivenBackAsTooOld_EndsNoLaterOne()
    {
        var cluster = With(Drain with { Idempotent = true });
        Panics(cluster);
        var first = Started(cluster);
        cluster.Stop(cluster.Master);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2, 3).ShouldBeTrue();
        cluster.Give(3, new Input.Returned(first));
        cluster.Run(0.9);
        cluster.Status(cluster.Master).State.Incidents[first.Call.Incident].IsAnswered.ShouldBeFalse();
        Answers(cluster, first.Call.Incident, Drain.Name);
        cluster.Run(0.5);
        var results = cluster.Status(cluster.Master).State.Incidents[first.Call.Incident].Results;
        results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.Done);
    }

    // The first run fails, or its node times it out. The second run is still working and has time left.
    [Theory]
    [InlineData(HandlerOutcome.TimedOut)]
    [InlineData(HandlerOutcome.Failed)]
    public void Call_OfAnEarlierMaster_ThatFails_EndsNoLaterOne(HandlerOutcome outcome)
    {
        var cluster = With(Drain with { Idempotent = true });
        Panics(cluster);
        var first = Started(cluster).Call;
        cluster.Stop(cluster.Master);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2, 3).ShouldBeTrue();
        var second = cluster.Of<Effect.StartHandler>(3).Last().Call;
        Ends(first, outcome);
        cluster.Run(0.9);
        Incident().IsAnswered.ShouldBeFalse();
        Ends(second, HandlerOutcome.Done);
        cluster.Run(0.5);
        Incident().Results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.Done);

        void Ends(HandlerCall call, HandlerOutcome how) =>
            cluster.Give(
                3,
                new Input.HandlerAnswered(call.Incident, new HandlerResult(call.Handler, how, 0, ""))
                {
                    Term = call.Term,
                }
            );

        Incident Incident() => cluster.Status(cluster.Master).State.Incidents[first.Incident];
    }

    [Fact]
    public void Answer_OfAHandlerThatWasNotStarted_CountsNot()
    {
        var cluster = With(Drain with { NeedsSilence = true });
        Panics(cluster);
        cluster.Run(1);
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        cluster.Run(1);
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
        Incident(cluster).IsAnswered.ShouldBeFalse();
    }

    [Fact]
    public void Answer_OfARequiredHandler_IsWaitedForAndThatOfNoOther()
    {
        var cluster = With(
            Drain,
            Drain with
            {
                Name = "mail",
                Required = false,
            },
            Drain with
            {
                Name = "page",
                Required = false,
            }
        );
        Panics(cluster);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 3, 1).ShouldBeTrue();
        Answers(cluster, Incident(cluster).Id, "page");
        cluster.Run(0.5);
        Incident(cluster).IsAnswered.ShouldBeFalse();
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        cluster.Run(0.5);
        Incident(cluster).IsAnswered.ShouldBeTrue();
    }

    [Fact]
    public void Answer_OfTheRequiredHandlerWithTheOthersBehindIt_IsInTheLogOnce()
    {
        var cluster = With(Drain, Drain with { Name = "page", Required = false });
        Panics(cluster);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Count() == 2, 1).ShouldBeTrue();
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        Answers(cluster, Incident(cluster).Id, "page");
        cluster.Run(0.5);
        cluster.Disks[cluster.Master].Entries.Count(entry => entry.Payload is EntryPayload.Answered).ShouldBe(1);
    }

    [Fact]
    public void Answer_ThatIsInTheLog_IsAskedForByNoLaterMaster()
    {
        var cluster = With(Drain with { Idempotent = true });
        foreach (var voter in new[] { 0, 1, 2 })
        {
            cluster.Give(voter, new Input.HandlersPresent([Drain.Name]));
        }

        cluster.Run(0.1);
        Panics(cluster);
        var old = cluster.Master;
        var answer = new HandlerResult(Drain.Name, HandlerOutcome.Done, 0, "");
        cluster.Give(old, new Input.HandlerAnswered(Started(cluster).Call.Incident, answer));
        cluster.Run(0.5);
        Incident(cluster).IsAnswered.ShouldBeTrue();
        Incident(cluster).IsOpen.ShouldBeTrue();
        cluster.Stop(old);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Run(1);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // All routes to the handler's node are cut while the start or the answer is in transit.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Call_WhoseStartOrAnswerIsLost_IsAnsweredAllTheSame_AndMadeOnce(bool isStartLost)
    {
        var cluster = With(Drain);
        if (isStartLost)
        {
            CutOffHandler(cluster);
            Panics(cluster);
            cluster.Run(0.7);
            cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
            cluster.Heal();
            Started(cluster);
            Answers(cluster, Incident(cluster).Id, Drain.Name);
        }
        else
        {
            Panics(cluster);
            Started(cluster);
            CutOffHandler(cluster);
            Answers(cluster, Incident(cluster).Id, Drain.Name);
            cluster.Run(0.7);
            cluster.Heal();
        }

        cluster.Run(1.5);
        Incident(cluster).Results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.Done);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    private static void CutOffHandler(MiniCluster cluster)
    {
        foreach (var other in cluster.Running.Where(node => node != 3).ToArray())
        {
            cluster.Cut(3, other);
        }
    }
}
