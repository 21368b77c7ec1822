using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Tests;

public sealed class NodesTests : IAsyncLifetime
{
    private FakeNode node = null!;

    public async ValueTask InitializeAsync()
    {
        node = await FakeNode.StartAsync(Samples.Status("n01"));
        node.Status.Agents = new()
        {
            Count = FakeNodes.Count,
            States =
            {
                new NodeGroup { State = NodeState.Up, Count = 1498 },
                new NodeGroup
                {
                    State = NodeState.Panicked,
                    Count = 2,
                    Hosts = "cn[1-2]",
                },
            },
            PanicReporting =
            {
                new PanicReportingGroup
                {
                    PanicReporting = new()
                    {
                        State = PanicReportingState.ModuleMissing,
                        Reason = "not loaded",
                        Fix = "load it",
                    },
                    Count = 1498,
                    Hosts = "cn[3-1500]",
                },
            },
        };
    }

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public async Task List_SendsItsFilters_AndShowsOnePage()
    {
        var run = await AskAsync(
            "nodes cn[1-9] --state up --state agent_down --role agent --label rack=r1 --label gpu --capture module --limit 1"
        );

        run.Out.ShouldBe(
            """
            NODE  ROLE   STATE  ADDRESSES      KERNEL  VERSION  CAPTURE  MODULE  LABELS   INCIDENT  CONDITIONS  MUTED
            cn1   agent  up     10.0.0.1:7400  6.1\n   -        module   armed   rack=r1  -         -           -
            capture module: the kernel sends a signed report and its stack trace at once
            1500 nodes: 1500 up

            """
        );
        run.Error.ShouldContain("showing the first 1; use --count N for more.");
        node.Requests.ShouldBe([
            new ListNodesRequest
            {
                Hosts = "cn[1-9]",
                States = { NodeState.Up, NodeState.AgentDown },
                Role = NodeRole.Agent,
                Capture = { CaptureMethod.Module },
                Labels =
                {
                    new NodeLabel { Key = "rack", Value = "r1" },
                    new NodeLabel { Key = "gpu" },
                },
                Count = 1,
                Strict = true,
            },
        ]);
    }

    [Fact]
    public async Task List_AsJson_OrAsAHostListOfAllPages()
    {
        (await AskAsync("nodes list --limit 1 --json")).Out.ShouldBe(
            """{"node":"n01","age_ms":5,"count":1500,"states":[{"state":"up","count":1500}],"more":true,"nodes":[{"name":"cn1","id":32,"role":"agent","state":"up","facts":[],"planned":false,"unauthenticated_panic":false,"addresses":["10.0.0.1:7400"],"kernel":"6.1\n","version":null,"problems":[],"capture":"module","capture_gives":"the kernel sends a signed report and its stack trace at once","capture_impaired":false,"panic_reporting":"armed","labels":{"rack":"r1"},"open_incident":null,"quarantined":false,"conditions":[],"life":null,"mutes":[],"outage":null}]}"""
                + "\n"
        );
        (await AskAsync("nodes --hostlist")).ShouldBe(new Run(0, "cn[1-1500]\n", ""));
    }

    [Theory]
    [InlineData("nodes cn[1-", "invalid host list")]
    [InlineData("nodes --label Rack=", "--label takes KEY or KEY=VALUE")]
    [InlineData("nodes --is fine", "'fine' not recognized")]
    [InlineData("nodes --state fine", "'fine' not recognized")]
    [InlineData("nodes label cn1 rack", "expected KEY=VALUE, or KEY- to remove it")]
    [InlineData("nodes remove cn[2-1]", "descending")]
    [InlineData("drill panic cn[1-1001]", "more than 1000 hosts")]
    public async Task BadInput_IsAUsageError(string line, string message)
    {
        var run = await AskAsync(line);

        run.ExitCode.ShouldBe(ExitCode.Usage);
        run.Error.ShouldContain(message);
        node.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task Status_SummarizesTheAgents()
    {
        (await AskAsync("status")).Out.ShouldContain(
            """
            agents   1500: 1498 up, 2 panicked
                     panicked: cn[1-2]
                     panic reporting: 1498 module_missing
                     module_missing: cn[3-1500] (not loaded)
                     fix: load it
            """
        );
        (await AskAsync("status --json")).Out.ShouldContain(
            """
            "agents":{"count":1500,"states":[{"state":"up","count":1498,"hosts":null},{"state":"panicked","count":2,"hosts":"cn[1-2]"}],
            """
        );
    }

    [Fact]
    public async Task DrillOfARange_StartsNone_UnlessEveryNodeIsKnown()
    {
        node.OnDrill = _ => new() { Incident = 7, Verdict = Verdict.Recorded };

        (await AskAsync("drill panic n01,cn[1500-1502]")).Error.ShouldContain(
            "no node cn[1501-1502]; nothing was injected"
        );
        (await AskAsync("drill panic n01,cn[1-2]")).ExitCode.ShouldBe(0);

        node.Requests.OfType<DrillRequest>().Select(drill => drill.VictimNodeName).ShouldBe(["n01", "cn1", "cn2"]);
    }

    private Task<Run> AskAsync(string line) => Run.OfAsync([.. line.Split(' '), "--address", $"{node.Address}"]);
}

/// <summary>Lists the agents cn1 to cn1500. It applies only the host list.</summary>
internal sealed class FakeNodes(FakeNode node) : Nodes.NodesBase
{
    public const int Count = 1500;

    public override Task<ListNodesReply> ListNodes(ListNodesRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        var hosts = Fabric.HostList.Parse(request.Hosts.Length > 0 ? request.Hosts : "cn[1-9999]");
        var names = Enumerable.Range(1, Count).Select(number => $"cn{number}").Where(hosts.Contains).ToList();
        names.RemoveRange(0, names.IndexOf(request.After) + 1);
        var page = names
            .Take((int)request.Count)
            .Select(name => new NodeView
            {
                Name = name,
                Id = 32,
                Role = NodeRole.Agent,
                State = NodeState.Up,
                Addresses = { "10.0.0.1:7400" },
                Kernel = "6.1\n",
                Mutes =
                {
                    node.Mutes.Mutes.Where(mute =>
                        mute.NodeName == "" || Fabric.HostList.Parse(mute.NodeName).Contains(name)
                    ),
                },
                PanicReporting = PanicReportingState.Armed,
                Capture = CaptureMethod.Module,
                Labels =
                {
                    new NodeLabel { Key = "rack", Value = "r1" },
                },
            });
        return Task.FromResult(
            new ListNodesReply
            {
                Nodes = { page },
                More = names.Count > request.Count,
                States =
                {
                    new NodeGroup { State = NodeState.Up, Count = Count },
                },
                AgeMs = 5,
            }
        );
    }
}
