using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class OrderTests
{
    private readonly AgentSite site = new(options: new ProtocolOptions { LogEntriesMax = 40 });
    private readonly List<NodeId> agents;
    private ulong id;

    public OrderTests()
    {
        var declared = InventoryFile.Read(string.Join('\n', Enumerable.Range(1, 300).Select(number => $"cn{number}")));
        site.Ask(new EntryPayload.NodesDeclared(default, [.. declared], new("ana", "", 1))).ShouldBe("");
        agents = [.. site.Book.Agents.Expected.Keys.Order()];
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    private MiniCluster Cluster => site.Cluster;

    [Fact]
    public void TwoOperators_WhoOrderTheSame_GiveOneAuditEntry_AndTheSecondChangesNothing()
    {
        var acts = site.Book.Audit.Acts.Count;
        Order[] both = [New(OrderKind.Quarantine, 0, 2), New(OrderKind.Quarantine, 0, 2)];

        Send(0, both[0]);
        Send(1, both[1]);
        Cluster.Run(2);

        both.Select(order => Decision(order).Order.Nodes.Count).Order().ShouldBe([0, 2]);
        site.Book.Audit.Acts.Count.ShouldBe(acts + 1);
    }

    [Fact]
    public void TwoLabelChanges_AtOnce_BothLast()
    {
        Ask(New(OrderKind.Label, 0, 1) with { SetLabels = [new("gpu", "a"), new("old", "1")] });

        Send(0, New(OrderKind.Label, 0, 2) with { SetLabels = [new("rack", "r1")], RemoveKeys = ["old"] });
        Send(1, New(OrderKind.Label, 0, 2) with { SetLabels = [new("row", "3")] });
        Cluster.Run(2);

        site.Book.Agents.LabelsOf(agents[0]).ShouldBe([new("gpu", "a"), new("rack", "r1"), new("row", "3")]);
        site.Book.Agents.LabelsOf(agents[1]).ShouldBe([new("rack", "r1"), new("row", "3")]);
    }

    [Fact]
    public void Refusal_NamesItsNodes_AndChangesNoOther()
    {
        Ask(
            New(OrderKind.Label, 1, 1) with
            {
                SetLabels = [.. Enumerable.Range(0, 16).Select(n => new NodeLabel($"k{n:00}", "1"))],
            }
        );
        site.Ask(new EntryPayload.AgentsRemoved([agents[3]], new("ana", "", 1))).ShouldBe("");

        var full = Ask(New(OrderKind.Label, 0, 2) with { SetLabels = [new("rack", "r1")] });
        var removed = Ask(New(OrderKind.Quarantine, 2, 2));

        (full.Refusal, full.Order.Nodes.Single()).ShouldBe((OrderRefusal.TooManyLabels, agents[1]));
        (removed.Refusal, removed.Order.Nodes.Single()).ShouldBe((OrderRefusal.Removed, agents[3]));
        site.Book.Agents.LabelsOf(agents[0]).ShouldBeEmpty();
        site.Book.Conditions.ActiveCount.ShouldBe(0);
    }

    [Fact]
    public void Release_ThatNamesAnOrder_IsRefusedOnceANewerOneHasReplacedIt()
    {
        var first = Ask(New(OrderKind.Quarantine, 0, 2));
        var release = New(OrderKind.Release, 0, 2) with { Only = site.Book.Orders.Find(first.Order.Id)!.Index };
        Ask(New(OrderKind.Release, 1, 1));
        Ask(New(OrderKind.Quarantine, 1, 1));

        var refused = Ask(release);

        (refused.Refusal, refused.Order.Nodes.Single()).ShouldBe((OrderRefusal.Replaced, agents[1]));
        site.Book.Conditions.ActiveCount.ShouldBe(2);
        Ask(release with { Id = ++id, Nodes = [agents[0]] }).IsChange.ShouldBeTrue();
        var incident = site.Book.Conditions.Active.ShouldHaveSingleItem().Incident;
        Ask(release with { Id = ++id, Only = incident.Index }).Order.Nodes.ShouldBe([agents[1]]);
    }

    [Fact]
    public void Clear_EndsTheSelectedConditions_ButNoQuarantine()
    {
        foreach (var subject in (string[])["sda", "sdb"])
        {
            var fault = new Condition("disk-error", subject, ConditionSeverity.Warning, "", ConditionClearing.Operator);
            var after = Cluster.Status(Cluster.Master).CommitIndex;
            site.Ask(new EntryPayload.ConditionRequested(agents[0], fault, false, after, "")).ShouldBe("");
        }

        Ask(New(OrderKind.Quarantine, 0, 1));

        Ask(New(OrderKind.Clear, 0, 2) with { Type = "disk-error", Subject = "sda" }).Order.Nodes.ShouldBe([agents[0]]);
        site.Book.Conditions.Active.Select(one => one.Condition.Subject).ShouldBe(["sdb", ""]);
        Ask(New(OrderKind.Clear, 0, 2));
        site.Book.Conditions.Active.ShouldHaveSingleItem().Condition.Type.ShouldBe(Condition.Quarantine);
    }

    [Fact]
    public void Order_ThatItsMasterHasOnlyBegun_IsFinishedByTheNext()
    {
        var master = Cluster.Master;
        Send(master, New(OrderKind.Quarantine, 0, 300));
        Cluster.RunUntil(() => Cluster.Machines[master].Book.Orders.Unfinished is not null).ShouldBeTrue();
        Cluster.Stop(master);
        Cluster.Disks.ShouldAllBe(disk => !disk.Entries.Any(entry => entry.Payload is EntryPayload.OrderDone));

        Cluster.Run(5);

        site.Book.Conditions.ActiveCount.ShouldBe(300);
        site.Book.Orders.Unfinished.ShouldBeNull();
    }

    [Fact]
    public void LateCopy_OfAForgottenOrder_IsRefused()
    {
        var late = new EntryPayload.OrderRequested(New(OrderKind.Quarantine, 0, 1), Cluster.Status(0).CommitIndex);
        site.Ask(late).ShouldBe("");
        for (var count = 0; count < OrderRecord.RecentMax; count++)
        {
            Ask(New(OrderKind.Release, 0, 1));
        }

        site.Ask(late).ShouldContain("too many other orders");
        site.Book.Conditions.ActiveCount.ShouldBe(0);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void UnderFailoversLagAndRestarts_TheAuditLogTheRepliesAndTheStateAgree(int seed)
    {
        var (random, sent) = (new Random(seed), new List<(int Server, Order Order)>());
        for (var step = 0; step < 30; step++)
        {
            var kind = random.GetItems([OrderKind.Quarantine, OrderKind.Release, OrderKind.Label], 1)[0];
            var order = New(kind, random.Next(20), random.Next(4) == 0 ? 280 : random.Next(1, 5));
            order = kind == OrderKind.Label ? order with { SetLabels = [new($"k{step % 3}", $"{step % 2}")] } : order;
            var server = random.GetItems([.. Cluster.Running], 1)[0];
            Send(server, order);
            sent.Add((server, order));
            Cluster.Run(random.Next(3) == 0 ? 1.5 : random.NextDouble() / 100);
            Disturb(random);
        }

        Cluster.Heal();
        Enumerable.Range(0, 3).Except(Cluster.Running).ToList().ForEach(Cluster.Start);
        Cluster.Run(30);

        var (quarantined, labels) = (
            new HashSet<NodeId>(),
            agents.ToDictionary(node => node, _ => (EquatableArray<NodeLabel>)[])
        );
        var decided = sent.Select(one => (one.Order, Entry: site.Book.Orders.Find(one.Order.Id)))
            .Where(one => one.Entry is not null)
            .ToList();
        decided.Count.ShouldBeGreaterThan(5);
        foreach (var (order, entry) in decided.OrderBy(one => one.Entry!.Index))
        {
            var changed = order.Nodes.Where(node =>
                order.Kind switch
                {
                    OrderKind.Quarantine => quarantined.Add(node),
                    OrderKind.Release => quarantined.Remove(node),
                    _ => labels[node] != (labels[node] = order.Relabel(labels[node])),
                }
            );
            var decision = Decision(order);
            decision.Order.Nodes.ShouldBe([.. changed]);
            site.Book.Audit.Acts.Count(act => (act.Payload as EntryPayload.Ordered)?.Order.Id == order.Id)
                .ShouldBe(decision.IsAudited ? 1 : 0);
        }

        var answered = sent.Where(one => Cluster.Of<Effect.Granted>(one.Server).Contains(new(one.Order.Id + 1000, "")));
        answered.Select(one => one.Order).ShouldBeSubsetOf(decided.Select(one => one.Order));
        foreach (var book in Cluster.Machines.Select(machine => machine.Book))
        {
            book.Conditions.Active.Select(record => record.Node).ShouldBe(quarantined.Order());
            agents.ShouldAllBe(node => book.Agents.LabelsOf(node) == labels[node]);
        }
    }

    private void Disturb(Random random)
    {
        var server = random.Next(3);
        switch (random.Next(6))
        {
            case 0 when Cluster.Running.Count() == 3:
                Cluster.Stop(server);
                break;
            case 1:
                Cluster.Cut(server, (server + 1) % 3);
                Cluster.Cut(server, (server + 2) % 3);
                break;
            case 2 or 3:
                Cluster.Heal();
                Enumerable.Range(0, 3).Except(Cluster.Running).ToList().ForEach(Cluster.Start);
                break;
            default:
                break;
        }
    }

    private Order New(OrderKind kind, int first, int count) =>
        new(++id, kind, [.. agents.GetRange(first, count)], new("ana", "", 1)) { Reason = "by ana" };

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
        (EntryPayload.Ordered)site.Book.Orders.Find(order.Id)!.Payload;
}
