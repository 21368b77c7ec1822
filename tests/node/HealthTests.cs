using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node.Tests;

public sealed class HealthTests
{
    private const ulong Old = 0x11;
    private const ulong New = 0x21;
    private const ulong OldThenNew = (New << 32) | Old;
    private const ulong NewThenOld = (Old << 32) | New;

    private readonly Known known = new(3);

    [Theory]
    [InlineData(Old, Old, Old, "")]
    [InlineData(0UL, 0UL, 0UL, "")]
    [InlineData(OldThenNew, Old, Old, "")]
    [InlineData(NewThenOld, OldThenNew, OldThenNew, "")]
    [InlineData(New, New, NewThenOld, "")]
    [InlineData(New, New, Old, "n03 lost")]
    [InlineData(Old, New, New, "n01 lost")]
    [InlineData(NewThenOld, NewThenOld, Old, "n03")]
    [InlineData(0UL, 0UL, Old, "n01,n02")]
    public void ClusterKeys_MustFitInBothDirections(ulong first, ulong second, ulong third, string expected)
    {
        ulong[] ids = [first, second, third];

        var problems = ClusterProblems.Keys(known.Status(), node => ids[node.Value]);

        string.Join(',', problems.Select(problem => problem.Node + (problem.LosesPanics ? " lost" : "")))
            .ShouldBe(expected);
    }

    [Fact]
    public void SourceThatThrows_BecomesAProblem() =>
        HealthRegistration
            .Run(_ => throw new IOException("no such device"), known.Status())
            .ShouldHaveSingleItem()
            .Message.ShouldEndWith("may be incomplete: no such device");

    [Fact]
    public void TwoVotersOfThree_HaveNoSpare()
    {
        var status = known.Status();

        ClusterProblems.SpareVoter(status).ShouldBeEmpty();
        ClusterProblems.SpareVoter(status with { Voters = [.. status.Voters.Take(2)] }).ShouldHaveSingleItem();
        ClusterProblems.SpareVoter(new Known(2).Status()).ShouldBeEmpty();
    }

    [Fact]
    public void ShedInputs_AreCounted_AndWarnForFiveMinutes()
    {
        var gateway = new CoreGateway();
        using var loop = new NodeLoop(null!, _ => { }, _ => { }, recording: null);
        gateway.Attach(loop);
        var arrived = new Input.Arrived(default, Heartbeat());
        for (var count = 0; count < 65_536 + 3; count++)
        {
            loop.Post(arrived);
        }

        gateway.Detach();
        var (watch, status) = (new OverloadWatch(), known.Status());
        watch.Problems(status).ShouldBeEmpty();

        status = status with { InputsShed = gateway.FramesShed };
        MetricsText.Of(status, "1").ShouldContain("clusterras_inputs_shed_total{} 3\n");
        watch.Problems(status).ShouldHaveSingleItem().Code.ShouldBe("overloaded");
        watch.Problems(status with { At = status.At + TimeSpan.FromMinutes(6) }).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(EventKind.Panic)]
    [InlineData(EventKind.MemoryFault)]
    public void DroppedReport_OfAnyKind_IsAProblem(EventKind kind)
    {
        var watch = new OverloadWatch();

        watch.Note(new DiagnosticEvent.OutboxShed(default(ReportId) with { Kind = kind }));

        watch.Problems(known.Status()).ShouldHaveSingleItem().Message.ShouldEndWith(" and 1 reports");
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(5, true)]
    public void PeersProblems_ThatFillItsHeartbeat_SayThatThereMayBeMore(int count, bool isCut)
    {
        var (there, here) = (new ProblemBoard(), new ProblemBoard());
        var problems = Enumerable.Range(0, count).Select(at => HealthProblem.Warning($"code{at}", "n02", "", ""));
        there.Update(known.Status() with { Node = Known.Node(2) }, problems);

        here.Note(Known.Node(2), there.Stamp(Heartbeat()));
        here.Update(known.Status(), []);

        here.ProblemsOf(known.Status())[0].Message.Contains("may have more", StringComparison.Ordinal).ShouldBe(isCut);
    }

