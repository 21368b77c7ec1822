using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Random actions of operators at random servers, which fail over, lag, hang and restart meanwhile.</summary>
/// <remarks>With most seeds the commands have tickets. They are then also retried and looked up, on servers whose clocks differ.</remarks>
public sealed class OperatorActionTests
{
    private const long Far = 4_000_000_000_000;
    private const ulong FirstId = 1000;
    private const ulong FirstRetry = 2000;
    private const long StartMs = 1_800_000_000_000;

    private readonly AgentSite site = new(options: new ProtocolOptions { LogEntriesMax = 40 });
    private readonly List<NodeId> agents;
    private readonly List<WaitingJoin> waiting = [];
    private readonly List<IncidentId> incidents;
    private readonly Dictionary<ulong, EntryPayload> sent = [];

    // What was committed anywhere when a request was sent, and what its server had when it was granted.
    private readonly Dictionary<ulong, long> committedBefore = [];
    private readonly Dictionary<ulong, (long Commit, ClusterState State)> granted = [];

    // The command of each retry and lookup, and every result that a caller was given.
    private readonly Dictionary<ulong, ulong> retried = [];
    private readonly List<(ulong Id, CommandResult Result)> told = [];
    private readonly HashSet<int> hung = [];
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

    private long NowMs => StartMs + (Cluster.Now.Nanoseconds / 1_000_000);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void UnderFailoversLagHangsAndRestarts_TheResultsTheAuditLogAndTheStateAgree(int seed)
    {
        var (random, hasTickets) = (new Random(seed), seed % 4 > 0);
        SetClocks();
        for (var id = FirstId; id < FirstId + 70; id++)
        {
            var server = random.GetItems([.. Cluster.Running], 1)[0];
            sent[id] = Request(random, id, server);
            if (hasTickets && sent[id] is EntryPayload.Command command)
            {
                sent[id] = command with { Ticket = new(id, id, NowMs + random.Next(100, 6000)) };
                RetryOrLookUp(random, id - (ulong)random.Next(6), random.Next(3));
            }

            committedBefore[id] = Cluster.Running.Max(node => Cluster.Status(node).CommitIndex.Value);
            Cluster.Give(server, new Input.Asked(id, sent[id]));
            Run(random.Next(3) == 0 ? 1.5 : random.NextDouble() / 100);
            Disturb(random);
        }

        Heal();
        Run(20);

        if (hasTickets)
        {
            CheckResults();
        }

        granted.Count.ShouldBeGreaterThan(10);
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
        EquatableArray<NodeId> nodes = [.. chosen.Where(node => state.Agents.Listed(node) is not null)];
        return random.Next(13) switch
        {
            0 => Ordering(new Order.Quarantine("fans", audit) { Nodes = nodes }),
            1 => Ordering(new Order.Release(audit) { Nodes = nodes }),
            2 => Ordering(new Order.Label([new($"k{id % 3}", $"{id % 2}")], [], audit) { Nodes = nodes }),
            3 => Ordering(new Order.Remove(id % 2 == 0, audit) { Nodes = [.. nodes.Take(2)] }),
            4 => Ordering(new Order.Approve([.. waiting.GetRange(random.Next(3), 2)], audit)),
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

        EntryPayload Ordering(Order made) =>
            new EntryPayload.OrderRequested(made with { Id = id }, Cluster.Status(server).CommitIndex);
    }

    /// <summary>A lookup proposes "never" whatever the time, as a server whose clock is far ahead would.</summary>
    private void RetryOrLookUp(Random random, ulong id, int server)
    {
        if (
            sent.GetValueOrDefault(id) is EntryPayload.Command { Ticket: { } ticket } command
            && Cluster.Running.Contains(server)
        )
        {
            var nonce = FirstRetry + (ulong)retried.Count;
            retried[nonce] = id;
            committedBefore.TryAdd(id, 0);
            EntryPayload lookup = new EntryPayload.CommandFinished(ticket, new CommandResult.Never());
            Cluster.Give(server, new Input.Asked(nonce, random.Next(4) == 0 ? lookup : command));
        }
    }

    private void CheckResults()
    {
        var tickets = sent.Values.OfType<EntryPayload.Command>().Select(command => command.Ticket!).ToList();
        foreach (var ticket in tickets.Where(ticket => site.State.Commands.Find(ticket.Id) is null))
        {
            site.Ask(new EntryPayload.CommandFinished(ticket, new CommandResult.Never())).ShouldBe("");
        }

        Run(1);
        foreach (var ticket in tickets)
        {
            var result = site.State.Commands.Find(ticket.Id).ShouldNotBeNull().Result;
            Cluster.Machines.ShouldAllBe(one => one.State.Commands.Find(ticket.Id)!.Result == result);
            told.Where(one => one.Id == ticket.Id).ShouldAllBe(one => one.Result == result);

            var entries = site.State.Audit.Entries.Where(entry =>
                (entry.Payload as EntryPayload.Command)?.Ticket == ticket
            );
            entries.Select(entry => entry.Index).ShouldBe(result is CommandResult.Done done ? [done.Entry] : []);
            entries.ShouldAllBe(entry => entry.UnixMs <= ticket.DeadlineUnixMs);
            if (result is not (CommandResult.Done or CommandResult.Unchanged))
            {
                granted.Remove(ticket.Id);
            }
        }

        told.Select(one => one.Result.GetType()).Distinct().Count().ShouldBeGreaterThanOrEqualTo(3);
    }

    private void SetClocks()
    {
        foreach (var server in Cluster.Running)
        {
            Cluster.Give(server, new Input.WallClockSet(StartMs + ((server - 1) * 700)));
        }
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
                Order.Remove { IsForced: false } when quarantined.Overlaps(order.Nodes) => OrderRefusal.Quarantined,
                _ => OrderRefusal.None,
            };

        bool Apply(Order order, EntryPayload.Ordered decision)
        {
            if (order is Order.Approve approve)
            {
                var joins = decision.Order.ShouldBeOfType<Order.Approve>().Joins;
                joins.ShouldBe([.. approve.Joins.Where(approved.Add)]);
                return joins.Count > 0;
            }

            var changed = order.Nodes.Where(node =>
                order switch
                {
                    Order.Quarantine => quarantined.Add(node),
                    Order.Release => quarantined.Remove(node),
                    Order.Label label => labels[node] != (labels[node] = label.Relabel(labels[node])),
                    _ => removed.Add(node),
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
                seen.State.Audit.FindCommand(end).ShouldBe(site.State.Audit.FindCommand(end));
            }
        }

        foreach (var end in AuditEntries.OfType<EntryPayload.Unmuted>())
        {
            var request = (EntryPayload.Unmuted)sent[(ulong)end.Audit.UnixMs];
            site.State.Audit.FindCommand(request)!
                .Payload.ShouldBe(end, "a request makes one entry, for its own nodes");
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
                        var (id, state) = (
                            retried.GetValueOrDefault(answer.Nonce, answer.Nonce),
                            Cluster.Machines[server].State
                        );
                        granted.TryAdd(id, (Cluster.Status(server).CommitIndex.Value, state));
                        if (sent[id] is EntryPayload.Command { Ticket: not null })
                        {
                            told.Add((id, state.Commands.Find(id).ShouldNotBeNull().Result));
                        }
                    }
                }

                return false;
            },
            seconds
        );

    private void Disturb(Random random)
    {
        var server = random.Next(3);
        switch (random.Next(9))
        {
            case 6:
                hung.Add(server);
                Cluster.Freeze(server);
                break;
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
        hung.Order().ToList().ForEach(Cluster.Thaw);
        hung.Clear();
        SetClocks();
    }
}
