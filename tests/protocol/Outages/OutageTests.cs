using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class OutageTests
{
    private const long StartMs = 1_800_000_000_000;

    private static readonly AuditDetails Ana = new("ana", "", 1);
    private static readonly AuditDetails Bob = new("bob", "", 1);
    private static readonly Condition Gpu = new(
        "gpu-failed",
        "gpu0",
        ConditionSeverity.Critical,
        "Xid 79",
        ConditionClearing.Operator
    );
    private static readonly SchedulerState Drained = new(SchedulerHold.Ours, "drained");

    private readonly AgentSite site = new(options: new ProtocolOptions { LogEntriesMax = 40 });
    private readonly NodeId node;
    private readonly NodeId other;

    public OutageTests()
    {
        SetClocks();
        (node, other) = (site.Join("cn1", "10.0.0.1"), site.Join("cn2", "10.0.0.2", 2));
    }

    private MiniCluster Cluster => site.Cluster;

    private long NowMs => StartMs + (Cluster.Now.Nanoseconds / 1_000_000);

    private OutageFinder Finder => new(site.State, nodesMaySleep: false);

    private Outage Current => Finder.Of(node).ShouldNotBeNull();

    [Fact]
    public void Outage_LastsFromItsFirstHoldToItsLast_WithItsRecord_ThroughARebootSnapshotsAndAFailover()
    {
        Set(Gpu with { Type = "hung-task", Severity = ConditionSeverity.Warning });
        Finder.All().ShouldBeEmpty();

        Set(Gpu);
        var first = Current.Id;
        site.Decide(
            new Order.Quarantine("by ana: GPU", Ana)
            {
                Nodes = [node],
                Notes = [new(NoteKind.Ticket, "RMA-1"), OutageNote.Due(StartMs + 60_000)],
            }
        );
        site.Decide(new Order.Clear("", "", Ana) { Nodes = [node] });
        site.See(node, AgentState.Unreachable);
        site.Run(30);
        Current.Active.Select(hold => hold.Kind).ShouldBe([HoldKind.Operator, HoldKind.Failure]);
        site.See(node, null);
        site.Join("cn1", "10.0.0.1", boot: 3);
        Churn();
        FailOver();

        (Current.Id, Current.Cause, Current.Owner, Current.Ticket).ShouldBe((first, "gpu-failed", "ana", "RMA-1"));
        (Current.IsOverdue(StartMs + 59_000), Current.IsOverdue(StartMs + 61_000)).ShouldBe((false, true));
        Current.WaitsFor(NowMs).ShouldBe(OutageWait.Person);

        site.Release(node);
        Finder.Of(node).ShouldBeNull();
        Set(Gpu);
        (Current.Id == first, Current.Owner, Current.Ticket, Current.DueUnixMs).ShouldBe((false, "", "", null));
    }

    [Fact]
    public void Retention_KeepsWhatALastingOutageNeeds()
    {
        Set(Gpu);
        Annotate(Ana, new(NoteKind.Ticket, "RMA-1"));
        site.Quarantine(node, "by ana");
        site.Decide(new Order.Clear("", "", Ana) { Nodes = [node] });
        var first = Current.Id;
        Churn();

        var (kept, _) = site.State.Retain(closedMax: 1);
        var outage = new OutageFinder(kept, nodesMaySleep: false).Of(node).ShouldNotBeNull();

        (outage.Id, outage.Ticket).ShouldBe((first, "RMA-1"));
    }

    [Fact]
    public void AuthorOfAQuarantine_OwnsTheOutageOnlyWhileThatLasts_UnlessItIsTaken()
    {
        Set(Gpu);
        site.Quarantine(node, "by script: firmware");
        Current.Owner.ShouldBe("script");
        site.Release(node);
        Current.Owner.ShouldBe("");

        Annotate(Ana, new(NoteKind.Take, ""));
        site.Quarantine(node, "by script: firmware");
        Current.Owner.ShouldBe("ana");
        Annotate(Ana, new(NoteKind.Untake, ""));
        Current.Owner.ShouldBe("");
    }

    [Fact]
    public void SecondOperator_IsToldWhoOwnsIt_AndChangesNoNodeWithoutForce()
    {
        Set(Gpu);
        Set(Gpu, other);
        Annotate(Ana, new(NoteKind.Take, ""));
        var take = new Order.AnnotateOutages(IsForced: false, Bob)
        {
            Nodes = [node, other],
            Notes = [new(NoteKind.Take, "")],
        };

        var refused = site.Decide(take);
        (refused.Refusal, ((Order.AnnotateOutages)refused.Order).Owner).ShouldBe((OrderRefusal.Taken, "ana"));
        Finder.Of(other)!.Owner.ShouldBe("");

        site.Decide(take with { IsForced = true }).Order.Nodes.Count.ShouldBe(2);
        Finder.All().Select(outage => outage.Owner).ShouldBe(["bob", "bob"]);
        site.Decide(take).IsChange.ShouldBeFalse();
    }

    [Fact]
    public void Notes_NeedAnOutage_AndStopAtTheLimit_ButTheTicketCanStillChange()
    {
        Annotate(Ana, new(NoteKind.Note, "early")).Refusal.ShouldBe(OrderRefusal.InService);
        Set(Gpu);
        for (var count = 0; count < IncidentNote.CountMax; count++)
        {
            Annotate(Ana, new(NoteKind.Note, $"{count}")).IsChange.ShouldBeTrue();
        }

        Annotate(Ana, new(NoteKind.Note, "more")).Refusal.ShouldBe(OrderRefusal.TooManyNotes);
        Annotate(Ana, new(NoteKind.Ticket, "RMA-2")).IsChange.ShouldBeTrue();
        (Current.Notes.Count, Current.Ticket).ShouldBe((IncidentNote.CountMax + 1, "RMA-2"));
    }

    [Fact]
    public void NoteOnManyNodes_ThatItsMasterHasOnlyBegun_IsOnEachOnce()
    {
        var declared = InventoryFile.Read(string.Join('\n', Enumerable.Range(1, 300).Select(number => $"gpu{number}")));
        site.Ask(new EntryPayload.NodesDeclared(default, [.. declared], Ana)).ShouldBe("");
        EquatableArray<NodeId> nodes = [.. site.State.Agents.Expected.Keys.Order()];
        site.Decide(new Order.Quarantine("by ana", Ana) { Nodes = nodes });
        var note = new Order.AnnotateOutages(IsForced: false, Ana)
        {
            Id = 5,
            Nodes = nodes,
            Notes = [new(NoteKind.Note, "rack")],
        };
        var master = Cluster.Master;

        Cluster.Give(
            master,
            new Input.Asked(999, new EntryPayload.OrderRequested(note, Cluster.Status(master).CommitIndex))
        );
        Cluster.RunUntil(() => Cluster.Machines[master].State.Orders.Unfinished is not null).ShouldBeTrue();
        FailOver();

        Finder.All().Select(outage => outage.Notes.Count).ShouldBe(Enumerable.Repeat(1, 300));
    }

    [Fact]
    public void SchedulersState_ProlongsAnOutage_OrBeginsOne()
    {
        Set(Gpu);
        var first = Current.Id;
        Record(first, Drained with { WaitsFor = OutageWait.Jobs });
        Current.WaitsFor(NowMs).ShouldBe(OutageWait.Jobs);
        Record(first, Drained);
        site.Decide(new Order.Clear("", "", Ana) { Nodes = [node] });
        (Current.Id, Current.WaitsFor(NowMs)).ShouldBe((first, OutageWait.Test));
        Record(first, SchedulerState.InService);
        Finder.Of(node).ShouldBeNull();

        var foreign = new SchedulerState(SchedulerHold.Foreign, "down", OutageWait.Person, "power cut");
        Record(null, foreign);
        Record(null, foreign);
        Churn();
        FailOver();
        (Current.Cause, Current.Holds.Count, Current.Scheduler!.State).ShouldBe(("scheduler", 1, foreign));
    }

    [Fact]
    public void DeadNode_WaitsForItsReboot_ThenForAPerson_AndStaysOutWhenItsIncidentIsClosed()
    {
        site.See(node, AgentState.Unreachable);
        site.Run(30);
        Current.WaitsFor(NowMs).ShouldBe(OutageWait.Reboot);
        Current.WaitsFor(NowMs + OutageWaits.PatienceMs).ShouldBe(OutageWait.Person);

        site.Ask(new EntryPayload.Closed(Current.Id, CloseReason.Operator, "ana")).ShouldBe("");
        Finder.All().ShouldHaveSingleItem().Cause.ShouldBe("unresponsive");

        site.See(node, null);
        site.Join("cn1", "10.0.0.1", boot: 3);
        Finder.All().ShouldBeEmpty();
    }

    [Fact]
    public void MaintenanceThatDrains_HoldsItsNodesUntilItsEnd_WhoeverIsMaster_AndEndsNoOtherHold()
    {
        site.Ask(new EntryPayload.Muted(node, [], NowMs + 30_000, true, Ana) { MoreNodes = [other], Drains = true })
            .ShouldBe("");
        site.Run(1);
        Finder
            .All()
            .Select(outage => (outage.Cause, outage.Owner))
            .ShouldBe([("maintenance", "ana"), ("maintenance", "ana")]);

        site.Quarantine(other, "by bob");
        FailOver();
        site.State.Conditions.ActiveCount.ShouldBe(3);
        site.Run(30);

        var left = Finder.All().ShouldHaveSingleItem();
        (left.Node, left.Owner).ShouldBe((other, "bob"));
    }

    [Fact]
    public void MaintenanceThatIsEndedForOneNode_OrReleased_LeavesItInService()
    {
        site.Ask(new EntryPayload.Muted(node, [], NowMs + 600_000, true, Ana) { MoreNodes = [other], Drains = true })
            .ShouldBe("");
        site.Run(1);
        site.Ask(new EntryPayload.Unmuted(site.State.NotificationRules.Mutes.Keys.Single(), Ana) { Nodes = [other] })
            .ShouldBe("");
        site.Run(1);
        Finder.All().ShouldHaveSingleItem().Node.ShouldBe(node);

        site.Release(node);
        FailOver();
        Finder.All().ShouldBeEmpty();
    }

    [Fact]
    public void BeforeEveryMemberIsUpgraded_NodesAreListed_WithoutTheSchedulersState()
    {
        var old = new AgentSite(level: FeatureLevels.Outages - 1);
        var agent = old.Join("cn1", "10.0.0.1");
        old.Quarantine(agent, "by anna");

        new OutageFinder(old.State, nodesMaySleep: false).Of(agent)!.Owner.ShouldBe("anna");
        old.Ask(new EntryPayload.SchedulerSeen(agent, null, Drained)).ShouldContain("upgraded");
    }

    private void Set(Condition condition, NodeId? of = null) =>
        site.Ask(
                new EntryPayload.ConditionRequested(
                    of ?? node,
                    condition,
                    false,
                    Cluster.Status(Cluster.Master).CommitIndex
                )
            )
            .ShouldBe("");

    private EntryPayload.Ordered Annotate(AuditDetails by, OutageNote note) =>
        site.Decide(new Order.AnnotateOutages(IsForced: false, by) { Nodes = [node], Notes = [note] });

    private void Record(IncidentId? incident, SchedulerState state) =>
        site.Ask(new EntryPayload.SchedulerSeen(node, incident, state)).ShouldBe("");

    /// <summary>Enough entries for several snapshots.</summary>
    private void Churn()
    {
        for (var count = 0; count < 20; count++)
        {
            site.Quarantine(other, "by anna");
            site.Release(other);
        }
    }

    /// <summary>Every server restarts from its disk, the master first.</summary>
    private void FailOver()
    {
        var master = Cluster.Master;
        foreach (var server in Cluster.Running.OrderBy(server => server != master).ToList())
        {
            Cluster.Stop(server);
            site.Run(3);
            Cluster.Start(server);
            SetClocks();
            site.Run(2);
        }
    }

    private void SetClocks()
    {
        foreach (var server in Cluster.Running)
        {
            Cluster.Give(server, new Input.WallClockSet(StartMs));
        }
    }
}
