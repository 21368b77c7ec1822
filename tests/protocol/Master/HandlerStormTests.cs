namespace ClusterRas.Protocol.Tests;

/// <summary>Hundreds of agents panic at once, and a handler cannot keep up.</summary>
public sealed class HandlerStormTests
{
    private const int Agents = 600;
    private const int Slots = 32;
    private static readonly HandlerDeclaration Evacuate = new(
        "evacuate",
        [EventKind.Panic, EventKind.PowerOff],
        TimeSpan.FromSeconds(60),
        Required: true,
        Idempotent: false,
        NeedsSilence: false
    );

    // Its calls wait for the victim's silence, and not in the queue.
    private static readonly HandlerDeclaration Fence = Evacuate with { NeedsSilence = true };

    private readonly AgentSite site = new();

    private MiniCluster Cluster => site.Cluster;

    private List<Effect.Release> Acks => [.. Cluster.Of<Effect.Release>()];

    private List<HandlerCall> Calls => [.. Cluster.Of<Effect.StartHandler>().Select(start => start.Call)];

    [Fact]
    public void Acks_LeaveEarlierAndPaced_WhenManyWait()
    {
        var ackBy = Storm(Fence)[0].AckBy;
        site.Run(6);

        var early = Acks.ConvertAll(ack => (ackBy - ack.Decision.At).TotalMilliseconds);
        early.Count.ShouldBe(Agents);
        early.Max().ShouldBeInRange(740, 750);
        early.Min().ShouldBeInRange(490, 500);
        early.CountBy(ms => (int)ms / 10).Max(tick => tick.Value).ShouldBeLessThanOrEqualTo(120);
        Acks.ShouldAllBe(ack => ack.Verdict == Verdict.Recorded);
    }

    [Fact]
    public void Acks_WaitUntilAckBy_WhenFewWait_AlsoAfterAStorm()
    {
        Storm(Fence);
        site.Run(6);
        var report = Raise(site.Join("late", "10.8.0.1", boot: Agents), EventKind.Panic);
        site.Run(6);

        Acks.Single(ack => ack.Report == report.Id).Decision.At.ShouldBe(report.AckBy);
    }

    [Fact]
    public void ReportThatIsCommittedLateInAStorm_IsAckedAsEarlyAsTheOthers()
    {
        var agent = site.Join("late", "10.8.0.1", boot: Agents);
        Storm(Fence);
        site.Run(4.3);
        Acks.Count.ShouldBe(Agents);

        var report = Raise(agent, EventKind.Panic);
        site.Run(6);

        var ack = Acks.Single(ack => ack.Report == report.Id);
        (report.AckBy - ack.Decision.At).TotalMilliseconds.ShouldBeInRange(490, 500);
    }

    [Fact]
    public void ReportWithAShortWindow_DoesNotEndTheStormEarly()
    {
        var hasty = site.Join("hasty", "10.8.0.1", boot: Agents);
        var late = site.Join("late", "10.8.0.2", boot: Agents + 1);
        Storm(Fence);
        Raise(hasty, EventKind.Panic, windowMs: 3_000);
        site.Run(4.3);
        Acks.Count.ShouldBe(Agents + 1);

        var report = Raise(late, EventKind.Panic);
        site.Run(6);

        var ack = Acks.Single(ack => ack.Report == report.Id);
        (report.AckBy - ack.Decision.At).TotalMilliseconds.ShouldBeInRange(490, 501);
    }

    [Fact]
    public void Acks_DoNotWait_ForCallsThatAreTooFarBackInTheQueue()
    {
        const int keptWaiting = Slots + 100;
        var reports = Storm(Evacuate);
        site.Run(3);

        Acks.Select(ack => ack.Report).ShouldBe(reports.Skip(keptWaiting).Select(one => one.Id), ignoreOrder: true);

        site.Run(3);
        Acks.Count.ShouldBe(Agents);
        Acks.TakeLast(keptWaiting)
            .Min(ack => (reports[0].AckBy - ack.Decision.At).TotalMilliseconds)
            .ShouldBeInRange(490, 500);
    }

