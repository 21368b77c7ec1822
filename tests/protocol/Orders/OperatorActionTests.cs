using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Random actions of operators at random servers, which fail over, lag and restart meanwhile.</summary>
public sealed class OperatorActionTests
{
    private const long Far = 4_000_000_000_000;
    private const ulong FirstId = 1000;

    private readonly AgentSite site = new(options: new ProtocolOptions { LogEntriesMax = 40 });
    private readonly List<NodeId> agents;
    private readonly List<WaitingJoin> waiting = [];
    private readonly List<IncidentId> incidents;
    private readonly Dictionary<ulong, EntryPayload> sent = [];

    // What was committed anywhere when a request was sent, and what its server had when it was granted.
    private readonly Dictionary<ulong, long> committedBefore = [];
    private readonly Dictionary<ulong, (long Commit, ClusterState State)> granted = [];
    private int effectsSeen;

    public OperatorActionTests()
    {
        var names = Enumerable.Range(1, 300).Select(number => $"cn{number}");
        var movers = Enumerable.Range(1, 4).Select(number => $"moved{number}=10.9.0.{number}");
        var declared = InventoryFile.Read(string.Join('\n', names.Concat(movers)));
        site.Ask(new EntryPayload.NodesDeclared(default, [.. declared], new("ana", "", 1))).ShouldBe("");
        agents = [.. names.Select(name => site.State.Agents.IdOf(name)!.Value)];
        foreach (var number in Enumerable.Range(1, 4))
        {
            var join = site.Request($"moved{number}", $"10.9.1.{number}", number);
            site.Ask(join).ShouldContain("rasctl nodes approve");
            waiting.Add(new(join.Name, join.Source, join.Boot));
            site.See(site.Join($"dead{number}", $"10.9.2.{number}", 10 + number), AgentState.Unreachable);
        }

        site.Run(30);
        incidents = [.. site.State.Open.Values.SelectMany(open => open)];
        incidents.Count.ShouldBe(4);
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 16)];

    private MiniCluster Cluster => site.Cluster;

    private IEnumerable<EntryPayload> AuditEntries => site.State.Audit.Entries.Select(entry => entry.Payload);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void UnderFailoversLagAndRestarts_TheAuditLogTheRepliesAndTheStateAgree(int seed)
    {
        var random = new Random(seed);
        for (var id = FirstId; id < FirstId + 70; id++)
        {
            var server = random.GetItems([.. Cluster.Running], 1)[0];
            sent[id] = Request(random, id, server);
            committedBefore[id] = Cluster.Running.Max(node => Cluster.Status(node).CommitIndex.Value);
            Cluster.Give(server, new Input.Asked(id, sent[id]));
            Run(random.Next(3) == 0 ? 1.5 : random.NextDouble() / 100);
            Disturb(random);
        }

        Heal();
        Run(20);

        granted.Count.ShouldBeGreaterThan(20);
        CheckOrders();
        CheckCloses();
        CheckMaintenance();
        foreach (var (id, seen) in granted.Where(one => sent[one.Key] is EntryPayload.NoOp))
        {
            seen.Commit.ShouldBeGreaterThanOrEqualTo(committedBefore[id]);
        }
    }

    /// <summary>Made from the server's own copy, however old that is.</summary>
    private EntryPayload Request(Random random, ulong id, int server)
    {
        var (state, audit) = (Cluster.Machines[server].State, new AuditDetails($"op{id % 2}", "", (long)id));
        var chosen = agents.GetRange(random.Next(20), random.Next(4) == 0 ? 280 : random.Next(1, 5));
        var order = new Order(
            id,
            OrderKind.None,
            [.. chosen.Where(node => state.Agents.Listed(node) is not null)],
            audit
        );
        return random.Next(13) switch
        {
            0 => Ordering(order with { Kind = OrderKind.Quarantine, Reason = "fans" }),
            1 => Ordering(order with { Kind = OrderKind.Release }),
            2 => Ordering(order with { Kind = OrderKind.Label, SetLabels = [new($"k{id % 3}", $"{id % 2}")] }),
            3 => Ordering(
                order with
                {
                    Kind = OrderKind.Remove,
                    Nodes = [.. order.Nodes.Take(2)],
                    IsForced = id % 2 == 0,
                }
            ),
            4 => Ordering(
                order with
                {
                    Kind = OrderKind.Approve,
                    Nodes = [],
                    Joins = [.. waiting.GetRange(random.Next(3), 2)],
                }
            ),
            5 => new EntryPayload.Closed(incidents[random.Next(4)], CloseReason.Operator, audit.By) { Request = id },
            6 when !state.NotificationRules.Mutes.IsEmpty => new EntryPayload.Unmuted(
                state.NotificationRules.Mutes.Keys.First(),
                audit
            ),
            9 or 10 or 11 when !state.NotificationRules.Mutes.IsEmpty => new EntryPayload.Unmuted(
                state.NotificationRules.Mutes.Keys.First(),
                audit
            )
            {
                Nodes = [.. agents.GetRange(agents.Count - random.Next(2, 7), random.Next(1, 3))],
            },
            >= 6 and <= 11 => new EntryPayload.Muted(agents[^random.Next(5, 7)], [], Far, true, audit)
            {
                MoreNodes = [.. agents[^3..]],
            },
            _ => new EntryPayload.NoOp(),
        };

        EntryPayload Ordering(Order made) => new EntryPayload.OrderRequested(made, Cluster.Status(server).CommitIndex);
    }

    private void CheckOrders()
    {
        var (quarantined, removed, approved) = (
            new HashSet<NodeId>(),
            new HashSet<NodeId>(),
            new HashSet<WaitingJoin>()
        );
        var labels = agents.ToDictionary(node => node, _ => (EquatableArray<NodeLabel>)[]);
        var orders = sent.Values.OfType<EntryPayload.OrderRequested>().Select(request => request.Order).ToList();
        var changes = new List<EntryPayload>();
        foreach (var order in orders.OrderBy(order => site.State.Orders.Find(order.Id)?.Index.Value))
        {
            var decision = site.State.Orders.Find(order.Id)?.Payload as EntryPayload.Ordered;
            if (granted.TryGetValue(order.Id, out var seen))
            {
                seen.State.Orders.Find(order.Id).ShouldNotBeNull().Payload.ShouldBe(decision);
            }

            if (decision is not null)
            {
                decision.Refusal.ShouldBe(RefusalOf(order));
                changes.AddRange(decision.Refusal == OrderRefusal.None && Apply(order, decision) ? [decision] : []);
            }
        }

        AuditEntries
            .Where(auditEntry =>
                auditEntry
                    is not (
                        EntryPayload.NodesDeclared
                        or EntryPayload.Closed
                        or EntryPayload.Muted
                        or EntryPayload.Unmuted
                    )
            )
            .ShouldBe(changes);
        foreach (var state in Cluster.Machines.Select(machine => machine.State))
        {
            state.Conditions.Active.Select(record => record.Node).ShouldBe(quarantined.Except(removed).Order());
            state.Agents.Former.Keys.ShouldBe(removed.Order());
            agents.Except(removed).ShouldAllBe(node => state.Agents.LabelsOf(node) == labels[node]);
            state
                .RefusedJoins.All.Where(join => join.Request.IsApproved)
                .Select(join => join.Request.Name)
                .ShouldBe(approved.Select(join => join.Name), ignoreOrder: true);
        }

        OrderRefusal RefusalOf(Order order) =>
            order switch
            {
                _ when removed.Overlaps(order.Nodes) => OrderRefusal.Removed,
                { Kind: OrderKind.Remove, IsForced: false } when quarantined.Overlaps(order.Nodes) =>
                    OrderRefusal.Quarantined,
                _ => OrderRefusal.None,
            };

        bool Apply(Order order, EntryPayload.Ordered decision)
        {
            if (order.Kind == OrderKind.Approve)
            {
                decision.Order.Joins.ShouldBe([.. order.Joins.Where(approved.Add)]);
                return decision.Order.Joins.Count > 0;
            }

            var changed = order.Nodes.Where(node =>
                order.Kind switch
                {
                    OrderKind.Quarantine => quarantined.Add(node),
                    OrderKind.Release => quarantined.Remove(node),
                    OrderKind.Remove => removed.Add(node),
                    _ => labels[node] != (labels[node] = order.Relabel(labels[node])),
                }
            );
            decision.Order.Nodes.ShouldBe([.. changed]);
            return decision.Order.Nodes.Count > 0;
        }
    }

    private void CheckCloses()
    {
        var closes = AuditEntries.OfType<EntryPayload.Closed>().ToList();
        foreach (var id in incidents)
        {
            var by = closes.SingleOrDefault(close => close.Incident == id)?.By;
            Cluster.Machines.ShouldAllBe(one =>
                (one.State.Incidents[id].IsOpen ? null : one.State.Incidents[id].ClosedBy) == by
            );
        }

        foreach (var (id, seen) in granted)
        {
            if (sent[id] is EntryPayload.Closed close)
            {
                seen.State.Incidents[close.Incident].IsOpen.ShouldBeFalse();
                (seen.State.Audit.Find(close) is not null).ShouldBe(closes.Contains(close));
            }
        }
    }

    private void CheckMaintenance()
    {
        var windows = new Dictionary<LogIndex, EntryPayload.Muted>();
        var changedAt = new Dictionary<LogIndex, long>();
        foreach (var entry in site.State.Audit.Entries)
        {
            if (entry.Payload is EntryPayload.Muted muted)
            {
                windows.Values.Select(Key).ShouldNotContain(Key(muted), "a repeated request makes one window");
                sent.Values.ShouldContain(muted, "an operator started every window");
                windows[entry.Index] = muted;
            }
            else if (entry.Payload is EntryPayload.Unmuted end)
            {
                windows.Remove(end.Mute, out var window).ShouldBeTrue("a window ends once");
                end.Nodes.All(window!.Includes).ShouldBeTrue("it ends once for each node");
                changedAt.TryAdd(end.Mute, entry.Index.Value);
                if (end.Nodes.Count > 0 && window.AllNodes.Except(end.Nodes).ToList() is [var first, .. var more])
                {
                    windows[end.Mute] = window with { Node = first, MoreNodes = [.. more] };
                }
            }
        }

        Cluster.Machines.ForEach(one => one.State.NotificationRules.Mutes.ShouldBe(windows, ignoreOrder: true));
        foreach (var (id, seen) in granted)
        {
            if (sent[id] is EntryPayload.Muted muted)
            {
                // The window that answers the request was not one that had ended before, for any of its nodes.
                site.State.Audit.Entries.Where(entry =>
                        entry.Payload is EntryPayload.Muted known && Key(known) == Key(muted)
                    )
                    .ShouldContain(entry =>
                        changedAt.GetValueOrDefault(entry.Index, long.MaxValue) > committedBefore[id]
                    );
            }
            else if (sent[id] is EntryPayload.Unmuted end)
            {
                (windows.GetValueOrDefault(end.Mute)?.AllNodes ?? []).Where(end.Includes).ShouldBeEmpty();
                MuteRules.EntryOf(seen.State, end).ShouldBe(MuteRules.EntryOf(site.State, end));
            }
        }

        foreach (var end in AuditEntries.OfType<EntryPayload.Unmuted>())
        {
            var request = (EntryPayload.Unmuted)sent[(ulong)end.Audit.UnixMs];
            MuteRules.EntryOf(site.State, request).ShouldBe(end, "a request makes one entry, for its own nodes");
        }

        static (EquatableArray<NodeId>, string) Key(EntryPayload.Muted muted) => (muted.AllNodes, muted.Audit.By);
    }

    private void Run(double seconds) =>
        Cluster.RunUntil(
            () =>
            {
                for (; effectsSeen < Cluster.Effects.Count; effectsSeen++)
                {
                    if (
                        Cluster.Effects[effectsSeen] is
                        (_, var server, Effect.Granted { Refusal: "", Nonce: >= FirstId } answer)
                    )
                    {
                        granted.TryAdd(
                            answer.Nonce,
                            (Cluster.Status(server).CommitIndex.Value, Cluster.Machines[server].State)
                        );
                    }
                }

                return false;
            },
            seconds
        );

    private void Disturb(Random random)
    {
        var server = random.Next(3);
        switch (random.Next(8))
        {
            case 0 when Cluster.Running.Count() == 3:
                Cluster.Stop(server);
                break;
            case 1:
                Cluster.Cut(server, (server + 1) % 3);
                Cluster.Cut(server, (server + 2) % 3);
                break;
            case 2:
                site.Lag(server);
                break;
            case 3 or 4 or 5:
                Heal();
                break;
            default:
                break;
        }
    }

    private void Heal()
    {
        Cluster.Heal();
        site.Lag(null);
        Enumerable.Range(0, 3).Except(Cluster.Running).ToList().ForEach(Cluster.Start);
    }
}
