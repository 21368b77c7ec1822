using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class OrderTests
{
    private static readonly AuditDetails Ana = new("ana", "", 1);

    private readonly AgentSite site = new(options: new ProtocolOptions { LogEntriesMax = 40 });
    private readonly List<NodeId> agents;
    private ulong id;

    public OrderTests()
    {
        var declared = InventoryFile.Read(string.Join('\n', Enumerable.Range(1, 300).Select(number => $"cn{number}")));
        site.Ask(new EntryPayload.NodesDeclared(default, [.. declared], new("ana", "", 1))).ShouldBe("");
        agents = [.. site.State.Agents.Expected.Keys.Order()];
    }

    private MiniCluster Cluster => site.Cluster;

    [Fact]
    public void TwoOperators_WhoOrderTheSame_GiveOneAuditEntry_AndTheSecondChangesNothing()
    {
        var acts = site.State.Audit.Entries.Count;
        Order[] both = [New(new Order.Quarantine("by ana", Ana), 0, 2), New(new Order.Quarantine("by ana", Ana), 0, 2)];

        Send(0, both[0]);
        Send(1, both[1]);
        Cluster.Run(2);

        both.Select(order => Decision(order).Order.Nodes.Count).Order().ShouldBe([0, 2]);
        site.State.Audit.Entries.Count.ShouldBe(acts + 1);
    }

    [Fact]
    public void TwoLabelChanges_AtOnce_BothLast()
    {
        Ask(New(new Order.Label([new("gpu", "a"), new("old", "1")], [], Ana), 0, 1));

        Send(0, New(new Order.Label([new("rack", "r1")], ["old"], Ana), 0, 2));
        Send(1, New(new Order.Label([new("row", "3")], [], Ana), 0, 2));
        Cluster.Run(2);

        site.State.Agents.LabelsOf(agents[0]).ShouldBe([new("gpu", "a"), new("rack", "r1"), new("row", "3")]);
        site.State.Agents.LabelsOf(agents[1]).ShouldBe([new("rack", "r1"), new("row", "3")]);
    }

    [Fact]
    public void Refusal_NamesItsNodes_AndChangesNoOther()
    {
        Ask(
            New(
                new Order.Label([.. Enumerable.Range(0, 16).Select(n => new NodeLabel($"k{n:00}", "1"))], [], Ana),
                1,
                1
            )
        );
        site.Remove(agents[3]);

        var full = Ask(New(new Order.Label([new("rack", "r1")], [], Ana), 0, 2));
        var removed = Ask(New(new Order.Quarantine("by ana", Ana), 2, 2));

        (full.Refusal, full.Order.Nodes.Single()).ShouldBe((OrderRefusal.TooManyLabels, agents[1]));
        (removed.Refusal, removed.Order.Nodes.Single()).ShouldBe((OrderRefusal.Removed, agents[3]));
        site.State.Agents.LabelsOf(agents[0]).ShouldBeEmpty();
        site.State.Conditions.ActiveCount.ShouldBe(0);
    }

    [Fact]
    public void Release_ThatNamesAnOrder_IsRefusedOnceANewerOneHasReplacedIt()
    {
        var first = Ask(New(new Order.Quarantine("by ana", Ana), 0, 2));
        var release = New(new Order.Release(Ana), 0, 2) with { Only = site.State.Orders.Find(first.Order.Id)!.Index };
        Ask(New(new Order.Release(Ana), 1, 1));
        Ask(New(new Order.Quarantine("by ana", Ana), 1, 1));

        var refused = Ask(release);

        (refused.Refusal, refused.Order.Nodes.Single()).ShouldBe((OrderRefusal.Replaced, agents[1]));
        site.State.Conditions.ActiveCount.ShouldBe(2);
        Ask(release with { Id = ++id, Nodes = [agents[0]] }).IsChange.ShouldBeTrue();
        var incident = site.State.Conditions.Active.ShouldHaveSingleItem().Incident;
        Ask(release with { Id = ++id, Only = incident.Index }).Order.Nodes.ShouldBe([agents[1]]);
    }

    [Fact]
    public void Holds_EndOneByOne_OrAllAtOnce_AlsoAfterSnapshotsAndAFailover()
    {
        var script = Ask(New(new Order.Quarantine("by script: firmware", Ana), 0, 2));
        var own = New(new Order.Release(Ana), 0, 2) with { Only = site.State.Orders.Find(script.Order.Id)!.Index };
        Ask(New(new Order.Quarantine("by ana: DIMM", Ana), 0, 1)).IsChange.ShouldBeTrue();
        Ask(New(new Order.Quarantine("by bob: fan", Ana), 0, 1)).IsChange.ShouldBeTrue();
        Ask(New(new Order.Quarantine("by eve: rack", Ana), 100, 100));
        Cluster.Stop(Cluster.Master);
        Cluster.Run(5);
        site.State.Conditions.HoldsOf(agents[0]).Select(hold => hold.Condition.Key).ShouldBeUnique();

        Ended(own).ShouldBe(["by script: firmware", "by script: firmware"]);

        (site.State.Conditions.IsQuarantined(agents[0]), site.State.Conditions.IsQuarantined(agents[1])).ShouldBe(
            (true, false)
        );
        Ended(New(new Order.Release(Ana), 0, 2)).ShouldBe(["by ana: DIMM", "by bob: fan"]);
        site.State.Conditions.IsQuarantined(agents[0]).ShouldBeFalse();

        IEnumerable<string> Ended(Order.Release order)
        {
            var done = (Order.Release)Ask(order).Order;
            return QuarantineHolds
                .EndedBy(site.State.Conditions, done, site.State.Orders.Find(order.Id)!.Index)
                .Select(hold => hold.Condition.Reason);
        }
    }

    [Fact]
    public void Holds_BeyondTheLimit_AreRefused_ButARepeatIsNot()
    {
        for (var count = 0; count < QuarantineHolds.PerNodeMax; count++)
        {
            Ask(New(new Order.Quarantine($"by ana: {count}", Ana), 1, 1));
        }

        var refused = Ask(New(new Order.Quarantine("by bob", Ana), 0, 2));
        var repeated = Ask(New(new Order.Quarantine("by ana: 0", Ana), 1, 1));

        (refused.Refusal, refused.Order.Nodes.Single()).ShouldBe((OrderRefusal.TooManyHolds, agents[1]));
        (repeated.Refusal, repeated.IsChange).ShouldBe((OrderRefusal.None, false));
        site.State.Conditions.ActiveCount.ShouldBe(QuarantineHolds.PerNodeMax);
    }

    [Fact]
    public void Clear_EndsTheSelectedConditions_ButNoQuarantine()
    {
        foreach (var subject in (string[])["sda", "sdb"])
        {
            var fault = new Condition("disk-error", subject, ConditionSeverity.Warning, "", ConditionClearing.Operator);
            var after = Cluster.Status(Cluster.Master).CommitIndex;
            site.Ask(new EntryPayload.ConditionRequested(agents[0], fault, false, after)).ShouldBe("");
        }

        Ask(New(new Order.Quarantine("by ana", Ana), 0, 1));

        Ask(New(new Order.Clear("disk-error", "sda", Ana), 0, 2)).Order.Nodes.ShouldBe([agents[0]]);
        site.State.Conditions.Active.Select(one => one.Condition.Subject).ShouldBe(["sdb", ""]);
        Ask(New(new Order.Clear("", "", Ana), 0, 2));
        site.State.Conditions.Active.ShouldHaveSingleItem().Condition.Type.ShouldBe(Condition.Quarantine);
    }

    [Fact]
    public void Clear_OfAConditionThatIsCleared_ChangesNothing_AlthoughAnotherOfItsTypeIsActive()
    {
        foreach (var subject in (string[])["", "sdb"])
        {
            var fault = new Condition("disk-error", subject, ConditionSeverity.Warning, "", ConditionClearing.Operator);
            var after = Cluster.Status(Cluster.Master).CommitIndex;
            site.Ask(new EntryPayload.ConditionRequested(agents[0], fault, false, after)).ShouldBe("");
        }

        var clear = new Order.Clear("disk-error", "", Ana)
        {
            Only = site.State.Conditions.Active.First().Incident.Index,
        };
        Ask(New(clear, 0, 1)).IsChange.ShouldBeTrue();

        var second = Ask(New(clear, 0, 1));

        (second.Refusal, second.IsChange).ShouldBe((OrderRefusal.None, false));
        site.State.Conditions.Active.ShouldHaveSingleItem().Condition.Subject.ShouldBe("sdb");
    }

    [Fact]
    public void Order_ThatItsMasterHasOnlyBegun_IsFinishedByTheNext()
    {
        var master = Cluster.Master;
        Send(master, New(new Order.Quarantine("by ana", Ana), 0, 300));
        Cluster.RunUntil(() => Cluster.Machines[master].State.Orders.Unfinished is not null).ShouldBeTrue();
        Cluster.Stop(master);
        Cluster.Disks.ShouldAllBe(disk => !disk.Entries.Any(entry => entry.Payload is EntryPayload.OrderDone));

        Cluster.Run(5);

        site.State.Conditions.ActiveCount.ShouldBe(300);
        site.State.Orders.Unfinished.ShouldBeNull();
    }

    [Fact]
    public void LateCopy_OfAForgottenOrder_IsRefused()
    {
        var late = new EntryPayload.OrderRequested(
            New(new Order.Quarantine("by ana", Ana), 0, 1),
            Cluster.Status(0).CommitIndex
        );
        site.Ask(late).ShouldBe("");
        for (var count = 0; count < OrderRecord.RecentMax; count++)
        {
            Ask(New(new Order.Release(Ana), 0, 1));
        }

        site.Ask(late).ShouldContain("too many other orders");
        site.State.Conditions.ActiveCount.ShouldBe(0);
    }

    [Fact]
    public void LabelChange_IsOneAuditEntry_HoweverManySetsResult()
    {
        Ask(New(new Order.Label([new("a", "1")], [], Ana), 0, 1));
        var acts = site.State.Audit.Entries.Count;

        var decision = Ask(New(new Order.Label([new("b", "2")], [], Ana), 0, 2));

        site.State.Audit.Entries.Skip(acts).ShouldHaveSingleItem().Payload.ShouldBe(decision);
    }

    [Fact]
    public void Removal_ByAServerThatHasMissedAQuarantine_NeedsForce()
    {
        var (master, behind) = (Cluster.Master, site.Follower);
        site.Lag(behind);
        Send(master, New(new Order.Quarantine("by ana", Ana), 1, 1));
        Cluster.Run(0.1);
        var removal = New(new Order.Remove(false, Ana), 0, 2);
        Send(behind, removal);
        Cluster.Run(0.1);

        Cluster.Machines[behind].State.Conditions.ActiveCount.ShouldBe(0);
        (Decision(removal).Refusal, Decision(removal).Order.Nodes.Single()).ShouldBe(
            (OrderRefusal.Quarantined, agents[1])
        );
        site.State.Agents.Former.ShouldBeEmpty();

        site.Lag(null);
        Ask(New(new Order.Remove(true, Ana), 0, 2)).Quarantined.ShouldBe([agents[1]]);
        site.State.Agents.Former.Keys.ShouldBe(agents[..2]);
    }

    [Fact]
    public void RemovalOrApproval_WithoutAnOrder_IsRefused()
    {
        site.Ask(new EntryPayload.AgentsRemoved([agents[0]], new("ana", "", 1)))
            .ShouldContain("not a supported request");
        site.Ask(site.Request("cn1", "10.9.0.1") with { IsApproved = true }).ShouldContain("only an order");

        site.State.Agents.Expected.Count.ShouldBe(300);
    }

    [Fact]
    public void CatchUp_IsGrantedOnlyWithWhatTheMasterHadCommitted_AndAppendsNothing()
    {
        var (master, behind) = (Cluster.Master, site.Follower);
        site.Lag(behind);
        Send(master, New(new Order.Quarantine("by ana", Ana), 0, 1));
        Cluster.Run(0.1);
        var commit = Cluster.Status(master).CommitIndex;

        Cluster.Give(behind, new Input.Asked(777, new EntryPayload.NoOp()));
        Cluster.RunUntil(IsGranted, 0.2).ShouldBeFalse();
        site.Lag(null);
        Cluster.RunUntil(IsGranted).ShouldBeTrue();

        Cluster.Machines[behind].State.Conditions.ActiveCount.ShouldBe(1);
        Cluster.Status(master).CommitIndex.ShouldBe(commit);

        bool IsGranted() => Cluster.Of<Effect.Granted>(behind).Contains(new(777, ""));
    }

    private T New<T>(T order, int first, int count)
        where T : Order => order with { Id = ++id, Nodes = [.. agents.GetRange(first, count)] };

    private void Send(int server, Order order) =>
        Cluster.Give(
            server,
            new Input.Asked(order.Id + 1000, new EntryPayload.OrderRequested(order, Cluster.Status(server).CommitIndex))
        );

    private EntryPayload.Ordered Ask(Order order)
    {
        site.Ask(new EntryPayload.OrderRequested(order, Cluster.Status(site.Follower).CommitIndex)).ShouldBe("");
        return Decision(order);
    }

    private EntryPayload.Ordered Decision(Order order) =>
        (EntryPayload.Ordered)site.State.Orders.Find(order.Id)!.Payload;
}
