using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public class InventoryTests
{
    private static readonly AuditDetails Anna = new("anna", "", 0);

    [Fact]
    public void DeclaredAgent_JoinsWithItsIdLabelsMaintenanceAndQuarantine()
    {
        var site = new AgentSite();
        site.Ask(Declare("cn1 labels=rack=r1\ncn2")).ShouldBe("");
        var node = site.State.Agents.IdOf("cn1")!.Value;
        site.Ask(new EntryPayload.Muted(node, [], long.MaxValue, true, Anna)).ShouldBe("");
        site.Quarantine(node, "new");
        site.Remove(site.State.Agents.IdOf("cn2")!.Value);
        site.Run(10);
        site.State.OpenFatal(node).ShouldBeNull();

        site.Join("other", "10.9.0.9").Value.ShouldBe(node.Value + 2);
        site.Join("cn1", "10.9.0.1").ShouldBe(node);

        site.State.Agents.Expected.ShouldBeEmpty();
        site.Cluster.Machines[site.Cluster.Master].Nodes.FindNode(node)!.Rack.ShouldBe("r1");
        site.State.NotificationRules.Mutes.Values.ShouldHaveSingleItem().Includes(node).ShouldBeTrue();
        site.State.Conditions.IsQuarantined(node).ShouldBeTrue();
    }

    [Fact]
    public void Declaration_LeavesOutKnownNames_AndAnImportRemovedOnesToo()
    {
        var site = new AgentSite();
        var (joined, server) = (site.Join("cn1", "10.9.0.1"), site.Cluster.Topology.Nodes[0].Name);
        site.Remove(site.Join("cn2", "10.9.0.2"));
        var request = Declare($"cn1\ncn2\ncn3\n{server}");

        site.Ask(request with { KeepsRemovals = true }).ShouldBe("");
        Expected().ShouldBe(["cn3"]);
        site.Ask(request).ShouldBe("");
        Expected().ShouldBe(["cn3", "cn2"]);
        site.State.Agents.Find("cn1")!.Node.ShouldBe(joined);

        IEnumerable<string> Expected() => site.State.Agents.Expected.Values.Select(agent => agent.Name);
    }

    [Fact]
    public void DeclaredAddress_BindsTheFirstJoin_UntilItIsApproved()
    {
        var site = new AgentSite();
        site.Ask(Declare("cn1=10.9.0.1\ncn2=10.9.0.2\ncn3=10.9.0.3\ncn4=cn4.lab.test")).ShouldBe("");
        var stray = site.Request("cn1", "10.9.0.9");

        site.Ask(stray).ShouldStartWith("the inventory has cn1 at 10.9.0.1:");

        site.State.Agents.Active.ShouldBeEmpty();
        site.Approve(stray).ShouldBe("");
        site.Ask(stray).ShouldBe("");
        site.Ask(site.Request("cn2", "10.9.0.2")).ShouldBe("");
        site.Ask(site.Request("cn3", "10.9.0.8") with { Terms = new() { HasDynamicAddresses = true } }).ShouldBe("");
        site.Ask(site.Request("cn4", "10.9.0.4")).ShouldBe("");
    }

    [Fact]
    public void Correction_RebindsANodeThatHasNeverJoined_AlsoAfterASnapshot()
    {
        var site = new AgentSite();
        site.Ask(Declare("cn1=10.9.0.1\ncn2=10.9.0.2 labels=rack=r1")).ShouldBe("");
        var node = site.State.Agents.IdOf("cn2")!.Value;

        site.Ask(Declare("cn2=10.9.0.7") with { First = node }).ShouldBe("");

        var retained = site.State.Retain(10).Retained;
        var kept = site.Cluster.Disks[site.Cluster.Master].Entries.Where(entry => retained.Contains(entry.Index));
        var agents = MembershipFixture.Correlate([.. kept]).Agents;
        agents.Expected[node].Addresses.ShouldBe([AgentSite.Address("10.9.0.7")]);
        agents.LabelsOf(node).Count.ShouldBe(1);
        site.Ask(site.Request("cn2", "10.9.0.2")).ShouldStartWith("the inventory has cn2 at 10.9.0.7:");
        site.Join("cn2", "10.9.0.7").ShouldBe(node);
        site.Ask(Declare("cn2=10.9.0.8") with { First = node }).ShouldContain("has just joined");
    }

    [Fact]
    public void FullInventory_TakesOnlyItsOwnAgents()
    {
        var site = new AgentSite();
        foreach (var numbers in Enumerable.Range(1, Limits.AgentCountMax).Chunk(4000))
        {
            site.Ask(Declare(string.Join('\n', numbers.Select(number => $"cn{number}")))).ShouldBe("");
        }

        site.Ask(Declare("more")).ShouldContain("the limit is 20000");
        site.Ask(site.Request("more", "10.9.0.2")).ShouldContain("the limit");
        site.Ask(site.Request("cn7", "10.9.0.1")).ShouldBe("");
    }

    [Fact]
    public void Snapshot_AfterMoreRemovalsThanAreKept_BringsNoneBack()
    {
        var (state, log) = (ClusterState.Empty, new List<Entry>());
        for (var batch = 0; batch < 4; batch++)
        {
            var names = string.Join('\n', Enumerable.Range(0, 4000).Select(number => $"r{batch}n{number}"));
            var declared = Declare(names) with { First = state.Agents.NextId };
            Append(declared);

            // One node of the first declaration stays, and so does that entry.
            Append(new EntryPayload.AgentsRemoved([.. declared.Ids().Skip(batch == 0 ? 1 : 0)], Anna));
        }

        for (var act = 0; act < AuditRecord.EntriesMax; act++)
        {
            Append(new EntryPayload.Unmuted(new(act), Anna));
        }

        for (var round = 0; round < 2; round++)
        {
            var retained = state.Retain(10).Retained;
            state = MembershipFixture.Correlate(log.FindAll(entry => retained.Contains(entry.Index)));
            state.Agents.Expected.Values.Select(agent => agent.Name).ShouldBe(["r0n0"]);
            state.Agents.NextId.Value.ShouldBe(Limits.NodeCountMax + 16_000);
        }

        void Append(EntryPayload payload)
        {
            log.Add(new(new(log.Count + 1), new(1), payload));
            state = state.Apply(log[^1], default);
        }
    }

    [Fact]
    public void File_ReadsWhatItWrote_AlsoFromAnEditor()
    {
        var nodes = InventoryFile.Read("cn1=10.0.0.1,[fd00::1]:7500 labels=rack=r1,gpu=a100\ncn2");
        var text = InventoryFile.Write(nodes);

        text.ShouldEndWith("\ncn1=10.0.0.1,[fd00::1]:7500 labels=gpu=a100,rack=r1\ncn2\n");
        InventoryFile.Read(text.Replace("\n", " \r\n", StringComparison.Ordinal)).ShouldBe(nodes);
    }

    [Theory]
    [InlineData("cn1\ncn1", "line 2: cn1 is listed twice")]
    [InlineData("CN_1", "line 1: the name")]
    [InlineData("cn1 10.0.0.1", "line 1: expected NAME[=ADDRESS")]
    [InlineData("cn1=a,b,c", "line 1: cn1 has more than 2 addresses")]
    [InlineData("cn1=", "line 1: cn1 has the address")]
    [InlineData("cn1 labels=rack", "line 1: cn1 has the label")]
    [InlineData("cn1 labels=a=1,a=2", "line 1: cn1 has the label a twice")]
    public void File_WithABadLine_SaysWhich(string text, string error) =>
        Should.Throw<FormatException>(() => InventoryFile.Read(text)).Message.ShouldStartWith(error);

    private static EntryPayload.NodesDeclared Declare(string lines) =>
        new(default, [.. InventoryFile.Read(lines)], Anna);
}