    [Theory]
    [InlineData(1, Level.Weak, "warning")]
    [InlineData(2, Level.Bad, "critical")]
    public void PeersProblem_ReachesConsoleAndMetrics_AndIsCriticalOnlyOnTheMaster(
        int master,
        Level level,
        string severity
    )
    {
        known.Master = Known.Node(master);
        var (there, here) = (new ProblemBoard(), new ProblemBoard());
        there.Update(known.Status() with { Node = Known.Node(2), StorageStalled = "disk full" }, []);

        here.Note(Known.Node(2), there.Stamp(Heartbeat()));
        here.Update(known.Status(), []).ShouldBeTrue();

        var status = known.Status() with { Problems = here.ProblemsOf(known.Status()) };
        var overview = ClusterViewBuilder.Overview(status, "1");
        overview.Headline.Level.ShouldBe(level);
        overview.Problems.ShouldHaveSingleItem().Code.ShouldBe("storage_stalled");
        var metrics = MetricsText.Of(status, "1");
        metrics.ShouldContain($"clusterras_health_level{{}} {master}\n");
        metrics.ShouldContain($"{{code=\"storage_stalled\",node=\"n02\",severity=\"{severity}\"}} 1\n");

        // A node that is gone no longer speaks for itself.
        known.Health[2] = NodeHealth.Unheard;
        here.Update(known.Status(), []);
        here.ProblemsOf(known.Status()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("store_failed", true)]
    [InlineData("disk_full", false)]
    [InlineData("storage_stalled", false)]
    [InlineData("a b c d disk_full", false)]
    public void MasterWithAStalledDisk_HandsOverOnlyToABetterOne_AndNotAgainAtOnce(string peerHas, bool handsOver)
    {
        var (there, here, peer) = (new ProblemBoard(), new ProblemBoard(), Known.Node(2));
        var codes = peerHas.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        there.Update(
            known.Status() with
            {
                Node = peer,
            },
            codes.Select(code => HealthProblem.Warning(code, "n02", "", ""))
        );
        here.Note(peer, there.Stamp(Heartbeat()));
        var healthy = known.Status() with { Master = known.Status().Node, Voters = [new(peer, default)] };
        var stalled = healthy with { StorageStalled = "its disk hangs" };
        var policy = new DiskHandover(here);

        Successors(healthy, DiskHandover.ChecksBeforeHandover).ShouldBeEmpty();
        Successors(stalled with { Master = peer }, DiskHandover.ChecksBeforeHandover).ShouldBeEmpty();
        Successors(stalled, DiskHandover.ChecksBeforeHandover - 1).ShouldBeEmpty();
        Successors(stalled, DiskHandover.ChecksBetweenAttempts).ShouldBe(handsOver ? [peer] : []);
        Successors(stalled, 1).ShouldBe(handsOver ? [peer] : []);

        List<NodeId> Successors(NodeStatus status, int checks) =>
            [.. Enumerable.Repeat(status, checks).SelectMany(policy.Check)];
    }

    [Fact]
    public void StartingServer_IsCatchingUp_FromItsFirstHeartbeat_UnlessTheClusterHasNoIncidents()
    {
        known.Master = Known.Node(1);
        var (there, here) = (new ProblemBoard(isStarting: true), new ProblemBoard());
        Codes().ShouldBe(("", ""));

        known.Join(3);
        known.Open(3, EventKind.Panic, Known.Report(1, 3, EventKind.Panic, 3));
        Codes().ShouldBe(("catching_up", "catching_up"));

        there.NoteStarted();
        there.Update(known.Status() with { Node = Known.Node(2) }, []);
        Codes().ShouldBe(("", ""));

        (string Here, string There) Codes()
        {
            here.Note(Known.Node(2), there.Stamp(Heartbeat()));
            here.Update(known.Status(), []);
            return (Of(here), Of(there));
        }

        string Of(ProblemBoard board) => string.Join(' ', board.ProblemsOf(known.Status()).Select(one => one.Code));
    }

    private static Frame Heartbeat() => new(0, 0, 0, new Message.Heartbeat(Known.BootOf(2), []));
}
