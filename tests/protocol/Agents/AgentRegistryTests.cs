using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public class AgentRegistryTests
{
    private static readonly AuditDetails Operator = new("anna", "", 0);

    private readonly AgentSite site = new();

    [Fact]
    public void Join_AfterAReboot_KeepsTheIdAndCountsTheBoot()
    {
        var node = site.Join("cn1", "10.9.0.1");
        site.Join("cn1", "10.9.0.1").ShouldBe(node);
        site.State.NodeBoots[node].Current.Counter.ShouldBe(1);

        site.Join("cn1", "10.9.0.1", boot: 2).ShouldBe(node);

        node.Value.ShouldBe(Limits.NodeCountMax);
        site.State.NodeBoots[node].Current.Counter.ShouldBe(2);
        site.Cluster.Machines[site.Follower].Nodes.FindHost("10.9.0.1")!.Name.ShouldBe("cn1");
    }

    [Fact]
    public void Join_ThatWouldTakeOverANode_ChangesNothing()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var other = site.Join("cn2", "10.9.0.2");
        site.Run(0.5);
        var before = site.State;
        var claiming = site.Request("cn1", "10.9.0.1") with { Source = "10.9.0.9" };

        site.Ask(site.Request("cn1", "10.9.0.9", boot: 2)).ShouldContain("bound to other addresses");
        site.Ask(claiming).ShouldContain("not one of its addresses");
        site.Ask(site.Request("cn1", "10.9.0.2", boot: 2) with { Holder = other }).ShouldContain("not that of cn1");
        site.Ask(
                site.Request("cn2", "10.9.0.2") with
                {
                    Holder = other,
                    Addresses = [AgentSite.Address("10.9.0.2"), AgentSite.Address("10.9.0.1")],
                }
            )
            .ShouldContain("belongs to another node");
        site.Ask(site.Request("cn3", "10.9.0.1", boot: 3)).ShouldContain("belongs to another node");
        site.Ask(site.Request(site.Cluster.Topology.Nodes[0].Name, "10.9.0.9")).ShouldContain("is a server");

        site.State.Agents.ShouldBeSameAs(before.Agents);
        site.State.NodeBoots[node].ShouldBe(before.NodeBoots[node]);
    }

    [Fact]
    public void Directory_FindsAnAgentByAnySpellingOfItsAddress()
    {
        var address = AgentSite.Address("fd00::1");
        site.Ask(site.Request("cn1", "fd00::1") with { Source = address.Host }).ShouldBe("");

        site.Cluster.Machines[site.Follower].Nodes.FindHost("fd00:0::1")!.Name.ShouldBe("cn1");
    }

    [Fact]
    public void Join_WithItsCredential_MayMove()
    {
        var node = site.Join("cn1", "10.9.0.1");

        site.See(node, AgentState.Unreachable);
        site.Run(1);
        site.Ask(site.Request("cn1", "10.9.0.7", boot: 2) with { Holder = node }).ShouldBe("");

        site.State.Agents.At("10.9.0.7").ShouldBe([node]);
        site.State.Agents.At("10.9.0.1").ShouldBeEmpty();
    }

    [Fact]
    public void Join_DelayedPastALaterBoot_DoesNotEndIt()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var delayed = site.Request("cn1", "10.9.0.1", boot: 2);
        site.Join("cn1", "10.9.0.1", boot: 3);

        site.Ask(delayed).ShouldBe(MasterReply.Outdated.Refusal);
        site.Ask(site.Request("cn1", "10.9.0.1", boot: 1)).ShouldContain("has ended");

        site.State.NodeBoots[node].Current.Id.ShouldBe(new BootId(5003));
    }

    [Fact]
    public void Remove_ClosesItsIncident_KeepsItsName_AndNeverReusesItsId()
    {
        var node = site.Join("cn1", "10.9.0.1");
        site.See(node, AgentState.Unreachable);
        site.Run(3);
        site.State.OpenFatal(node).ShouldNotBeNull();

        site.Remove(node);
        site.Run(2);

        site.State.Open.ShouldBeEmpty();
        var (incident, entry) = (
            site.State.FatalIncidentsOf(node).Single(),
            site.State.Audit.Entries.ShouldHaveSingleItem()
        );
        entry.Payload.ShouldBeOfType<EntryPayload.Ordered>().Order.Nodes.ShouldBe([node]);
        (incident.Closed, incident.ClosedBy, incident.ClosedAt).ShouldBe(
            (CloseReason.Operator, Operator.By, site.State.Agents.Former[node].RemovedAt)
        );
        site.Cluster.Machines[0].Nodes.NameOf(node).ShouldBe("cn1");
        site.Join("cn1", "10.9.0.5").Value.ShouldBe(node.Value + 1);
    }

    [Fact]
    public void RemovedAgents_BeyondTheLimit_AreForgotten_UnlessAnIncidentNeedsTheName()
    {
        var (state, log) = (ClusterState.Empty, new List<Entry>());
        var (failed, healthy) = (state.Agents.NextId, new NodeId(state.Agents.NextId.Value + 1));
        for (var count = 0; count < AgentRegistry.FormerMax + 3; count++)
        {
            var node = state.Agents.NextId;
            Log(new EntryPayload.AgentRegistered(node, $"vm{count}", [AgentSite.Address("10.9.0.1")], ""));
            if (node == failed)
            {
                Log(new EntryPayload.Opened(node, default, 0, EventKind.Silent, null, 0, null, []));
            }

            Log(new EntryPayload.AgentsRemoved([node], Operator));
        }

        var (kept, retained) = state.Retain(10);

        kept.Agents.Former.ContainsKey(healthy).ShouldBeFalse();
        MembershipFixture
            .Correlate(log.FindAll(entry => retained.Contains(entry.Index)))
            .Agents.Former[failed]
            .Name.ShouldBe("vm0");

        void Log(EntryPayload payload)
        {
            log.Add(new Entry(new LogIndex(log.Count + 1), new Term(1), payload));
            state = state.Apply(log[^1], default);
        }
    }

    [Fact]
    public void Topology_ThatTakesAnAgentsNameOrPort_IsRefused()
    {
        site.Join("cn1", "10.9.0.1");
        var now = site.Cluster.Files[0];
        string Apply(Topology next) =>
            site.Ask(
                new EntryPayload.TopologyChanged(0, [now.Digest.ToString()], TopologyFile.Write(next), [], Operator)
            );
        var added = site.Cluster.TopologyOf([0, 1, 2, 3]).Nodes[3] with { Name = "cn1" };

        Apply(Topology.Create("mini", [.. now.Nodes, added], now.ControlGroup, tuning: now.Tuning))
            .ShouldContain("cn1 is an agent");
        Apply(Topology.Create("mini", now.Nodes)).ShouldContain("agent_port cannot change");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Snapshot_OfAnyHistory_ReplaysToTheSameRegistry(int seed)
    {
        var random = new Random(seed);
        var (state, log) = (ClusterState.Empty, new List<Entry>());
        for (var index = 1; index <= 400; index++)
        {
            EquatableArray<NodeId> some = [.. state.Agents.Active.Keys.Where(_ => random.Next(4) == 0)];
            var moved = some.Count > 0 && random.Next(2) == 0 ? some[0] : state.Agents.NextId;
            EntryPayload payload = random.Next(8) switch
            {
                0 => new EntryPayload.AgentsRemoved(some, Operator),
                1 or 2 => new EntryPayload.NodesLabelled(
                    some,
                    random.Next(3) == 0 ? [] : [new("rack", $"r{index}")],
                    Operator
                ),
                _ => new EntryPayload.AgentRegistered(
                    moved,
                    $"cn{moved.Value}",
                    [AgentSite.Address($"10.0.{index / 200}.{index % 200}")],
                    ""
                ),
            };
            log.Add(new Entry(new LogIndex(index), new Term(1), payload));
            state = state.Apply(log[^1], default);
            if (index % 50 == 0)
            {
                (state, var retained) = state.Retain(10);
                log.RemoveAll(entry => !retained.Contains(entry.Index));
                Describe(MembershipFixture.Correlate(log).Agents).ShouldBe(Describe(state.Agents));
            }
        }

        static string[] Describe(AgentRegistry agents) =>
            [
                $"{agents.NextId}",
                .. agents
                    .Active.Values.Concat(agents.Former.Values)
                    .Select(agent =>
                        $"{agent.Name} {agent.Index} {agent.RemovedAt} {string.Join(',', agents.LabelsOf(agent.Node))} {agents.Find(agent.Name)?.Node} {agents.At(agent.Addresses[0].Host).Length}"
                    ),
            ];
    }
}
