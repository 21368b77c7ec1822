using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public class AgentIdentityTests
{
    private static readonly bool[] Both = [false, true];

    private static readonly AgentTerms Dynamic = new(HasDynamicAddresses: true, 0);
    private static readonly AuditDetails Anna = new("anna", "", 0);

    private readonly AgentSite site = new();

    private RefusedJoins Refused => site.Cluster.Machines[site.Follower].State.RefusedJoins;

    [Fact]
    public void NameOrAddress_InUse_IsNeverTaken()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var cases =
            from presence in Enum.GetValues<AgentPresence>()
            from isDynamic in Both
            from isApproved in Both
            select (presence, isDynamic, isApproved);
        foreach (var (presence, isDynamic, isApproved) in cases)
        {
            var isOverruled = isApproved && presence == AgentPresence.Answers;
            var isGone = presence == AgentPresence.Gone;
            var withToken = isOverruled || (isGone && (isDynamic || isApproved));
            var moved = site.Request("cn1", "10.9.0.2", boot: 2);

            IsAdmitted(moved).ShouldBe(withToken);
            IsAdmitted(site.Request("cn2", "10.9.0.1", boot: 2)).ShouldBe(withToken);
            IsAdmitted(moved with { Holder = node }).ShouldBe(isOverruled || isGone);

            bool IsAdmitted(EntryPayload.AgentJoinRequested request) =>
                IdentityRules.Refusal(
                    site.State,
                    request with
                    {
                        Terms = new(isDynamic, 0),
                        IsApproved = isApproved,
                    },
                    _ => presence
                )
                    is null;
        }
    }

    [Fact]
    public void MovedNode_Waits_AndIsApprovedAsItself()
    {
        var node = site.Join("cn1", "10.9.0.1");
        site.Decide(new Order.Label([new("rack", "r1")], [], Anna) { Nodes = [node] }).IsChange.ShouldBeTrue();
        Quarantine(node);
        var moved = site.Request("cn1", "10.9.0.2", boot: 2);
        site.Ask(moved).ShouldContain("rasctl nodes approve cn1");
        site.Run(0.5);
        var index = site.Cluster.Status(0).CommitIndex;
        site.Ask(moved).ShouldNotBeEmpty();
        site.Run(0.5);

        site.Cluster.Status(0).CommitIndex.ShouldBe(index, "a repeated attempt writes nothing");
        Refused.All.ShouldHaveSingleItem().Refusal.Cause.ShouldBe(JoinRefusalCause.Moved);
        site.Approve(moved).ShouldContain("still sends heartbeats");

        See(node, AgentState.Unreachable);
        site.Approve(moved).ShouldBe("");

        // A server that has not read the approval yet does not undo it, and it is for this boot only.
        site.Ask(new EntryPayload.JoinRefused(moved, new(JoinRefusalCause.Moved, "late"), 0))
            .ShouldContain("approved");
        AgentRules.WhyNot(site.State, site.Cluster.Files[0], moved with { Boot = new(1) }).ShouldNotBeNull();
        site.State.NodeBoots[node].Previous.ShouldBeNull("a boot without keys could be declared unresponsive");
        site.Ask(moved).ShouldBe("");

        site.State.Agents.Active[node].Addresses.ShouldBe(moved.Addresses);
        site.State.FatalIncidentsOf(node).ShouldHaveSingleItem().Closed.ShouldBe(CloseReason.Rebooted);
        site.State.Conditions.IsQuarantined(node).ShouldBeTrue();
        site.State.Agents.LabelsOf(node).Count.ShouldBe(1);
        Refused.Count.ShouldBe(0);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Rename_WaitsForApproval_KeepsAQuarantine_AndLeavesNoDeadName(bool isDynamic, bool isReleased)
    {
        var old = site.Join("vm3", "10.9.0.3");
        Quarantine(old);
        var renamed = site.Request("vm4", "10.9.0.3") with { Terms = new(isDynamic, 0) };
        site.Ask(renamed).ShouldContain("has run as vm3 in this boot; vm3 is quarantined");
        See(old, AgentState.Accepted);
        site.Approve(renamed).ShouldContain("vm3 is quarantined");

        if (isReleased)
        {
            Quarantine(old, isCleared: true);
        }
        else
        {
            site.Ask(new EntryPayload.NodesDeclared(default, [new("vm4", [], [])], Anna)).ShouldBe("");
            Quarantine(site.State.Agents.IdOf("vm4")!.Value);
        }

        site.Ask(renamed).ShouldContain("rasctl nodes approve vm4 removes vm3");
        site.Approve(renamed).ShouldBe("");
        site.Ask(renamed).ShouldBe("");
        See(old, AgentState.Unreachable);

        site.State.Agents.Former.Keys.ShouldBe([old]);
        site.State.FatalIncidentsOf(old).ShouldBeEmpty();
        site.State.Conditions.IsQuarantined(site.State.Agents.Find("vm4")!.Node).ShouldBe(!isReleased);
        Refused.Count.ShouldBe(0);
    }

    [Fact]
    public void MemorySnapshot_WithItsOwnNameAndAddress_IsNoRename()
    {
        var original = site.Join("vm1", "10.9.0.1");
        Quarantine(original);
        var copy = site.Join("vm2", "10.9.0.2");

        site.Ask(site.Request("vm2", "10.9.0.1") with { Holder = copy }).ShouldBe("");

        site.State.Agents.Former.ShouldBeEmpty();
        site.State.Conditions.IsQuarantined(original).ShouldBeTrue();
    }

    [Fact]
    public void Agent_ThatLostItsAddress_TakesItBackInTheSameBoot()
    {
        var paused = site.Join("vm1", "10.9.0.1");
        var other = site.Join("vm2", "10.9.0.2", boot: 2);
        site.Ask(site.Request("vm2", "10.9.0.1", boot: 2) with { Holder = other }).ShouldBe("");
        site.State.Agents.Has(paused, "10.9.0.1").ShouldBeFalse();
        var boots = site.State.NodeBoots[paused];

        site.Ask(site.Request("vm1", "10.9.0.1") with { Holder = paused }).ShouldBe("");

        site.State.Agents.Has(paused, "10.9.0.1").ShouldBeTrue();
        site.State.NodeBoots[paused].ShouldBe(boots);
    }

    [Fact]
    public void ClonedCredential_DoesNotTakeTheNameOfAStoppedAgent()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var clone = site.Request("cn1", "10.9.0.2", boot: 2) with { Holder = node };
        site.Ask(clone).ShouldBe(MasterReply.Undecided.Refusal);

        See(node, AgentState.Refused);

        site.Ask(clone).ShouldContain("still answers");
        site.State.NodeBoots[node].Previous.ShouldBeNull();
    }

    [Fact]
    public void Duplicate_StaysRefused_WhileTheOriginalReboots()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var clone = site.Request("cn1", "10.9.0.2", boot: 9) with { Holder = node };
        site.Ask(new EntryPayload.JoinRefused(clone, JoinRefusal.OfDuplicate("cn1"), 5)).ShouldBe("");
        See(node, AgentState.Unreachable);

        site.Ask(clone).ShouldContain("two machines");
        site.Join("cn1", "10.9.0.1", boot: 2).ShouldBe(node);

        Refused.IsDuplicate(clone).ShouldBeTrue();
    }

    [Theory]
    [InlineData("10.9.0.2", false, JoinRefusalCause.Duplicate)]
    [InlineData("10.9.0.2", true, JoinRefusalCause.Duplicate)]
    [InlineData("10.9.0.3", false, JoinRefusalCause.NameInUse)]
    [InlineData("10.9.0.3", true, JoinRefusalCause.NameInUse)]
    public void Duplicate_ThatReboots_DoesNotTakeTheName_WhileTheOriginalIsCutOff(
        string address,
        bool hasCredential,
        JoinRefusalCause cause
    )
    {
        var node = site.Join("cn1", "10.9.0.1");
        var clone = site.Request("cn1", "10.9.0.2", boot: 9) with { Terms = Dynamic };
        site.Ask(new EntryPayload.JoinRefused(clone, JoinRefusal.OfDuplicate("cn1"), 5)).ShouldBe("");
        See(node, AgentState.Unreachable);
        var rebooted = site.Request("cn1", address, boot: 10) with
        {
            Terms = Dynamic,
            Holder = hasCredential ? node : null,
        };

        site.Ask(rebooted).ShouldContain("two machines");
        site.Run(0.5);

        Refused.Find(rebooted)!.Refusal.Cause.ShouldBe(cause);
        site.State.NodeBoots[node].Previous.ShouldBeNull();
        site.Approve(rebooted).ShouldBe("");
        site.Ask(rebooted).ShouldBe("");
    }

    [Fact]
    public void Duplicate_AtTheNodesOwnAddress_DoesNotKeepItsNextBootOut()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var clone = site.Request("cn1", "10.9.0.1", boot: 9);
        site.Ask(new EntryPayload.JoinRefused(clone, JoinRefusal.OfDuplicate("cn1"), 5)).ShouldBe("");
        See(node, AgentState.Unreachable);

        site.Join("cn1", "10.9.0.1", boot: 2).ShouldBe(node);
    }

    [Fact]
    public void Approval_Lapses_IfTheOriginalIsHeardAgain()
    {
        var node = site.Join("cn1", "10.9.0.1");
        var clone = site.Request("cn1", "10.9.0.2", boot: 9);
        site.Ask(new EntryPayload.JoinRefused(clone, JoinRefusal.OfDuplicate("cn1"), 5)).ShouldBe("");
        See(node, AgentState.Refused);
        site.Approve(clone).ShouldBe("");
        site.See(node, null);
        site.Run(1);

        site.Ask(clone).ShouldContain("still sends heartbeats");
        site.Run(1);

        Refused.IsApproved(clone).ShouldBeFalse();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void ShuffledAddresses_EachNodeReturnsAsItself(int seed)
    {
        var (random, hosts) = (new Random(seed), Enumerable.Range(1, 8).Select(at => $"10.9.0.{at}").ToArray());
        var nodes = hosts.Select((host, at) => site.Join($"cn{at}", host)).ToList();

        // Every address answers again before anybody was missed.
        nodes.ForEach(node => site.See(node, AgentState.Accepted));
        site.Run(4);
        random.Shuffle(hosts);
        foreach (var at in Enumerable.Range(0, 2).SelectMany(_ => Enumerable.Range(0, 8).OrderBy(_ => random.Next())))
        {
            if (site.Ask(site.Request($"cn{at}", hosts[at], boot: 2) with { Terms = Dynamic }).Length == 0)
            {
                site.See(nodes[at], null);
            }
        }

        hosts.Select(host => site.State.Agents.At(host).Single()).ShouldBe(nodes);
        site.State.Incidents.ShouldBeEmpty();
        Refused.Count.ShouldBe(0);
    }

    [Fact]
    public void Refusals_AreBounded_SurviveASnapshot_AndEndWhenNobodyAsks()
    {
        site.Join("cn1", "10.9.0.1");
        var claims = Enumerable.Range(2, 6).Select(at => site.Request("cn1", $"10.9.0.{at}", boot: at)).ToList();
        claims.ForEach(claim => site.Ask(claim).ShouldContain("bound to other addresses"));
        Refused.Count.ShouldBe(RefusedJoins.PerNameMax);

        for (var minute = 0; minute < 4; minute++)
        {
            site.Ask(claims[1]);
            site.Run(50);
        }

        Refused.All.ShouldHaveSingleItem().Request.Source.ShouldBe(claims[1].Source);
        var retained = site.State.Retain(10).Retained;
        var kept = site.Cluster.Disks[site.Cluster.Master].Entries.Where(entry => retained.Contains(entry.Index));
        MembershipFixture.Correlate([.. kept]).RefusedJoins.All.ShouldBe(Refused.All);
    }

    [Fact]
    public void AbsentNode_Expires_UnlessItIsKeptOrMayRun()
    {
        string[] names = ["gone", "fixed", "quarantined", "serviced", "stopped", "running"];
        var nodes = names.Select(Join).ToList();
        Quarantine(nodes[2]);
        site.Ask(new EntryPayload.Muted(nodes[3], [], long.MaxValue / 2, IsMaintenance: true, Anna)).ShouldBe("");
        nodes[..4].ForEach(node => site.See(node, AgentState.Unreachable));
        site.See(nodes[4], AgentState.Refused);
        var acts = site.State.Audit.Entries.Count;

        site.Run(20);
        site.State.Agents.Former.ShouldBeEmpty();
        site.Run(20);

        site.State.Agents.Former.Keys.ShouldBe([nodes[0]]);
        site.State.Audit.Entries.Skip(acts).ShouldHaveSingleItem().Payload.ShouldBeOfType<EntryPayload.AgentsRemoved>();

        NodeId Join(string name, int at)
        {
            var terms = Dynamic with { ExpiresAfterMs = name == "fixed" ? 0 : 30_000 };
            site.Ask(site.Request(name, $"10.9.0.{at + 1}") with { Terms = terms }).ShouldBe("");
            return site.State.Agents.Find(name)!.Node;
        }
    }

    [Fact]
    public void FirstBoot_HasNoEarlierCrash_AndNoNodeIsCalledLocalhost()
    {
        var (golden, clone) = (site.Join("cn1", "10.9.0.1"), site.Join("cn2", "10.9.0.2", boot: 2));

        site.Ask(UncleanEnd.Request(clone, site.State.NodeBoots[golden].Current, 1000)).ShouldContain("first boot");
        site.Ask(site.Request("localhost", "10.9.0.3")).ShouldContain("host name");
    }

    private void See(NodeId node, AgentState state)
    {
        site.See(node, state);
        site.Run(4);
    }

    private void Quarantine(NodeId node, bool isCleared = false)
    {
        if (isCleared)
        {
            site.Release(node);
        }
        else
        {
            site.Quarantine(node, "test");
        }
    }
}
