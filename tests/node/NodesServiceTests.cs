using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests;

public sealed class NodesServiceTests
{
    private static readonly AuditDetails Anna = new("anna", "", 1);

    private readonly KnownSite site = new(6);

    [Theory]
    [InlineData("cn[5-8]", "a=1", "no server or agent \"cn[7-8]\"")]
    [InlineData("cn[1-99999]", "a=1", "more than 20032 hosts")]
    [InlineData("", "a=1", "a host name is empty")]
    [InlineData("cn1", "A=1", "key must be")]
    [InlineData("cn1", "a=", "value must be")]
    [InlineData("cn1", "a=1 a", "given twice")]
    [InlineData("cn1", "a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1 j=1 k=1 l=1 m=1 n=1 o=1 p=1 q=1", "at most 16 labels")]
    public void Labelling_Refuses(string hosts, string changes, string reason) =>
        Should.Throw<RpcException>(() => Label(hosts, changes)).Status.Detail.ShouldContain(reason);

    [Theory]
    [InlineData("cn[1-2]", false, null)]
    [InlineData("cn[1-4]", true, null)]
    [InlineData("cn[1-4]", false, "cannot remove cn[3-4]: rasd may still be running")]
    [InlineData("cn1,n02", true, "cannot remove n02: servers are removed from the topology")]
    [InlineData("cn[1,9]", true, "no server or agent \"cn9\"")]
    public void Removal_TakesAllOrNone(string hosts, bool force, string? reason)
    {
        (site.Missed[1], site.Missed[2], site.Missed[3]) = (
            AgentState.Refused,
            AgentState.Unreachable,
            AgentState.Late
        );
        EquatableArray<Fabric.NodeId> Remove() =>
            NodeOrders.Removable(site.Status(), new() { Hosts = hosts, Force = force });

        if (reason is null)
        {
            Remove().ShouldBe(KnownSite.Agents(1, force ? 4 : 2));
        }
        else
        {
            Should.Throw<RpcException>(() => Remove()).Status.Detail.ShouldContain(reason);
        }
    }

    [Fact]
    public void AuditRow_OfALabelChange_HasWhatWasSetAndUnset()
    {
        var decision = new EntryPayload.Ordered(Label("cn[1-2]", "b=2 c=3 a"), OrderRefusal.None);

        var row = AuditView.Of(new(new(9), new(1), decision), new StatusView(site.Status().Nodes.NameOf, "1"));

        (row.Kind, row.NodeName, row.Detail).ShouldBe((V1.ActKind.Label, "cn[1-2]", "set b=2,c=3; unset a"));
    }

    [Fact]
    public void IncidentFilter_MatchesRemovedAgents_ButRefusesAnUnknownName()
    {
        site.Known.Log(new EntryPayload.AgentsRemoved(KnownSite.Agents(2, 2), Anna));
        var nodes = site.Status().Nodes;

        KnownSite.Agents(1, 6).Where(nodes.Matcher("cn[2-3,70]")).ShouldBe(KnownSite.Agents(2, 3));
        KnownSite.Agents(1, 6).Where(nodes.Matcher("cn2")).ShouldBe(KnownSite.Agents(2, 2));
        Should.Throw<RpcException>(() => nodes.Matcher("cn70")).StatusCode.ShouldBe(StatusCode.NotFound);
        Should.Throw<RpcException>(() => nodes.Matcher("cn1,cn[70-80]")).Status.Detail.ShouldContain("\"cn[70-80]\"");
        Should.Throw<RpcException>(() => nodes.Matcher("cn1,cm3")).Status.Detail.ShouldEndWith("did you mean \"cn3\"?");
    }

    [Fact]
    public void Watch_SendsManyOpenIncidentsAfterABoundedState()
    {
        var large = new KnownSite(600);
        var ids = Enumerable.Range(1, 600).Select(number => (ulong)large.Panic(number)).ToList();
        var status = large.Status();

        var updates = new Watcher(new StatusView(status.Nodes.NameOf, "1"), 10).Changes(status).ToList();

        var state = updates[0].State;
        (state.Incidents.Count, state.IncidentsFollowing).ShouldBe((500, 100u));
        state.Incidents.Concat(updates.Skip(1).Select(update => update.Incident)).Select(one => one.Id).ShouldBe(ids);
        state.Status.Agents.States.ShouldBe([
            new V1.NodeGroup
            {
                State = V1.NodeState.Panicked,
                Count = 600,
                Hosts = "cn[1-600]",
            },
        ]);
        state.Status.CalculateSize().ShouldBeLessThan(1500);
    }

    /// <param name="changes">KEY=VALUE to set, KEY to remove.</param>
    private Order Label(string hosts, string changes)
    {
        var parts = changes.Split(' ').Select(change => change.Split('=')).ToList();
        var request = new V1.LabelNodesRequest
        {
            Hosts = hosts,
            Set =
            {
                parts
                    .Where(part => part.Length == 2)
                    .Select(part => new V1.NodeLabel { Key = part[0], Value = part[1] }),
            },
            RemoveKeys = { parts.Where(part => part.Length == 1).Select(part => part[0]) },
        };
        return NodeOrders.Labelling(request, new("ana", "", 1)) with { Nodes = site.Status().Nodes.All(hosts) };
    }
}
