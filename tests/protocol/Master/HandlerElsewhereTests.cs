using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.HandlerCallTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A handler whose node dies with the victim, or that is reconnecting, starts where it is next available (H1).</summary>
public class HandlerElsewhereTests
{
    private static readonly HandlerDeclaration Fence = Drain with { Name = "fence", Idempotent = true };

    // Two machines share a power feed. The fence is connected to two nodes, and was to run on one of those machines.
    [Theory]
    [InlineData(0)]
    [InlineData(0.1)]
    public void Handler_WhoseNodeFallsSilent_IsStartedAtAnother(double atWorkFor)
    {
        var cluster = With(Fence);
        var dying = cluster.Running.First(node => node != cluster.Master && node != Witness(cluster));
        cluster.Give(dying, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.1);
        Panics(cluster);
        cluster.Run(atWorkFor);
        cluster.Stop(dying);
        cluster.Run(3);
        cluster.Of<Effect.StartHandler>(dying).Count().ShouldBe(atWorkFor > 0 ? 1 : 0);
        cluster.Of<Effect.StartHandler>(3).ShouldHaveSingleItem();
    }

    // During an upgrade the node refuses connections at once, but the handler's presence lasts six seconds.
    [Theory]
    [InlineData(0.1)]
    [InlineData(3)]
    public void Handler_WhoseAgentHasEnded_IsCalledAtAnother(double before)
    {
        var cluster = With(Fence with { Idempotent = false });
        var ending = cluster.Running.First(node => node != cluster.Master && node != Witness(cluster));
        cluster.Give(ending, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.1);
        cluster.Stop(ending, LinkLoss.Refused);
        cluster.Run(before);
        Panics(cluster);
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>(3).ShouldHaveSingleItem();
    }

    // Half a rack has lost power. That is not detected yet, and anything sent there is lost.
    [Fact]
    public void Handler_ToWhoseNodeNoLinkIsUp_IsCalledAtAnother()
    {
        var cluster = With(Fence with { Idempotent = false });
        var dying = cluster.Running.First(node => node != cluster.Master && node != Witness(cluster));
        cluster.Give(dying, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.1);
        cluster.Stop(dying, LinkLoss.Closed);
        cluster.Run(0.6);
        Panics(cluster);
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>(3).ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData(false, 0.2)]
    [InlineData(true, 1.5)]
    public void Handler_WhoseOnlyAgentIsRestarted_IsCalledThereOnceItIsBack(bool isHarmless, double takes)
    {
        var cluster = With(Fence with { Idempotent = isHarmless });
        cluster.Stop(3, LinkLoss.Refused);
        cluster.Run(0.1);
        Panics(cluster);
        cluster.Run(takes);
        cluster.Start(3);
        cluster.Give(3, new Input.HandlersPresent([Fence.Name]));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(3).Any(), 2).ShouldBeTrue();
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Handler_WhoseAgentEndsAtWork_IsStartedAtAnother_IfThatDoesNoHarm(bool isHarmless, int starts)
    {
        var cluster = With(Fence with { Idempotent = isHarmless });
        var ending = cluster.Running.First(node => node != cluster.Master && node != Witness(cluster));
        cluster.Give(ending, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.1);
        Panics(cluster);
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>(ending).ShouldHaveSingleItem();
        cluster.Stop(ending, LinkLoss.Refused);
        cluster.Run(0.5);
        cluster.Of<Effect.StartHandler>(3).Count().ShouldBe(starts);
    }

