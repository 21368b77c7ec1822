using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A task waits for memory, and the handlers of its own node answer (protocol.md 9).</summary>
public class LocalReclaimTests
{
    private const int Here = 2;

    private static MiniCluster WithHandler()
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var handler = new HandlerDeclaration(
            "shrink",
            [EventKind.OutOfMemory],
            TimeSpan.FromSeconds(5),
            true,
            false,
            false
        );
        cluster.Give(Here, new Input.HandlersPresent([handler.Name]));
        cluster.Give(Here, new Input.Asked(1, new EntryPayload.HandlerDeclared(handler)));
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(Here).Any()).ShouldBeTrue();
        cluster.Run(4);
        return cluster;
    }

    private static Input.Raised Waits(MiniCluster cluster, TimeSpan window, TimeSpan age = default)
    {
        var report = cluster.Panic(Here, Here).Event with
        {
            Waiter = Waiter.StockLocal,
            Detail = new EventDetail.OutOfMemory([0], true, (int)window.TotalMilliseconds, 1),
        };
        report = report with { Id = report.Id with { Kind = EventKind.OutOfMemory } };
        var raisedAt = cluster.Now - age;
        return new Input.Raised(new Report(report, raisedAt, raisedAt + window), new DeviceRef(0, 1));
    }

    [Fact]
    public void Copy_OfAnAnsweredRecord_IsAnsweredFromMemory()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        cluster.Give(Here, raised);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Here).Any()).ShouldBeTrue();
        var call = cluster.Of<Effect.StartHandler>(Here).Single().Call;
        cluster.Give(
            Here,
            new Input.HandlerAnswered(call.Incident, new HandlerResult("shrink", HandlerOutcome.Done, 4096, ""))
        );
        cluster.RunUntil(() => cluster.Of<Effect.Release>(Here).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(Here).Single().Result.ShouldBe(4096UL);
        cluster.Run(2);
        cluster.Of<Effect.Send>(Here).ShouldNotContain(send => send.Frame.Message is Message.HandlerAnswer);
        cluster.Give(Here, raised);
        cluster.Run(0.5);
        cluster.Of<Effect.Release>(Here).Count().ShouldBe(2);
        cluster.Of<Effect.Release>(Here).ShouldAllBe(release => release.Device != null && release.Result == 4096);
        cluster.Of<Effect.StartHandler>(Here).Count(start => start.Call.Incident == call.Incident).ShouldBe(1);
        var reported = cluster
            .Status(cluster.Master)
            .State.Incidents.Values.ShouldHaveSingleItem("the cluster knows of it");
        (reported.Kind, reported.Reports[0].Report.Waiter).ShouldBe((EventKind.OutOfMemory, Waiter.Nobody));
        reported.Releases.ShouldBeEmpty("for the cluster nobody waited");
    }

    // A program that frees memory is of no use on a machine that has enough.
    [Theory]
    [InlineData(Here)]
    [InlineData(4)]
    public void Handlers_ThatTheirOwnNodeAsks_AreNotAskedAgainByTheCluster(int also)
    {
        var cluster = WithHandler();
        var page = new HandlerDeclaration("page", [EventKind.OutOfMemory], TimeSpan.FromSeconds(5), false, true, false);
        cluster.Give(also, new Input.HandlersPresent(["shrink"]));
        cluster.Give(3, new Input.HandlersPresent([page.Name]));
        cluster.Give(3, new Input.Asked(2, new EntryPayload.HandlerDeclared(page)));
        cluster.Run(1);
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(3);
        cluster
            .Effects.Where(done => done.Effect is Effect.StartHandler)
            .Select(done => (done.Node, ((Effect.StartHandler)done.Effect).Call.Handler))
            .ShouldBe([(Here, "shrink"), (3, "page")]);
    }

    // Where memory runs out, rasd may stand still, too: its node is called silent, and the log has it that it has no handlers.
    [Fact]
    public void Handlers_OfANodeThatWasCalledSilent_AreNotAskedAgainByTheCluster()
    {
        var cluster = WithHandler();
        cluster.Give(4, new Input.HandlersPresent(["shrink"]));
        cluster.Run(1);
        cluster.Freeze(Here);
        cluster
            .RunUntil(() => cluster.Status(cluster.Master).State.OpenFatal(new NodeId(Here)) is not null, 5)
            .ShouldBeTrue();
        cluster.Run(0.1);
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(0.01);
        cluster.Thaw(Here);
        cluster.Run(3);
        cluster.Effects.Where(done => done.Effect is Effect.StartHandler).Select(done => done.Node).ShouldBe([Here]);
    }

    // The cluster has its word long before they are done.
    [Fact]
    public void Caller_WhoWaitsForMemory_IsAnsweredByTheHandlersAlone_AsOftenAsItAsks()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        var report = raised.Report.Event;
        report = report with
        {
            Id = report.Id with { Origin = ReportOrigin.Said },
            Waiter = Waiter.Ours,
            WindowMs = 35_000,
        };
        raised = new Input.Raised(raised.Report with { Event = report }, null);
        cluster.Give(Here, raised);
        cluster.Run(2);
        cluster.Status(cluster.Master).State.Incidents.ShouldHaveSingleItem();
        Answers(cluster, 4096);
        cluster.Run(0.1);
        cluster.Give(Here, new Input.Released(raised.Report.Id, ReleaseOutcome.Acked));
        cluster.Give(Here, raised);
        cluster.Run(0.1);
        cluster.Of<Effect.Delivered>(Here).ShouldBeEmpty();
        cluster.Of<Effect.Release>(Here).Select(release => release.Result).ShouldBe([4096, 4096]);
    }

    // It does not look once a second, as a kernel does.
    [Fact]
    public void Program_OfAShortWindow_HasTheHandlersToo()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromMilliseconds(900));
        var report = raised.Report.Event with { Waiter = Waiter.Ours };
        cluster.Give(Here, new Input.Raised(raised.Report with { Event = report }, null));
        cluster.Run(0.1);
        Calls(cluster)
            .ShouldHaveSingleItem()
            .Deadline.ShouldBeInRange(TimeSpan.FromSeconds(0.74), TimeSpan.FromSeconds(0.75));
    }

    // By its number a handler knows a call that it has had.
    [Fact]
    public void Call_OfTheNextProcess_IsAnother()
    {
        var cluster = WithHandler();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(1);
        cluster.Stop(Here);
        cluster.Start(Here);
        cluster.Give(Here, new Input.HandlersPresent(["shrink"]));
        cluster.Run(1);
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(1);
        var calls = cluster.Of<Effect.StartHandler>(Here).Select(start => start.Call.Incident.Index.Value);
        calls.Where(number => number < 0).Distinct().Count().ShouldBe(2);
    }

    [Fact]
    public void Window_OverWhileTheNodeWasPaused_LetsNobodyGo()
    {
        var cluster = WithHandler();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(2)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Here).Any()).ShouldBeTrue();
        cluster.Freeze(Here);
        cluster.Run(3);
        cluster.Thaw(Here);
        cluster.Run(1);
        cluster.Of<Effect.Release>(Here).ShouldBeEmpty();
        cluster.Of<Effect.WindowOver>(Here).ShouldHaveSingleItem("a program is told so");
    }

    [Fact]
    public void Record_ReadOnlyAfterItsWindow_StartsNoHandlerAndLetsNobodyGo()
    {
        var cluster = WithHandler();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(2), age: TimeSpan.FromSeconds(3)));
        cluster.Run(1);
        cluster.Of<Effect.StartHandler>(Here).ShouldAllBe(start => start.Call.Incident.Index.Value > 0);
        cluster.Of<Effect.Release>(Here).ShouldBeEmpty();
    }

    // Found by seed 7000051 of 5 nodes.
    [Fact]
    public void Driver_ReloadedWhileTheHandlersWork_IsAnsweredOnlyAtItsNewOpening()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        cluster.Give(Here, raised);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Here).Any()).ShouldBeTrue();
        var call = cluster.Of<Effect.StartHandler>(Here).First().Call;
        var again = raised.Device!.Value with { Epoch = 2 };
        cluster.Give(Here, new Input.DeviceReopened(again));
        cluster.Give(
            Here,
            new Input.HandlerAnswered(call.Incident, new HandlerResult("shrink", HandlerOutcome.Done, 4096, ""))
        );
        cluster.Run(1);
        cluster.Of<Effect.Release>(Here).ShouldBeEmpty();

        cluster.Give(Here, raised with { Device = again });
        cluster.Run(0.5);
        cluster.Of<Effect.Release>(Here).ShouldHaveSingleItem().Device.ShouldBe(again);
    }

    // Its ack is on its way: the copy that the driver shows meanwhile is answered by it, and no other.
    [Fact]
    public void Copy_ReadWhileItsAnswerIsWritten_IsNotAnsweredTwice()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        cluster.Give(Here, raised);
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Here).Any()).ShouldBeTrue();
        var call = cluster.Of<Effect.StartHandler>(Here).First().Call;
        cluster.Give(
            Here,
            new Input.HandlerAnswered(call.Incident, new HandlerResult("shrink", HandlerOutcome.Done, 4096, ""))
        );

        // Before what became of the release is told.
        cluster.Give(Here, raised);
        cluster.Run(1);
        cluster.Of<Effect.Release>(Here).ShouldHaveSingleItem();
    }

    [Fact]
    public void Copy_ReadWhileTheHandlersWork_StartsThemOnce()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        cluster.Give(Here, raised);
        cluster.Run(0.1);
        cluster.Give(Here, raised);
        cluster.Run(0.1);
        Calls(cluster).ShouldHaveSingleItem();
    }

    [Fact]
    public void Tasks_ThatWaitAtTheSameTime_EachHaveTheHandlers()
    {
        var cluster = WithHandler();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(0.1);
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(0.1);
        var calls = Calls(cluster);
        calls.Length.ShouldBe(2);
        foreach (var (call, pages) in calls.Zip([11ul, 22ul]))
        {
            cluster.Give(
                Here,
                new Input.HandlerAnswered(call.Incident, new HandlerResult("shrink", HandlerOutcome.Done, pages, ""))
            );
        }

        cluster.Run(0.1);
        cluster.Of<Effect.Release>(Here).Select(release => release.Result).ShouldBe([11, 22]);
    }

    /// <summary>Starts that this node made on its own: the cluster's have the number of their incident.</summary>
    private static HandlerCall[] Calls(MiniCluster cluster) =>
        [
            .. cluster
                .Of<Effect.StartHandler>(Here)
                .Select(start => start.Call)
                .Where(call => call.Incident.Index.Value < 0),
        ];

    [Fact]
    public void Handlers_HaveUntilASecondBeforeTheKernelGoesOn_AndThenItIsLetGo()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(3));
        cluster.Give(Here, raised);
        cluster.Run(0.1);
        Calls(cluster)
            .ShouldHaveSingleItem()
            .Deadline.ShouldBeInRange(TimeSpan.FromSeconds(1.99), TimeSpan.FromSeconds(2));
        cluster.Run(3);
        var released = cluster.Effects.Single(seen => seen.Node == Here && seen.Effect is Effect.Release);
        released.At.ShouldBe(raised.Report.WindowEnds!.Value - TimeSpan.FromSeconds(1));
        ((Effect.Release)released.Effect).Result.ShouldBe(0UL);
    }

    [Fact]
    public void Pages_OfAHandlerThatFailed_AreNotCounted()
    {
        var cluster = WithHandler();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(0.1);
        cluster.Give(
            Here,
            new Input.HandlerAnswered(
                Calls(cluster)[0].Incident,
                new HandlerResult("shrink", HandlerOutcome.Failed, 4096, "")
            )
        );
        cluster.Run(0.1);
        cluster.Of<Effect.Release>(Here).ShouldHaveSingleItem().Result.ShouldBe(0UL);
    }

    [Fact]
    public void Copies_RightAfterAnAck_AreSwallowed()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        cluster.Give(Here, raised);
        cluster.Run(0.1);
        cluster.Give(
            Here,
            new Input.HandlerAnswered(
                Calls(cluster)[0].Incident,
                new HandlerResult("shrink", HandlerOutcome.Done, 4096, "")
            )
        );
        foreach (var (later, releases) in new[] { (0.1, 1), (0.1, 1), (1.4, 2) })
        {
            cluster.Run(later);
            cluster.Give(Here, raised);
            cluster.Run(0.1);
            cluster.Of<Effect.Release>(Here).Count().ShouldBe(releases);
        }
    }

    // What it reads then, its kernel may have shown right after the ack.
    [Fact]
    public void Copy_ReadByANodeThatStoodStillSinceTheAck_IsSwallowed()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        cluster.Give(Here, raised);
        cluster.Run(0.1);
        Answers(cluster, 4096);
        cluster.Run(0.1);
        cluster.Freeze(Here);
        cluster.Run(2);
        cluster.Give(Here, raised);
        cluster.Thaw(Here);
        cluster.Run(0.1);
        cluster.Of<Effect.Release>(Here).ShouldHaveSingleItem();
    }

    // The runner gives back what was decided before a standstill; the next copy may come too late.
    [Fact]
    public void Release_GivenBackAsTooOld_IsDecidedAgain()
    {
        var cluster = WithHandler();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(0.1);
        Answers(cluster, 4096);
        cluster.Run(0.1);
        cluster.Give(Here, new Input.Returned(cluster.Of<Effect.Release>(Here).Single()));
        cluster.Run(0.1);
        cluster.Of<Effect.Release>(Here).Select(release => release.Result).ShouldBe([4096, 4096]);
    }

    private static void Answers(MiniCluster cluster, ulong pages) =>
        cluster.Give(
            Here,
            new Input.HandlerAnswered(
                Calls(cluster)[0].Incident,
                new HandlerResult("shrink", HandlerOutcome.Done, pages, "")
            )
        );

    [Fact]
    public void Handlers_OfOtherKindsOrThatAreNotHere_AreNotCalled()
    {
        var cluster = WithHandler();
        var shrink = cluster.Status(Here).State.Handlers["shrink"].Handler;
        cluster.Give(Here, new Input.HandlersPresent(["shrink", "drain"]));
        cluster.Give(
            Here,
            new Input.Asked(
                2,
                new EntryPayload.HandlerDeclared(shrink with { Name = "drain", Kinds = [EventKind.Panic] })
            )
        );
        cluster.Give(Here, new Input.Asked(3, new EntryPayload.HandlerDeclared(shrink with { Name = "away" })));
        cluster.RunUntil(() => cluster.Status(Here).State.Handlers.Count == 3).ShouldBeTrue();
        cluster.Give(Here, Waits(cluster, TimeSpan.FromSeconds(35)));
        cluster.Run(0.1);
        Calls(cluster).ShouldHaveSingleItem().Handler.ShouldBe("shrink");
    }

    [Fact]
    public void Report_ForWhichNobodyWaits_IsTheClustersAlone()
    {
        var cluster = WithHandler();
        var raised = Waits(cluster, TimeSpan.FromSeconds(35));
        var report = raised.Report.Event with { Waiter = Waiter.Nobody };
        cluster.Give(Here, raised with { Report = raised.Report with { Event = report } });
        cluster.Run(0.5);
        Calls(cluster).ShouldBeEmpty();
        cluster.Status(Here).State.Incidents.ShouldHaveSingleItem();
    }
}