    [Fact]
    public void Acks_WaitForAHandlerThatWillGetThroughItsQueue()
    {
        Storm(Evacuate);
        for (var done = 0; done < Agents; done += Slots)
        {
            Calls.Skip(done).Take(Slots).ToList().ForEach(Finish);
            site.Run(0.2);
        }

        Acks.Count(ack => ack.Verdict == Verdict.Handled).ShouldBe(Agents);
    }

    [Fact]
    public void PowerOff_IsNotVetoedEarly()
    {
        var agent = site.Join("other", "10.8.0.1", boot: Agents);
        Storm(Evacuate);
        var report = Raise(agent, EventKind.PowerOff);
        site.Run(6);

        Acks.Single(ack => ack.Report == report.Id).Decision.At.ShouldBe(report.AckBy);
    }

    [Fact]
    public void QueuedCalls_RunOnceEach_InOrder_WithTheirWholeDeadline_AndAVerdictIsAckedAtOnce()
    {
        Storm(Evacuate);
        Calls.Count.ShouldBe(Slots);
        Answer(Calls[^1]);
        Acks.ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Handled);

        for (var done = 0; done < Agents; done += Slots)
        {
            Calls.Skip(done).Take(Slots).ToList().ForEach(Answer);
        }

        Calls.Select(call => call.Incident).ShouldBe(site.State.Incidents.Keys.Order());
        Calls.Skip(Slots).ShouldAllBe(call => call.Deadline == Evacuate.Deadline);
        site.State.Incidents.Values.ShouldAllBe(incident => incident.Verdict == Verdict.Handled);
    }

    [Fact]
    public void QueuedCalls_EndWithoutAStart_WhenTheirNodesBoot()
    {
        Storm(Evacuate);
        Join(boot: 2);
        site.Run(2);

        Calls.Count.ShouldBe(Slots);
        Cluster.Status(Cluster.Master).QueuedCalls.ShouldBeEmpty();
        site.State.Incidents.Values.Count(one => one.Results is [{ Outcome: HandlerOutcome.Absent }])
            .ShouldBe(Agents - Slots);
    }

    [Fact]
    public void OptionalHandler_RunsOneCallAtATime_UntilTheStormIsAcked()
    {
        Storm(Evacuate with { Required = false });
        (Acks.Count, Calls.Count).ShouldBe((Agents, 1));

        site.Run(1);
        Calls.Count.ShouldBe(Slots);
    }

    private void Answer(HandlerCall call)
    {
        Finish(call);
        Cluster.Run(0.01);
    }

    private void Finish(HandlerCall call)
    {
        var result = new HandlerResult(call.Handler, HandlerOutcome.Done, 0, "");
        Cluster.Give(Cluster.Master, new Input.HandlerAnswered(call.Incident, result) { Term = call.Term });
    }

    private List<Report> Storm(HandlerDeclaration handler)
    {
        site.Ask(new EntryPayload.HandlerDeclared(handler)).ShouldBe("");
        Cluster.Give(Cluster.Master, new Input.HandlersPresent([handler.Name]));
        Join(boot: 1);
        var reports = Enumerable
            .Range(0, Agents)
            .Select(number => Raise(site.State.Agents.Find($"cn{number}")!.Node, EventKind.Panic))
            .ToList();
        site.Run(0.2);
        site.State.Open.Count.ShouldBe(Agents);
        return reports;
    }

    private void Join(int boot)
    {
        foreach (var numbers in Enumerable.Range(0, Agents).Chunk(100))
        {
            foreach (var number in numbers)
            {
                var id = (boot * 10_000) + number;
                var request = site.Request($"cn{number}", $"10.9.{number / 250}.{1 + (number % 250)}", boot: id);
                Cluster.Give(Cluster.Master, new Input.Asked((ulong)(1_000_000 + id), request));
            }

            site.Run(0.1);
        }
    }

    private Report Raise(Fabric.NodeId agent, EventKind kind, uint windowMs = 5_000)
    {
        var origin = kind == EventKind.Panic ? ReportOrigin.KernelModule : ReportOrigin.Said;
        var report = site.Report(agent, new(Cluster.Master), kind, origin, windowMs: windowMs);
        Cluster.Give(Cluster.Master, new Input.Raised(report, null));
        return report;
    }
}