    [Fact]
    public void Handler_ThatMayRunOnce_IsStartedNowhereElse_ThoughItsNodeFallsSilent()
    {
        var cluster = With(Fence with { Idempotent = false });
        var dying = cluster.Running.First(node => node != cluster.Master && node != Witness(cluster));
        cluster.Give(dying, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.1);
        Panics(cluster);
        cluster.Run(0.1);
        cluster.Stop(dying);
        cluster.Run(3);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // The disks were full while the node was cut off, so its silence reaches the log long after it is back.
    [Fact]
    public void Handler_WhoseNodeIsBackBeforeItsSilenceIsWritten_IsStartedThereAtOnce()
    {
        var cluster = With(Fence);
        var master = cluster.Master;
        foreach (var node in cluster.Running)
        {
            cluster.Stall(node);
            cluster.Cut(node, 3);
        }

        cluster.Run(2);
        cluster.Heal();
        cluster.RunUntil(() => cluster.Status(master).Health[3] == NodeHealth.Up, 3).ShouldBeTrue();
        cluster.Run(1.2);
        foreach (var node in cluster.Running)
        {
            cluster.Unstall(node);
        }

        cluster.RunUntil(() => cluster.Status(cluster.Master).State.Incidents.Count > 0, 1).ShouldBeTrue();
        Panics(cluster);
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>(3).ShouldHaveSingleItem();
    }

    [Fact]
    public void Handler_ThatWasAtTheVictimAlone_HasASecondToConnectElsewhere()
    {
        var cluster = With(Fence);
        var witness = Witness(cluster);
        cluster.Give(witness, new Input.Raised(cluster.Panic(3, witness), new DeviceRef(0, 1)));
        cluster.Stop(3);
        cluster.Run(1.6);
        cluster.Give(4, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.2);
        cluster.Of<Effect.StartHandler>(4).ShouldHaveSingleItem();
    }

    // The handler's rasd is upgraded just as the victim's silence is detected.
    [Fact]
    public void Handler_ThatWaitedForSilence_HasASecondToConnectFromThen()
    {
        var cluster = With(Fence with { NeedsSilence = true });
        Panics(cluster);
        cluster.Stop(4);
        cluster.Run(0.5);
        cluster.Give(3, new Input.HandlersPresent([]));
        cluster.RunUntil(() => cluster.Status(cluster.Master).State.Incidents.Values.Any(one => one.FellSilent), 3);
        cluster.Run(0.5);
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
        cluster.Give(3, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(0.2);
        cluster.Of<Effect.StartHandler>(3).ShouldHaveSingleItem();
    }

    // The verdict took 100 ms, and the fence is still running when its master fails. A machine that is long dead is not fenced again.
    [Theory]
    [InlineData(3, false, 2)]
    [InlineData(60, false, 1)]
    [InlineData(3, true, 1)]
    public void Handler_ThatNobodyWaitsFor_IsStartedAgainByTheNextMaster_IfItMayBeAtWork(
        double later,
        bool isHeardAgain,
        int starts
    )
    {
        var cluster = With(Drain, Fence with { Required = false, NeedsSilence = true });
        Panics(cluster);
        foreach (var other in cluster.Running.Where(node => node != Victim))
        {
            cluster.Cut(Victim, other);
        }

        cluster.Run(0.1);
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        cluster.Run(later);
        if (isHeardAgain)
        {
            cluster.Heal();
            cluster.Run(1);
        }

        Incident(cluster).IsAnswered.ShouldBeTrue();
        cluster.Stop(cluster.Master);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Run(1);
        cluster.Of<Effect.StartHandler>().Count(start => start.Call.Handler == Fence.Name).ShouldBe(starts);
    }

    // Two machines share a power feed, and the first one's silence is not detected yet.
    [Fact]
    public void Handler_AtWorkOnAMasterThatDiesWithTheVictim_IsStartedAgain()
    {
        var cluster = With(Drain, Fence with { Required = false });
        var old = cluster.Master;
        cluster.Stop(Victim);
        Panics(cluster);
        cluster.Run(0.1);
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        cluster.Run(0.2);
        Incident(cluster).IsAnswered.ShouldBeTrue();

        cluster.Stop(old);

        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>().Count(IsFence) == 2, 3).ShouldBeTrue();

        static bool IsFence(Effect.StartHandler start) => start.Call.Handler == Fence.Name;
    }

    [Fact]
    public void Handler_ForAFaultThatIsOver_IsNotStartedAgainAsItsNodeDies()
    {
        var cluster = With(
            Drain with
            {
                Kinds = [EventKind.MemoryFault],
            },
            Fence with
            {
                Required = false,
                Kinds = [EventKind.MemoryFault],
            }
        );
        var report = cluster.Panic(Victim, Victim).Event with { Waiter = Waiter.Nobody, WindowMs = null };
        report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
        cluster.Give(Victim, new Input.Raised(new Report(report, cluster.Now, null), null));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>().Count() == 2, 1).ShouldBeTrue();
        Answers(cluster, cluster.Of<Effect.StartHandler>().First().Call.Incident, Drain.Name);
        cluster.Run(1);
        cluster.Stop(Victim);
        cluster.Run(2);

        cluster.Stop(cluster.Master);

        cluster.Run(3);
        cluster.Of<Effect.StartHandler>().Count().ShouldBe(2);
    }
}
