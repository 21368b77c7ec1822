using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Tests;

/// <summary>Three control nodes; n01 is broken, n02 and n03 wait for it.</summary>
public sealed class ClusterInitTests : IAsyncLifetime
{
    private FakeNode second = null!;
    private FakeNode third = null!;
    private TestTopology topology = null!;

    public async ValueTask InitializeAsync()
    {
        second = await FakeNode.StartAsync(Samples.Status("n02"));
        third = await FakeNode.StartAsync(Samples.Status("n03"));
        topology = TestTopology.Of(TestTopology.Nobody(1), second.Address, third.Address);
    }

    public async ValueTask DisposeAsync()
    {
        topology.Dispose();
        await second.DisposeAsync();
        await third.DisposeAsync();
    }

    [Fact]
    public async Task Init_AsksTheFirstControlNodeThatIsNotMissing()
    {
        var text = await AskAsync("--without", "n01", "--by", "anna", "--why", "no power supply");
        var json = await AskAsync("--without", "n01", "--json");

        text.ShouldBe(
            new Run(
                0,
                $"""
                cluster {new string('a', 32)} bootstrapped; master is n02
                the missing nodes become voters when they start; check with rasctl status

                """,
                ""
            )
        );
        json.Out.ShouldBe($$"""{"cluster":"{{new string('a', 32)}}","master":"n02"}""" + "\n");
        third.Requests.ShouldBeEmpty();
        second
            .Requests[0]
            .ShouldBe(
                new InitRequest
                {
                    WithoutNodeNames = { "n01" },
                    By = "anna",
                    Why = "no power supply",
                }
            );
    }

    [Fact]
    public async Task Init_Refused_SaysWhyAndWhereToLook()
    {
        second.OnInit = _ =>
            throw new RpcException(
                new Grpc.Core.Status(StatusCode.FailedPrecondition, "not missing from the control group: n01")
            );

        var run = await AskAsync("--without", "n01");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain(
            "says: not missing from the control group: n01\n  check the node: rasctl --node n02 status"
        );
    }

    [Theory]
    [InlineData("n01,n07,n09", "not control nodes in ")]
    [InlineData("n01,n07,n09", ": n07, n09; choose from n01, n02, n03")]
    [InlineData("n01,n02,n03", "cannot exclude all control nodes")]
    public async Task Init_WithWrongNames_IsRefusedBeforeAnybodyIsAsked(string names, string reason)
    {
        var run = await AskAsync("--without", names);

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldContain(reason);
        second.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task Status_WhereAFirstStartWaits_SaysForWhom()
    {
        var status = Samples.Status("n01");
        status.Master.ClearNode();
        status.FirstStartWaits = "not heard of the control group: n03";
        await using var node = await FakeNode.StartAsync(status);

        var run = await Run.OfAsync("status", "--address", node.Address.ToString());

        run.Out.ShouldContain(
            "\nproblem  no master: the cluster has not bootstrapped: not heard of the control group: n03\n"
        );
    }

    [Fact]
    public async Task Audit_OfABootstrap_NamesWhoWasMissing()
    {
        second.Acts.Add(
            new Act
            {
                LogIndex = 1,
                Term = 1,
                Kind = ActKind.Init,
                LostNodeNames = { "n01", "n05" },
                By = "anna",
            }
        );

        var run = await Run.OfAsync("audit", "--address", second.Address.ToString());

        run.Out.ShouldContain("anna  bootstrapped the cluster without n01, n05");
    }

    private Task<Run> AskAsync(params string[] args) =>
        Run.OfAsync(["cluster", "init", "--topology", topology.Path, .. args]);
}
