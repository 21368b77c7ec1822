using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>The hold on mass silence and the handler queue. Nodes 0 to 4 vote, and node 3 has the handler.</summary>
public class ActionBudgetTests
{
    private const int Host = 3;
    private static readonly AuditDetails Anna = new("anna", "the PDU failed", 1);
    private static readonly HandlerDeclaration Fence = new(
        "fence",
        [EventKind.Silent, EventKind.Panic, EventKind.MemoryFault],
        TimeSpan.FromSeconds(30),
        Required: false,
        Idempotent: false,
        NeedsSilence: false
    );

    private readonly MiniCluster cluster = new(8, 3, dies: 1, new ProtocolOptions { LogEntriesMax = 64 });
    private ulong nonce;

    private ClusterState State => cluster.Status(Host).State;

    private List<HandlerCall> Calls => [.. cluster.Of<Effect.StartHandler>().Select(start => start.Call)];

    private int[] Held => [.. ActionHold.HeldIn(State).Select(incident => incident.Victim.Value).Order()];

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.2)]
    [InlineData(0.9)]
    public void NodesThatGoSilentTogether_AreAnnounced_ButNotEvenTheFirstIsActedOn(double apart)
    {
        Start(silentNodesMax: 2);
        foreach (var node in new[] { 5, 6, 7 })
        {
            cluster.Freeze(node);
            cluster.Run(apart);
        }

        cluster.Run(10);
        Held.ShouldBe([5, 6, 7]);
        cluster.Of<Effect.Alarm>().Count().ShouldBe(3);
        Calls.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(100_000)]
    public void WithinTheLimit_HandlersRun(int silentNodesMax)
    {
        Start(silentNodesMax);
        Silence(6, 7);
        Calls.Select(call => call.Victim.Value).ShouldBe([6, 7], ignoreOrder: true);
    }

    [Fact]
    public void WithoutASetting_OneSilenceRunsItsHandler_AndASecondIsHeld()
    {
        Start(silentNodesMax: 0);
        Silence(6);
        Silence(7);
        Calls.Select(call => call.Victim.Value).ShouldBe([6]);
        Held.ShouldBe([7]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void HandlerThatNoNodeOffers_IsMissing_IfItIsRequired(bool isRequired)
    {
        Start(handler: Fence with { Required = isRequired });
        cluster.Status(cluster.Master).MissingHandlers.ShouldBeEmpty();

        cluster.Give(Host, new Input.HandlersPresent([]));
        cluster.Run(2);

        cluster.Status(cluster.Master).MissingHandlers.ToArray().ShouldBe(isRequired ? [Fence.Name] : []);
    }

    [Fact]
    public void ReportedFailures_AndOldSilences_DoNotCount()
    {
        Start();
        Silence(5);
        cluster.Run(60);
        Panic(6);
        Silence(6, 7);
        Calls.Select(call => call.Victim.Value).ShouldBe([5, 6, 7]);
    }

    [Fact]
    public void Hold_OutlastsTheReturnOfTheOthers_AndEndsWithAReport()
    {
        Start();
        Silence(5, 6, 7);
        cluster.Thaw(5);
        cluster.Thaw(6);
        cluster.Run(10);
        Held.ShouldBe([7]);
        Calls.ShouldBeEmpty();

        Panic(7);
        Held.ShouldBeEmpty();
        Calls.Select(call => (call.Victim.Value, call.Kind)).ShouldBe([(7, EventKind.Panic)]);
    }

    [Fact]
    public void HoldAndRelease_SurviveSnapshotsAndFailovers_AndEachHandlerStartsOnce()
    {
        Start();
        Silence(5, 6, 7);
        SnapshotAndRestartVoters();
        Calls.ShouldBeEmpty();

        Release(5);
        Calls.Select(call => call.Victim.Value).ShouldBe([5]);
        SnapshotAndRestartVoters();
        ActionHold
            .HeldIn(cluster.Status(cluster.Master).State)
            .Select(one => one.Victim.Value)
            .Order()
            .ShouldBe([6, 7]);

        Release(5, 6);
        Calls.Select(call => call.Victim.Value).ShouldBe([5, 6]);
        State.Audit.Entries.Count(entry => entry.Payload is EntryPayload.HoldDecided).ShouldBe(2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void MasterThatFailsBeforeItDecides_LeavesTheDecisionToTheNext(bool isSwitch)
    {
        Start();
        cluster.Freeze(7);
        cluster.RunUntil(() => !State.Open.IsEmpty).ShouldBeTrue();
        var master = cluster.Master;
        cluster.Stop(master);
        if (!isSwitch)
        {
            cluster.Start(master);
        }

        cluster.Run(10);
        Held.ShouldBe(isSwitch ? new[] { master, 7 } : []);
        Calls.Count.ShouldBe(isSwitch ? 0 : 1);
    }

    [Fact]
    public void NewCluster_WithANodeDown_CanHold()
    {
        Start(down: 4);
        Silence(6, 7);
        Held.ShouldBe([6, 7]);
    }

    [Fact]
    public void Burst_IsQueuedInOrder_APanicOvertakesIt_AndNoCallIsLost()
    {
        Start();
        Faults(150);
        Calls.Count.ShouldBe(8);
        cluster.Status(cluster.Master).QueuedCalls.ShouldBe([("fence", 142)]);

        Panic(7);
        Calls.Count.ShouldBe(9);
        Calls[8].Kind.ShouldBe(EventKind.Panic);
        for (var done = 0; done < Calls.Count; done++)
        {
            (Calls.Count - done).ShouldBeLessThanOrEqualTo(9);
            cluster.Give(
                Host,
                new Input.HandlerAnswered(Calls[done].Incident, new("fence", HandlerOutcome.Done, 0, ""))
            );
            cluster.Run(0.01);
        }

        var faults = Calls.FindAll(call => call.Kind == EventKind.MemoryFault);
        faults.Select(call => call.Incident).ShouldBe(faults.Select(call => call.Incident).Distinct().Order());
        faults.Count.ShouldBe(150);
        faults.ShouldAllBe(call => call.Deadline == Fence.Deadline);
        cluster.Status(cluster.Master).QueuedCalls.ShouldBeEmpty();
    }

    [Fact]
    public void CallsThatNeverAnswer_FreeTheirSlotsAtTheirDeadline()
    {
        Start(handler: Fence with { Deadline = TimeSpan.FromSeconds(2) }, callsMax: 12);
        Faults(20);
        cluster.Run(2);
        Calls.Count.ShouldBe(6);
    }

    [Theory]
    [InlineData(false, Verdict.Recorded)]
    [InlineData(true, Verdict.Handled)]
    public void UnregisteredXalarmClients_AreWaitedForOnlyWhileConnected_AndNeverMissed(bool stays, Verdict verdict)
    {
        Start(handler: Fence with { Name = XalarmHandlers.Panic });
        cluster.Give(Host, new Input.HandlersPresent(stays ? [XalarmHandlers.Panic] : []));
        cluster.Run(0.1);
        Panic(7);
        cluster.Of<Effect.Release>().Any().ShouldBe(!stays);

        Calls.ForEach(call =>
            cluster.Give(
                Host,
                new Input.HandlerAnswered(call.Incident, new(call.Handler, HandlerOutcome.Absent, 0, ""))
            )
        );
        cluster.Run(3);
        cluster.Of<Effect.Release>().Single().Verdict.ShouldBe(verdict);
        State.Incidents.Values.Single().Verdict.ShouldBe(verdict);
    }

    private Topology ClusterTopology(int silentNodesMax, int callsMax = 32) =>
        Topology.Create(
            "mini",
            cluster.Topology.Nodes,
            cluster.Topology.ControlGroup,
            tuning: new Tuning([
                new(ClusterOption.SilentNodesMax, silentNodesMax),
                new(ClusterOption.HandlerCallsMax, callsMax),
            ])
        );

    private void Start(int silentNodesMax = 1, HandlerDeclaration? handler = null, int down = -1, int callsMax = 32)
    {
        handler ??= Fence;
        cluster.Running.ToList().ForEach(node => cluster.Stop(node));
        cluster.Run(0.1);
        foreach (var node in Enumerable.Range(0, 8).Where(node => node != down))
        {
            cluster.Files[node] = ClusterTopology(silentNodesMax, callsMax);
            cluster.Start(node);
        }

        cluster.RunUntil(() => State.NodeBoots.Count == cluster.Running.Count()).ShouldBeTrue();
        Ask(new EntryPayload.HandlerDeclared(handler)).ShouldBe("");
        cluster.Give(Host, new Input.HandlersPresent([handler.Name]));
        cluster.Run(2);
    }

    private string Ask(EntryPayload request)
    {
        cluster.Give(Host, new Input.Asked(++nonce, request));
        cluster.Run(1);
        return cluster.Of<Effect.Granted>().Single(granted => granted.Nonce == nonce).Refusal;
    }

    private void Silence(params int[] nodes)
    {
        nodes.ToList().ForEach(cluster.Freeze);
        cluster.Run(6);
    }

    private void Panic(int victim)
    {
        cluster.Give(Host, new Input.Raised(cluster.Panic(victim, Host), new DeviceRef(0, 1)));
        cluster.Run(1);
    }

    private void Release(params int[] nodes) =>
        Ask(new EntryPayload.HoldDecided([.. nodes.Select(node => State.OpenFatal(new(node))!.Id)], false, Anna))
            .ShouldBe("");

    private void Faults(int count, EventKind kind = EventKind.MemoryFault)
    {
        for (var at = 0; at < count; at++)
        {
            var id = ReportId.ForDevice(new NodeId(4), cluster.BootOf(4).Id, kind, ++nonce, 1);
            var report = new EventReport(id, null, null, new NodeId(4), default, 0, Waiter.Nobody, null, null);
            cluster.Give(4, new Input.Raised(new Report(report, cluster.Now, null), new DeviceRef(0, 1)));
        }

        cluster.Run(1);
    }

    private void SnapshotAndRestartVoters()
    {
        Faults(100, EventKind.LinkChange);
        int[] voters = [.. cluster.Status(Host).Voters.Select(voter => voter.Node.Value).Intersect(cluster.Running)];
        cluster.Disks[cluster.Master].State.Snapshot.ShouldNotBeNull();
        voters.ToList().ForEach(node => cluster.Stop(node));
        voters.ToList().ForEach(cluster.Start);
        cluster.Give(Host, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(10);
    }
}
